// ssh: runs a command or a script from standard input on a node, or starts an interactive session there.

import { flagList } from '../../../base/command/flags.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { NodeClient } from '../../../cluster/node-client.ts';
import { type CommandContext, err, out, type ShellCommand } from '../../command.ts';
import { runUntilExit } from '../../interpreter/exit.ts';
import { Input } from '../../interpreter/streams.ts';
import { connect, connectionLost, sshFailure, whileConnected } from './connection.ts';
import { hostOf, type OptionSpec, takeOptions } from './options.ts';

const rootShellCommand = /^(sudo (-i|-s|su( -)?)|(sudo )?(\/bin\/)?bash( -l)?)$/;

const spec: OptionSpec = {
  use: 'ssh NODE',
  style: 'getopt',
  flags: flagList('4 6 A a C K k n q T t v X x Y c= F= i= l= m= o= p='),
  unsupported: 'BbDEefGgIJLMNOPQRSsVWwy',
  usage: `usage: ssh [-nqTt] [-i identity_file] [-l login_name] [-o option] [-p port] [user@]NODE [command ...]

Logs in to a node as root, by name or IP address. No key or password is needed, so user names, -i and -o have no effect.
To forward a port, use kubectl port-forward.`,
};

/** Runs `command` in a new login shell. Without one, the shell reads the terminal or standard input. */
export async function loginShell(node: NodeClient, command: string, run: CommandContext): Promise<number> {
  const state = run.state.ofLogin(node.name);
  if (!command && run.startSession?.(run, node, state)) return 0;
  if (!command && run.input.terminal) {
    err(run, `An interactive session cannot start in a script or pipeline. Use: ssh ${node.name} COMMAND\n`);
    return sshFailure;
  }
  state.interactive = false;
  state.typedRemotely = run.state.interactive || run.state.typedRemotely;
  const script = command || (await run.input.text());
  const code = await whileConnected(node, { ...run.io, signal: run.signal }, (io) => {
    const outputs = new Map([...run.outputs].filter(([descriptor]) => descriptor <= 2));
    const remote = { ...run, io, state, outputs, inputs: new Map(), signal: io.signal, inCondition: false };
    return runUntilExit(remote, () => run.script(script, remote));
  });
  if (code === undefined) err(run, connectionLost(node));
  return code ?? sshFailure;
}

export const ssh: ShellCommand = async ([...args], run) => {
  if (args[0] === '--help') {
    out(run, `${spec.usage}\n`);
    return 0;
  }
  const options = new Map<string, string>();
  let node: NodeClient;
  try {
    const endedWithDashes = takeOptions(args, spec, options);
    const destination = args.shift();
    if (!destination) throw new Error(spec.usage);
    if (!endedWithDashes) takeOptions(args, spec, options);
    node = connect(hostOf(destination, options.get('p')), run.io);
  } catch (error) {
    err(run, `${messageOf(error)}\n`);
    return sshFailure;
  }
  // A command that only starts a root shell, as in `ssh -t NODE sudo -i`, is the same as none.
  const command = args.join(' ').replace(rootShellCommand, '');
  return loginShell(node, command, options.has('n') ? { ...run, input: Input.empty() } : run);
};
ssh.tree = spec;
