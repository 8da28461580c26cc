// `docker compose` and `docker-compose`: finds the subcommand, parses its flags and reports errors.

import { findCall } from '../../../base/command/call.ts';
import { array, Flags, helpFlag, text } from '../../../base/command/flags.ts';
import { interruptedExitCode } from '../../../base/lib/exit-codes.ts';
import { manualUrl } from '../../../base/lib/manual.ts';
import { DaemonClient, errorText } from '../../docker/client.ts';
import type { DockerIo } from '../../docker/io.ts';
import type { ComposeCommand } from '../context.ts';
import { placeText } from '../output.ts';
import { config } from './config.ts';
import { kill, restart, rm, start, stop } from './control.ts';
import { create } from './create.ts';
import { down } from './down.ts';
import { build, pull } from './images.ts';
import { ls, ps } from './list.ts';
import { logs } from './logs.ts';
import { stats, top } from './monitor.ts';
import { port } from './port.ts';
import { exec, run } from './run.ts';
import { up } from './up.ts';

const version: ComposeCommand = {
  use: 'version',
  short: 'Show the version',
  flags: [],
  async action({ io }) {
    io.stdout("Docker Compose version v5.5.1 (Drydock's own implementation of a subset)\n");
  },
};

const commands = [
  build,
  config,
  create,
  down,
  exec,
  kill,
  logs,
  ls,
  port,
  ps,
  pull,
  restart,
  rm,
  run,
  start,
  stats,
  stop,
  top,
  up,
  version,
];
const flags = [
  array('file', 'Compose files, each of which overrides those before it', { short: 'f' }),
  text('project-name', 'Project name (default: the name of its directory)', { short: 'p' }),
  array('profile', 'Enable a profile'),
  array('env-file', 'Read variables from this file instead of .env'),
];
const root = { use: 'compose', short: 'Run the services of a Compose file', flags, commands };
const hiddenFlags = flags.map((flag) => ({ ...flag, hidden: true }));

/** Completion reads the flags before and after a subcommand as one list. */
export const completionTree = {
  ...root,
  commands: commands.map((command) => ({ ...command, flags: [...command.flags, ...hiddenFlags] })),
};

/** The places in a help text at which a command line begins. */
const commandLineStart = /(?<=Usage:\n {2}|Use ")/g;
/** In a usage line, an operand that is not in brackets. */
const requiredOperand = / [A-Z]/g;

function rejectUnsupported(word: string): never {
  const isGlobal = flags.some(({ name, short }) => word === `--${name}` || word === `-${short}`);
  if (isGlobal) throw new Error(`unknown flag: ${word}. Put it before the subcommand.`);
  throw new Error(
    `"${word}" is unknown or not supported here. See --help, or ${manualUrl('docker/compose.md#commands')}`,
  );
}

async function dispatch(words: string[], io: DockerIo, podman: boolean): Promise<number> {
  // A letter may have different meanings before and after the subcommand: -f compose.yaml logs -f.
  const globals = new Flags([...flags, helpFlag]);
  const wantsVersion = words.length === 1 && (words[0] === '-v' || words[0] === '--version');
  const rest = wantsVersion ? ['version'] : globals.parse(words, { passesArguments: true }).args;

  const call = findCall<Partial<ComposeCommand> & { use: string }>(root, rest);
  const { action, use } = call.command;
  if (!action && call.operand) rejectUnsupported(call.operand);
  const { args } = call.parse(rejectUnsupported);
  if (!action || globals.bool('help') || call.flags.bool('help')) {
    io.stdout(call.help().replace(commandLineStart, 'docker '));
    return 0;
  }

  const minArguments = use.match(requiredOperand)?.length ?? 0;
  if (args.length < minArguments) throw new Error(`Usage: docker compose ${use}`);

  const code = await action({
    io,
    flags: call.flags,
    args,
    podman,
    globals,
    // The daemon is found only when it is used, so `config` works without a Linux node.
    get daemon() {
      return new DaemonClient(io);
    },
  });
  return code ?? 0;
}

/** Resolves with the exit code. */
export function runCompose(words: string[], io: DockerIo, podman = false): Promise<number> {
  return dispatch(words, io, podman).catch((error) => {
    if (io.signal?.aborted) return interruptedExitCode;
    io.stderr(placeText(error) + errorText(error, podman));
    return 1;
  });
}
