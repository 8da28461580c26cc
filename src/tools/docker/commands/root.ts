// `docker` and `podman`: finds the subcommand, parses its flags and reports errors.

import { findCall } from '../../../base/command/call.ts';
import { interruptedExitCode } from '../../../base/lib/exit-codes.ts';
import { DaemonClient, type DockerCommand, errorText } from '../client.ts';
import type { DockerIo } from '../io.ts';
import { attach } from './attach.ts';
import { build } from './build.ts';
import { exportFiles, kill, logs, port, ps, rename, rm, stop, top, wait } from './containers.ts';
import { cp } from './cp.ts';
import { history, images, load, rmi, save, tag, tree } from './images.ts';
import { inspect } from './inspect.ts';
import { login, logout } from './logins.ts';
import { networkCommands } from './networks.ts';
import { create, exec, restart, run, start } from './run.ts';
import { stats } from './stats.ts';
import { builders, implementation, info, prune, version } from './system.ts';
import { pull, push } from './transfer.ts';
import { rejectUnsupported } from './unsupported.ts';
import { volumeCommands } from './volumes.ts';

export type Program = 'docker' | 'podman';

const podmanErrorExitCode = 125;

const renamed = (command: DockerCommand, name: string, ...aliases: string[]): DockerCommand => ({
  ...command,
  use: command.use.replace(/^\S+/, name),
  aliases,
});

/** `plugins` are subcommands that help and completion list, but that the caller runs. */
export function commandTree(program: Program, plugins: DockerCommand[]): DockerCommand {
  const podman = program === 'podman';
  const imageCommands: DockerCommand[] = [
    podman ? { ...build, arity: [0, 1] } : build,
    history,
    load,
    pull,
    push(program),
    save,
    tag,
  ];
  const containerCommands = [
    run,
    create,
    start,
    restart,
    exec,
    attach,
    logs,
    top,
    stats,
    port,
    stop,
    kill,
    wait,
    rename,
    rm,
    cp,
    exportFiles,
  ];
  const group = (kind: 'network' | 'volume', commands: DockerCommand[]) => ({
    use: kind,
    short: `Manage ${kind}s`,
    commands: [...commands, inspect(kind), prune(`unused ${kind}s`)],
  });
  const groups: DockerCommand[] = [
    {
      use: 'image',
      short: 'Manage images',
      commands: [
        ...imageCommands,
        renamed(images, 'ls', 'list'),
        renamed(rmi, 'rm', 'remove'),
        inspect('image'),
        prune('dangling images'),
        ...(podman ? [tree] : []),
      ],
    },
    {
      use: 'container',
      short: 'Manage containers',
      commands: [
        ...containerCommands,
        renamed(ps, 'ls', 'list', 'ps'),
        inspect('container'),
        prune('stopped containers'),
      ],
    },
    group('network', networkCommands),
    group('volume', volumeCommands),
    {
      use: 'buildx',
      aliases: ['builder'],
      short: 'Manage builds',
      commands: [build, builders, prune('build cache'), version],
    },
    {
      use: 'system',
      short: 'Manage the engine',
      commands: [info, prune('stopped containers', 'unused networks', 'dangling images', 'build cache')],
    },
  ];
  const root = {
    use: program,
    short: `Build images and run containers on a Linux node. This is ${implementation}`,
    commands: [
      ...imageCommands,
      images,
      rmi,
      ...containerCommands,
      ps,
      inspect(),
      login,
      logout,
      info,
      version,
      ...groups,
      ...plugins,
    ],
  };
  return podman ? root : withoutPodmanFlags(root);
}

function withoutPodmanFlags(command: DockerCommand): DockerCommand {
  const copy = { ...command };
  if (command.flags) copy.flags = command.flags.filter(({ usage }) => !usage.endsWith('(podman)'));
  if (command.commands) copy.commands = command.commands.map(withoutPodmanFlags);
  return copy;
}

async function dispatch(root: DockerCommand, words: string[], io: DockerIo): Promise<number> {
  const { command, flags, path, operand, parse, help } = findCall(root, words);
  const usage = (message: string) => new Error(`${message}\n\nRun '${path} --help' for more information`);
  // An operand after an unknown flag may be its value.
  const followsFlag = (word: string) => words[words.indexOf(word) - 1]?.startsWith('-');
  if (command.commands && operand && !followsFlag(operand)) {
    rejectUnsupported(path, operand);
    throw usage(`unknown command: ${path} ${operand}`);
  }

  const { args } = parse((flag) => rejectUnsupported(path, flag), usage);
  if (flags.bool('help') || !command.action) {
    io.stdout(help());
    return 0;
  }

  const [min, max = Infinity] = command.arity ?? [0, 0];
  const arityError = (bound: string, count: number) => {
    const amount = min === max ? count : `${bound} ${count}`;
    const noun = count === 1 ? 'argument' : 'arguments';
    return usage(`'${path}' requires ${amount} ${noun}`);
  };
  if (args.length > max) throw arityError('at most', max);
  if (args.length < min && !flags.bool('all')) throw arityError('at least', min);

  const code = await command.action({ daemon: new DaemonClient(io), io, flags, args, podman: root.use === 'podman' });
  return code ?? 0;
}

/** Resolves with the exit code. */
export async function runDocker(root: DockerCommand, words: string[], io: DockerIo): Promise<number> {
  const podman = root.use === 'podman';
  const wantsVersion = words[0] === '-v' || words[0] === '--version';
  try {
    return await dispatch(root, wantsVersion ? ['version'] : words, io);
  } catch (error) {
    if (io.signal?.aborted) return interruptedExitCode;
    io.stderr(errorText(error, podman));
    return podman ? podmanErrorExitCode : 1;
  }
}
