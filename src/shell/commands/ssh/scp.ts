// scp: copies files between the terminal and nodes, or between nodes.

import { flagList } from '../../../base/command/flags.ts';
import { absolute, basename, dirname } from '../../../base/files/path.ts';
import type { ShellFiles } from '../../../base/files/shell-files.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { interruptedExitCode } from '../../../base/lib/exit-codes.ts';
import { type CommandContext, err, out, type ShellCommand, stdoutIsTty } from '../../command.ts';
import { filesIn } from '../../filesystem.ts';
import { glob } from '../../interpreter/glob.ts';
import { connect, sshFailure } from './connection.ts';
import { nodeFileSystem } from './node-file-system.ts';
import { hostOf, type OptionSpec, SshError, takeOptions } from './options.ts';

const spec: OptionSpec = {
  use: 'scp FILE...',
  style: 'getopt',
  flags: flagList('3 4 6 A B C O p q R r T v c= F= i= o= P='),
  unsupported: 'DJlSsX',
  usage: `usage: scp [-qr] [-i identity_file] [-o option] [-P port] source ... target

A source or target is a path, or [user@]NODE:[path]. User names, -i, -o and -p have no effect.`,
};
const maxFiles = 2000;
const nameColumnWidth = 45;
const remoteOperand = /^(?<destination>[^/:]+):(?<name>.*)$/;

interface Location {
  files: ShellFiles;
  /** Whether the operand names a node. */
  remote: boolean;
  path: string;
  /** The path as typed. */
  name: string;
}

function locate(operand: string, port: string | undefined, run: CommandContext): Location {
  const { destination, name = operand } = remoteOperand.exec(operand)?.groups ?? {};
  if (!destination)
    return {
      files: filesIn(run.state, run.io.files),
      remote: false,
      path: name && absolute(name, run.state.folder),
      name,
    };
  const files = nodeFileSystem(connect(hostOf(destination, port), run.io));
  return { files, remote: true, path: absolute(name.replace(/^~(?=\/|$)/, '.'), '/root'), name };
}

async function copy(source: Location, target: Location, options: Map<string, string>, run: CommandContext) {
  const top = await source.files.stat(source.path);
  if (!top) {
    const subject = source.remote ? source.name : `stat local "${source.name}"`;
    throw new Error(`${subject}: No such file or directory`);
  }
  const isTree = top.type === 'directory';
  if (isTree && !options.has('r')) throw new Error(`${source.name}: not a regular file`);
  const existing = await target.files.stat(target.path);
  const hasParent = existing || (await target.files.stat(dirname(target.path)))?.type === 'directory';
  const lacksDirectory = !isTree && target.name.endsWith('/') && existing?.type !== 'directory';
  if (!target.path || !hasParent || lacksDirectory) {
    const operation = target.remote ? 'dest open' : 'open local';
    throw new Error(`${operation} "${target.name}": No such file or directory`);
  }
  if (isTree && existing?.type === 'file') throw new Error(`${target.name}: Not a directory`);
  const keepsName = existing?.type === 'directory' && basename(source.name) !== '.';
  const root = keepsName ? absolute(basename(source.path), target.path) : target.path;
  const entries = [
    { ...top, name: '.' },
    ...(isTree ? await source.files.readdir(source.path, { recursive: true }) : []),
  ];
  if (entries.length > maxFiles) throw new Error(`${source.name}: more than ${maxFiles} files`);
  for (const { name, ...entry } of entries) {
    run.signal?.throwIfAborted();
    const path = absolute(name, source.path);
    const destination = absolute(name, root);
    const linkTarget = entry.type === 'symlink' ? await source.files.stat(path) : undefined;
    const { mode } = linkTarget ?? entry;
    if (entry.type === 'directory') {
      await target.files.mkdir(destination, { recursive: true });
      continue;
    }
    const content = await source.files.read(path);
    if (!content) throw new Error(`${path}: not a regular file`);
    await target.files.write(destination, content, { mode });
    if (stdoutIsTty(run) && !options.has('q'))
      out(run, `${basename(path).padEnd(nameColumnWidth)} 100% ${content.length}\n`);
  }
  await target.files.sync();
}

async function expand(source: Location): Promise<Location[]> {
  const paths = source.remote && /[*?[]/.test(source.path) ? await glob(source.path, source.files) : [];
  return paths.length > 0 ? paths.map((path) => ({ ...source, path, name: path })) : [source];
}

export const scp: ShellCommand = async ([...args], run) => {
  if (args[0] === '--help') {
    out(run, `${spec.usage}\n`);
    return 0;
  }
  const options = new Map<string, string>();
  let locations: Location[];
  try {
    takeOptions(args, spec, options);
    if (args.length < 2) throw new Error(spec.usage);
    locations = args.map((operand) => locate(operand, options.get('P'), run));
  } catch (error) {
    err(run, `${messageOf(error)}\n`);
    return error instanceof SshError ? sshFailure : 1;
  }
  const target = locations.pop()!;
  const targetsOtherUsersHome = /^(?!root@)[^/:]+@[^/:]+:(?!\/)/.test(args.at(-1)!);
  if (targetsOtherUsersHome)
    run.io.hint?.('Every user is root on these nodes, so the home directory is /root, not one in /home.');
  const sources = (await Promise.all(locations.map(expand))).flat();
  if (sources.length > 1 && (await target.files.stat(target.path))?.type !== 'directory') {
    err(run, `scp: ${target.name}: Not a directory\n`);
    return 1;
  }
  let code = 0;
  for (const source of sources) {
    try {
      await copy(source, target, options, run);
    } catch (error) {
      if (run.signal?.aborted) return interruptedExitCode;
      err(run, `scp: ${messageOf(error)}\n`);
      code = 1;
    }
  }
  return code;
};
scp.tree = spec;
