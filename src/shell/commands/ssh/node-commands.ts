// Decides what runs a command in an ssh session. The session is the terminal's own interpreter, working on the node's
// files. A command can have three implementations:
// - A program in the guest, the virtual machine of a Linux node. Most are BusyBox. A hollow node has no guest.
// - A node-specific version, for what the guest cannot do or see: the kubelet, for example, runs outside it.
// - The terminal's own command.
//
// A function that resolves with undefined instead of an exit code has declined the command, and the next one is tried.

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

type NodeCommand = (args: string[], run: CommandContext, node: NodeClient) => Promise<number | undefined>;

/** Finds one of the terminal's own commands, by its name or by a path such as /usr/bin/NAME. */
type LookUp = (word: string) => ShellCommand | undefined;

/** The terminal has these too, but they need the real file system or kernel. */
const systemPrograms = new Set(
  `arch chgrp chmod chown cp df du find free gunzip gzip id install ln ls mkdir mktemp mv nproc ps readlink realpath rm
  rmdir split stat tar touch tree uname whoami`.split(/\s+/),
);

const packageManagers = /^(apt(-get|-cache|-mark)?|dpkg)$/;
const processSubstitutionPath = /^\/dev\/fd\//;
const devicePath = /^\/dev\/(?!stdin)/;

/** Whether `arg` is %JOB or the PID of a background job. Jobs run in our interpreter, so the guest does not know them. */
function isJob(arg: string, { state }: CommandContext): boolean {
  // Jobs get consecutive PIDs after the shell's own, and `exits` has an entry for each job that was ever started.
  const jobOrdinal = Number(arg) - Number(state.get('$'));
  return arg.startsWith('%') || (jobOrdinal > 0 && jobOrdinal <= state.machine.exits.length);
}

/** For a command that also exists outside the guest, whether the guest's is the better one for these arguments. */
function prefersGuest(name: string, args: string[], run: CommandContext): boolean {
  const has = (pattern: RegExp) => args.some((arg) => pattern.test(arg));
  // Process substitution exists only in our interpreter.
  if (has(processSubstitutionPath)) return false;
  switch (name) {
    case 'grep':
    case 'egrep':
    case 'fgrep': {
      // BusyBox walks a tree faster, but lacks GNU's long options and these short ones.
      const isRecursive = has(/^-[a-zA-Z]*[rR]/);
      const needsGnu = has(/^-(-\w|[a-zA-Z]*[bdDGIPTUzZ]|\d)/);
      return isRecursive && !needsGnu;
    }
    case 'diff': {
      const isRecursive = has(/^-\w*r/);
      return isRecursive;
    }
    // The terminal's tail, cat and od can only fetch a whole file from the node, not read a device or an open file.
    case 'tail': {
      const follows = has(/^-\w*[fF]/);
      return follows || has(devicePath);
    }
    case 'cat':
    case 'od':
      return has(devicePath);
    case 'hostname':
      // BusyBox lacks this option.
      return !has(/^(-I|--all-ip-addresses)$/);
    case 'sh': {
      const isInteractive = args.length === 0 && run.input.terminal;
      // Our interpreter has no process in the guest for $$ to refer to.
      return isInteractive || has(/\$\$/);
    }
    case 'kill':
      return !args.some((arg) => isJob(arg, run));
    default:
      return systemPrograms.has(name);
  }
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

const hostname: NodeCommand = async (args, run, { name, ip }) => {
  const wantsAddress = args.some((arg) => /-i/i.test(arg));
  out(run, `${wantsAddress ? ip : name}\n`);
  return 0;
};

/** These replace the terminal's commands of the same name, unless `prefersGuest` chooses the guest's. */
const nodeCommands = new Map<string, NodeCommand>([
  ['sudo', sudo],
  ['su', su],
  ['bash', interactiveBash],
  ...pageEditors.map((name): [string, NodeCommand] => [
    name,
    async (args, run) => (run.io.edit ? editor(name)(args, run) : undefined),
  ]),
  ['hostname', hostname],
  // A Linux node runs the guest's.
  ['uname', () => Promise.reject(new Error('this is a hollow node, which has no kernel'))],
]);

/** One command to be run on a node. */
interface Invocation {
  /** As typed, except that a path to one of the terminal's commands, such as /bin/rm, is reduced to its name. */
  name: string;
  args: string[];
  run: CommandContext;
  node: NodeClient;
  lookUp: LookUp;
}

/** Exercises move the kubelet or name a wrong path, so `word` is looked up in the node's files. */
async function runKubelet(word: string, { args, run, node, lookUp }: Invocation): Promise<number | undefined> {
  const path = word.includes('/') ? absolute(word, run.state.folder) : word;
  const error = await execError(node.files, path, 'kubelet');
  if (!error) return lookUp('kubelet')?.(args, run);
  err(run, `bash: ${word}: ${error}\n`);
  return (await findExecutable(node.files, path)) ? exitCodes.notExecutable : exitCodes.notFound;
}

/** `which` for the kubelet or containerd. It also searches the node's files. */
async function whichService({ args, run, node }: Invocation): Promise<number> {
  const file = await findExecutable(node.files, args[0]!);
  if (file) out(run, `${file.path}\n`);
  return file ? 0 : 1;
}

/** One `which` for each name, because some may be the guest's programs and others the terminal's. */
async function whichEach(names: string[], run: CommandContext): Promise<number> {
  let code = 0;
  for (const name of names) code = (await run.words(['which', name], run)) || code;
  return code;
}

/** Makes the commands that list processes or sockets include the services that run outside the guest. */
async function runWithServices({ name, args, run, node }: Invocation): Promise<number | undefined> {
  if (/^(ps|pgrep|pidof|killall)$/.test(name)) {
    const { listProcesses } = await loadModule(() => import('../systemd/processes.ts'));
    return listProcesses(name, args, run, node);
  }
  if (node.kind === 'linux' && /^(ss|netstat)$/.test(name)) {
    const { listSockets } = await loadModule(() => import('../systemd/sockets.ts'));
    return listSockets([name, ...args], run, node);
  }
  return undefined;
}

/** The guest gets the commands that exist nowhere else, and those for which it is preferred. */
async function tryGuest({ name, args, run, node, lookUp }: Invocation): Promise<number | undefined> {
  if (node.kind !== 'linux') return undefined;
  if (name.includes('/')) {
    // A script is left to our interpreter, in which it can use kubectl and the terminal's other tools.
    const content = await node.files.read(absolute(name, run.state.folder));
    const isBinary = content && textOf(content) === undefined;
    if (!isBinary) return undefined;
  }
  const existsOutsideGuest = lookUp(name) || nodeCommands.has(name);
  if (existsOutsideGuest && !prefersGuest(name, args, run)) return undefined;
  return runInGuest(node, [name, ...args], run);
}

const removesRoot = ({ name, args, run }: Invocation) =>
  name === 'rm' && removesDirectories(args) && args.some((arg) => arg && absolute(arg, run.state.folder) === '/');

/** Resolves with undefined for a script or an unknown command, which the caller handles. */
export async function runOnNode(
  node: NodeClient,
  [word = '', ...args]: string[],
  run: CommandContext,
  lookUp: LookUp,
): Promise<number | undefined> {
  const name = lookUp(word) ? basename(word) : word;
  const invocation = { name, args, run, node, lookUp };
  if (removesRoot(invocation)) {
    err(run, "rm: it is dangerous to operate recursively on '/'\n");
    return 1;
  }

  // Commands that have only one implementation on a node.
  if (basename(word) === 'kubelet') return runKubelet(word, invocation);
  if (powerCommands.includes(word)) return power(word, args, run, node);
  if (packageManagers.test(word) && run.io.cluster?.config.kubeadm) {
    const { packageTools } = await loadModule(() => import('../apt/apt.ts'));
    return packageTools.get(word)?.(args, run);
  }

  // `which` and `type` search wherever the program that they are asked about would run.
  if (word === 'which' && /^(kubelet|containerd)$/.test(args.join(' '))) return whichService(invocation);
  if (node.kind === 'linux' && (name === 'which' || name === 'type')) {
    const programs = args.filter((arg) => !arg.startsWith('-'));
    if (name === 'which' && programs.length > 1) return whichEach(programs, run);
    const { functions, aliases } = run.state;
    const isKnownToShell = programs.some((each) => lookUp(each) || functions.has(each) || aliases.has(each));
    if (!isKnownToShell) return runInGuest(node, ['which', ...programs], run);
  }

  return (
    (await runWithServices(invocation)) ??
    (await tryGuest(invocation)) ??
    (await nodeCommands.get(name)?.(args, run, node)) ??
    lookUp(name)?.(args, run)
  );
}
