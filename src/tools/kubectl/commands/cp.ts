// kubectl cp: files between the editor and a container, through tar in the container.

import { packTar, type TarHeader, unpackTar } from 'modern-tar';
import { CliError, PlainError } from '../../../base/command/errors.ts';
import { bool, int, text } from '../../../base/command/flags.ts';
import { concat, streamOf, toBytes } from '../../../base/lib/encoding/bytes.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { HintedError } from '../cli/errors.ts';
import { defaultContainer } from '../resource/pods.ts';
import { runRemote } from '../resource/remote.ts';

interface Place {
  namespace: string;
  pod: string;
  file: string;
  /** Cached, so that the default container is announced only once. */
  container?: string;
}

function parsePlace(spec: string, namespace: string): Place {
  const at = spec.indexOf(':');
  if (at < 0) return { namespace: '', pod: '', file: spec };
  const file = spec.slice(at + 1);
  const pod = spec.slice(0, at);
  if (pod === '') throw new CliError('filespec must match the canonical format: [[namespace/]pod:]file/path');
  const parts = pod.split('/');
  if (parts.length > 2) throw new CliError('filespec must match the canonical format: [[namespace/]pod:]file/path');
  return parts.length === 2 ? { namespace: parts[0]!, pod: parts[1]!, file } : { namespace, pod, file };
}

async function remote(
  { kube, flags }: CommandContext,
  place: Place,
  command: string[],
  stdin?: Uint8Array,
): Promise<{ code: number; output: Uint8Array }> {
  const base = apiPath`/api/v1/namespaces/${place.namespace}/pods/${place.pod}`;
  const pod = (await kube.client.json(base)) as unknown as Pod;
  place.container ??= flags.string('container') || defaultContainer(kube, pod);
  const { container } = place;
  const chunks: Uint8Array[] = [];
  const code = await runRemote(kube, {
    path: `${base}/exec`,
    query: { command, container, stdin: stdin !== undefined, stdout: true, stderr: true },
    stdin: stdin && streamOf(stdin),
    tty: false,
    stdout: (data) => void chunks.push(data),
  });
  return { code, output: concat(chunks) };
}

/** Runs tar through `remote`, and requires it to succeed. */
async function tar(context: CommandContext, place: Place, words: string[], stdin?: Uint8Array): Promise<Uint8Array> {
  const { code, output } = await remote(context, place, ['tar', ...words], stdin);
  if (code !== 0) throw new PlainError(`command terminated with exit code ${code}`, code);
  return output;
}

const leadingSlashes = /^\/+/;
const trailingSlashes = /\/+$/;
const trailingSlashesExceptRoot = /(?<=.)\/+$/;

const baseName = (path: string) => path.replace(trailingSlashes, '').replace(/^.*\//, '');

async function upload(context: CommandContext, from: Place, to: Place): Promise<void> {
  const { io } = context.kube;
  const inside = await io.files.list(from.file, { recursive: true });
  if (!inside && (await io.files.read(from.file)) === undefined)
    throw new CliError(`${from.file} doesn't exist in local filesystem`);
  // Copy into an existing directory under the same name; otherwise the last path segment is the new name.
  const isFolder = (await remote(context, to, ['test', '-d', to.file])).code === 0;
  const target = isFolder
    ? `${to.file.replace(trailingSlashes, '')}/${baseName(from.file)}`
    : to.file.replace(trailingSlashesExceptRoot, '');
  const name = baseName(target);
  const folder = target.slice(0, -name.length).replace(trailingSlashesExceptRoot, '') || '.';
  const mtime = new Date(io.clock.now());
  const entries: { header: TarHeader; body?: Uint8Array }[] = [];
  const suffixes = inside ? ['', ...inside].map((each) => `/${each}`) : [''];
  for (const suffix of suffixes) {
    const path = from.file + suffix;
    const header = { name: name + suffix, mtime, mode: (await io.files.stat?.(path))?.mode ?? 0o644 };
    const content = await io.files.read(path);
    if (content !== undefined) {
      const body = toBytes(content);
      entries.push({ header: { ...header, type: 'file', size: body.length }, body });
    } else if ((await io.files.list(path))?.length === 0)
      entries.push({ header: { ...header, type: 'directory', size: 0 } });
  }
  await tar(context, to, ['-xmf', '-', '-C', folder], await packTar(entries));
}

async function download(context: CommandContext, from: Place, to: Place): Promise<void> {
  const { io } = context.kube;
  if (!io.files.write) throw new CliError('this terminal has no writable file system');
  const archive = await tar(context, from, ['cf', '-', from.file]);
  // Like upstream, skips links and devices.
  const entries = await unpackTar(archive, { filter: ({ type }) => type === 'file' || type === 'directory' });
  if (entries.length === 0) throw new CliError(`${from.file} no such file or directory`);
  const root = from.file.replace(leadingSlashes, '').replace(trailingSlashes, '');
  // As upstream, and unlike an upload, the destination replaces the source's name even if it is an existing directory.
  const destination = to.file.replace(trailingSlashes, '');
  for (const { header, data } of entries) {
    const relative = header.name.replace(leadingSlashes, '').slice(root.length).replace(leadingSlashes, '');
    const path = relative === '' ? to.file.replace(trailingSlashesExceptRoot, '') : `${destination}/${relative}`;
    if (relative.split('/').includes('..'))
      io.stderr(`warning: file "${header.name}" is outside target destination, skipping\n`);
    else if (header.type === 'directory') await io.files.mkdir?.(path, { recursive: true });
    else if (relative === '' && (await io.files.list(path))) {
      throw new HintedError(`open ${path}: is a directory`, `Name the file: ${destination}/${baseName(root)}`);
    } else await io.files.write(path, data ?? new Uint8Array(), { parents: true });
  }
  await io.files.sync?.();
}

export const command: Command = {
  use: 'cp <file-spec-src> <file-spec-dest>',
  short: 'Copy files and directories to and from containers',
  long: "Copy files between the editor's files and a container. The container needs a tar program.",
  arguments: 'file',
  flags: [
    text('container', 'The container name; defaults to the first container.', { short: 'c' }),
    bool('no-preserve', 'Do not preserve owners and permissions.'),
    int('retries', 'The number of times to retry a copy.'),
  ],
  ignoredFlags: {
    'no-preserve': 'uploads always keep modes and never keep owners',
    retries: 'a failed copy is not resumed',
  },
  async run(context) {
    const { args, kube } = context;
    if (args.length !== 2) throw new CliError('source and destination are required');
    const [from, to] = args.map((spec) => parsePlace(spec, kube.namespace)) as [Place, Place];
    if (from.pod && to.pod) throw new CliError('one of src or dest must be a local file specification');
    if (from.file === '' || to.file === '') throw new CliError('filepath can not be empty');
    if (from.pod) await download(context, from, to);
    else if (to.pod) await upload(context, from, to);
    else throw new CliError('one of src or dest must be a remote file specification');
    return 0;
  },
};
