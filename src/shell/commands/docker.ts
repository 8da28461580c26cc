// `docker` and `podman`: finds the subcommand, parses its flags and reports errors.

import { findCall } from '../../command/call.ts';
import { type DockerCommand, EngineClient, errorText } from '../../docker/client.ts';
import { build } from '../../docker/commands/build.ts';
import { exportFiles, kill, logs, port, ps, rm, stop, wait } from '../../docker/commands/containers.ts';
import { cp } from '../../docker/commands/cp.ts';
import { history, images, load, rmi, save, tag, tree } from '../../docker/commands/images.ts';
import { inspect } from '../../docker/commands/inspect.ts';
import { login, logout } from '../../docker/commands/logins.ts';
import { networkCommands } from '../../docker/commands/networks.ts';
import { create, exec, restart, run, start } from '../../docker/commands/run.ts';
import { builders, implementation, info, prune, version } from '../../docker/commands/system.ts';
import { pull, push } from '../../docker/commands/transfer.ts';
import { rejectUnsupported } from '../../docker/commands/unsupported.ts';
import { volumeCommands } from '../../docker/commands/volumes.ts';
import { loadModule } from '../../env/load-module.ts';
import type { CommandContext, ShellIo } from '../command.ts';
import { clientCommand } from './cluster-cli.ts';

type Program = 'docker' | 'podman';

const loadCompose = () => loadModule(() => import('../../compose/commands/root.ts'));

const renamed = (command: DockerCommand, name: string, ...aliases: string[]): DockerCommand => ({
  ...command,
  use: command.use.replace(/^\S+/, name),
  aliases,
});

function commandTree(program: Program): DockerCommand {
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
  const containerCommands = [run, create, start, restart, exec, logs, port, stop, kill, wait, rm, cp, exportFiles];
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
  return {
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
      { use: 'compose', short: 'Run the services of a Compose file', load: async () => (await loadCompose()).tree },
    ],
  };
}

const withoutPodmanFlags = ({ flags, commands, ...command }: DockerCommand): DockerCommand => ({
  ...command,
  ...(flags && { flags: flags.filter(({ usage }) => !usage.endsWith('(podman)')) }),
  ...(commands && { commands: commands.map(withoutPodmanFlags) }),
});

async function dispatch(root: DockerCommand, words: string[], io: ShellIo, shell: CommandContext) {
  const { command, flags, path, operand, parse, help } = findCall(root, words);
  const usage = (message: string) => new Error(`${message}\n\nRun '${path} --help' for more information`);
  // An operand after an unknown flag may be its value.
  if (command.commands && operand && !words[words.indexOf(operand) - 1]?.startsWith('-')) {
    rejectUnsupported(path, operand);
    throw usage(`unknown command: ${path} ${operand}`);
  }
  const { args } = parse((flag) => rejectUnsupported(path, flag), usage);
  if (flags.bool('help') || !command.action) return void io.stdout(help());
  const [least, max = Infinity] = command.arity ?? [0, 0];
  if (args.length > max || (args.length < least && !flags.bool('all'))) {
    const [bound, count] = args.length > max ? ['at most ', max] : ['at least ', least];
    throw usage(`'${path}' requires ${least === max ? '' : bound}${count} argument${count === 1 ? '' : 's'}`);
  }
  return command.action({ engine: new EngineClient(io), io, shell, flags, args, podman: root.use === 'podman' });
}

const containerCli = (root: DockerCommand) =>
  clientCommand(root, async (words, io, shell) => {
    if (words[0] === 'compose') return (await loadCompose()).compose(words.slice(1), io, shell, root.use === 'podman');
    try {
      return (await dispatch(root, /^(-v|--version)$/.test(words[0] ?? '') ? ['version'] : words, io, shell)) ?? 0;
    } catch (error) {
      if (io.signal?.aborted) return 130;
      io.stderr(errorText(error, root.use === 'podman'));
      return root.use === 'podman' ? 125 : 1;
    }
  });

export const docker = containerCli(withoutPodmanFlags(commandTree('docker')));
export const podman = containerCli(commandTree('podman'));
