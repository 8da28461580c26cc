// `docker compose` and `docker-compose`: finds the subcommand, parses its flags and reports errors.

import { findCall } from '../../command/call.ts';
import { array, Flags, helpFlag, text } from '../../command/flags.ts';
import { EngineClient, errorText } from '../../docker/client.ts';
import { manualUrl } from '../../lib/manual.ts';
import type { CommandContext, ShellIo } from '../../shell/command.ts';
import { clientCommand } from '../../shell/commands/cluster-cli.ts';
import { build, pull } from '../images.ts';
import { type ComposeContext, command, placeText } from '../project.ts';
import { config } from './config.ts';
import { down, restart, start, stop } from './control.ts';
import { ls, ps } from './list.ts';
import { logs } from './logs.ts';
import { exec, run } from './run.ts';
import { up } from './up.ts';

const version = command('version', 'Show the version', [], async ({ io }) =>
  io.stdout("Docker Compose version v5.5.1 (Drydock's own implementation of a subset)\n"),
);
const commands = [build, config, down, exec, logs, ls, ps, pull, restart, run, start, stop, up, version];
const flags = [
  array('file', 'Compose files, each of which overrides those before it', { short: 'f' }),
  text('project-name', 'Project name (default: the name of its directory)', { short: 'p' }),
  array('profile', 'Enable a profile'),
  array('env-file', 'Read variables from this file instead of .env'),
];
const root = { use: 'compose', short: 'Run the services of a Compose file', flags, commands };
const hidden = flags.map((flag) => ({ ...flag, hidden: true }));
/** For completion, which reads the flags before and after a subcommand as one list. */
export const tree = { ...root, commands: commands.map((each) => ({ ...each, flags: [...each.flags, ...hidden] })) };

function rejectUnsupported(word: string): never {
  throw new Error(
    `"${word}" is unknown or not supported here. See --help, or ${manualUrl('docker/compose.md#commands')}`,
  );
}

async function dispatch(words: string[], io: ShellIo, shell: CommandContext, podman: boolean) {
  // A letter may have different meanings before and after the subcommand: -f compose.yaml logs -f.
  const globals = new Flags([...flags, helpFlag]);
  const rest = /^(-v|--version)$/.test(`${words}`) ? ['version'] : globals.parse(words, { passesArguments: true }).args;
  const call = findCall<Partial<typeof up> & { use: string }>(root, rest);
  const { action, use } = call.command;
  if (!action && call.operand) rejectUnsupported(call.operand);
  const { args } = call.parse(rejectUnsupported);
  if (!action || globals.bool('help') || call.flags.bool('help'))
    return io.stdout(call.help().replace(/(?<=Usage:\n {2}|Use ")/g, 'docker '));
  if (args.length < (use.match(/ [A-Z]/g) ?? []).length) throw new Error(`Usage: docker compose ${use}`);
  const context = { io, shell, flags: call.flags, args, podman, globals };
  // The engine is found on first use, so `config` works without a Linux node.
  return action(
    Object.defineProperty(context as ComposeContext, 'engine', { enumerable: true, get: () => new EngineClient(io) }),
  );
}

export const compose = (words: string[], io: ShellIo, shell: CommandContext, podman = false): Promise<number> =>
  dispatch(words, io, shell, podman).then(
    (code) => (typeof code === 'number' ? code : 0),
    (error) => {
      if (!io.signal?.aborted) io.stderr(placeText(error) + errorText(error, podman));
      return io.signal?.aborted ? 130 : 1;
    },
  );

const standalone = clientCommand({ ...tree, use: 'docker-compose' }, compose);

export { standalone as 'docker-compose' };
