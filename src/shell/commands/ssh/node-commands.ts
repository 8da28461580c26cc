// Decides what runs a command on a node: the Linux guest, a node-specific version, or the terminal's own command.

import { Flags, flagList } from '../../../base/command/flags.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { absolute, basename } from '../../../base/files/path.ts';
import type { NodeClient } from '../../../cluster/node-client.ts';
import { execError, findExecutable } from '../../../cluster/systemd/executables.ts';
import { textOf } from '../../../tools/kubectl/resource/data-sources.ts';
import { type CommandContext, err, out, type ShellCommand, warnIgnored } from '../../command.ts';
import { removesDirectories } from '../../wasm/safeguards.ts';
import { editor, pageEditors } from '../editors.ts';
import { parseWrapper } from '../wrapper-flags.ts';
import { runInGuest } from './guest.ts';
import { power, powerCommands } from './power.ts';
import { loginShell } from './ssh.ts';

const exitCodes = { notExecutable: 126, notFound: 127 };

/** Resolves with undefined to leave the command to the terminal's version. */
type NodeCommand = (args: string[], run: CommandContext, node: NodeClient) => Promise<number | undefined>;

/** The terminal has these too, but they need the real file system or kernel. */
const systemPrograms = new Set(
  `arch chgrp chmod chown cp df du find free gunzip gzip id install ln ls mkdir mktemp mv nproc ps readlink realpath rm
  rmdir split stat tar touch tree uname whoami`.split(/\s+/),
);

function prefersGuest(name: string, args: string[], run: CommandContext): boolean {
  const has = (pattern: RegExp) => args.some((arg) => pattern.test(arg));
  // Process substitution exists only in our interpreter.
  if (has(/^\/dev\/fd\//)) return false;
  // BusyBox walks a tree faster, but lacks GNU's long options and these short ones.
  if (/^[ef]?grep$/.test(name)) {
    const isRecursive = has(/^-[a-zA-Z]*[rR]/);
    const needsGnu = has(/^-(-\w|[a-zA-Z]*[bdDGIPTUzZ]|\d)/);
    return isRecursive && !needsGnu;
  }
  if (name === 'hostname') return !has(/^(-I|--all-ip-addresses)$/);
  if (name === 'diff') return has(/^-\w*r/);
  const followOption = /^-\w*[fF]/;
  if (name === 'tail' && has(followOption)) return true;
  const devicePath = /^\/dev\/(?!stdin)/;
  if (/^(cat|tail|od)$/.test(name)) return has(devicePath);
  // Our interpreter has no process in the guest for $$ to refer to.
  if (name === 'sh') return args.length === 0 ? run.input.terminal : has(/\$\$/);
  const { jobs, exits } = run.state.machine;
  const shellPid = Number(run.state.get('$'));
  const isJobPid = (arg: string) => Number(arg) > shellPid && Number(arg) <= shellPid + exits.length;
  if (name === 'kill') return !has(/^%/) && !args.some(isJobPid);
  if (/^(pkill|pgrep|killall)$/.test(name)) return !jobs.some(({ text }) => text.includes(args.at(-1) ?? ''));
  return systemPrograms.has(name);
}

const sudo: NodeCommand = async (args, run, node) => {
  const { flags, words } = parseWrapper('sudo', args, run);
  const user = [...flags.list('user'), ...flags.list('group')].find((name) => name !== 'root');
  if (user !== undefined) throw new Error(`unknown user ${user}`);
  if (words.length === 0) return flags.bool('login') || flags.bool('shell') ? loginShell(node, '', run) : 0;
  return run.words(/^\w+=/.test(words[0]!) ? ['env', ...words] : words, { ...run, lookup: 'command' });
};

const su: NodeCommand = async (args, run, node) => {
  const flags = new Flags(flagList('c|command= l|login'));
  const parsed = flags.parse(args, { style: 'getopt', onError: ({ flag }) => warnIgnored('su', flag, run) });
  const user = parsed.args.find((arg) => arg !== '-') ?? 'root';
  if (user !== 'root') throw new Error(`user ${user} does not exist`);
  return loginShell(node, flags.string('command'), run);
};

const interactiveBash: NodeCommand = async (args, run, node) => {
  if (args.length > 0) return undefined;
  const hasStarted = run.startSession?.(run, node, run.state.fork());
  return hasStarted ? 0 : undefined;
};

const printing =
  (text: (options: string, node: NodeClient) => string): NodeCommand =>
  async (args, run, node) => {
    out(run, `${text(args.join(' '), node)}\n`);
    return 0;
  };

const commands = new Map<string, NodeCommand>([
  ['sudo', sudo],
  ['su', su],
  ['bash', interactiveBash],
  ...pageEditors.map((name): [string, NodeCommand] => [
    name,
    async (args, run) => (run.io.edit ? editor(name)(args, run) : undefined),
  ]),
  // Only hollow nodes use the rest, apart from hostname -I, which BusyBox lacks.
  ['hostname', printing((options, { name, ip }) => (/-i/i.test(options) ? ip : name))],
  ['uname', () => Promise.reject(new Error('this is a hollow node, which has no kernel'))],
]);

/** `lookUp` finds the terminal's own commands. Resolves with undefined for a script or an unknown command. */
export async function runOnNode(
  node: NodeClient,
  [word = '', ...args]: string[],
  run: CommandContext,
  lookUp: (name: string) => ShellCommand | undefined,
): Promise<number | undefined> {
  const { folder } = run.state;
  // Exercises move the kubelet or name a wrong path, so it is looked up in the node's files.
  if (basename(word) === 'kubelet') {
    const path = word.includes('/') ? absolute(word, folder) : word;
    const error = await execError(node.files, path, 'kubelet');
    if (!error) return lookUp('kubelet')?.(args, run);
    err(run, `bash: ${word}: ${error}\n`);
    return (await findExecutable(node.files, path)) ? exitCodes.notExecutable : exitCodes.notFound;
  }
  if (word === 'which' && /^(kubelet|containerd)$/.test(args.join(' '))) {
    const file = await findExecutable(node.files, args[0]!);
    if (file) out(run, `${file.path}\n`);
    return file ? 0 : 1;
  }
  if (powerCommands.includes(word)) return power(word, args, run, node);
  if (/^(apt(-get|-cache|-mark)?|dpkg)$/.test(word) && run.io.cluster?.config.kubeadm)
    return (await loadModule(() => import('../apt/apt.ts'))).packageTools.get(word)?.(args, run);
  const terminalCommand = lookUp(word);
  const name = terminalCommand ? basename(word) : word;
  const nodeCommand = commands.get(name);
  if (name === 'rm' && removesDirectories(args) && args.some((arg) => arg && absolute(arg, folder) === '/'))
    throw new Error("it is dangerous to operate recursively on '/'");
  if (/^(ps|pgrep|pidof|killall)$/.test(name)) {
    const { listProcesses } = await loadModule(() => import('../systemd/processes.ts'));
    const code = await listProcesses(name, args, run, node);
    if (code !== undefined) return code;
  }
  if (node.kind === 'linux' && /^(ss|netstat)$/.test(name)) {
    const { listSockets } = await loadModule(() => import('../systemd/sockets.ts'));
    const code = await listSockets([name, ...args], run, node);
    if (code !== undefined) return code;
  }
  if (node.kind === 'linux') {
    const names = args.filter((arg) => !arg.startsWith('-'));
    if (name === 'which' && names.length > 1) {
      let code = 0;
      for (const each of names) code = (await run.words([name, each], run)) || code;
      return code;
    }
    const isKnownToShell = (each: string) =>
      lookUp(each) || run.state.functions.has(each) || run.state.aliases.has(each);
    if (/^(which|type)$/.test(name) && !names.some(isKnownToShell)) return runInGuest(node, ['which', ...names], run);
    if (name.includes('/')) {
      const content = await node.files.read(absolute(name, folder));
      const isBinary = content && textOf(content) === undefined;
      if (!isBinary) return undefined;
    }
    if (!(terminalCommand || nodeCommand) || prefersGuest(name, args, run)) {
      const code = await runInGuest(node, [name, ...args], run);
      if (code !== undefined) return code;
    }
  }
  return (await nodeCommand?.(args, run, node)) ?? terminalCommand?.(args, run);
}
