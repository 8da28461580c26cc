// docker build: collects the build context and sends it to the daemon.

import { getBOMEncoding } from '@exodus/bytes/encoding-browser.js';
import { array, bool, text } from '../../../base/command/flags.ts';
import { absolute } from '../../../base/files/path.ts';
import { type DirectoryEntry, ignoreMissing } from '../../../base/files/shell-files.ts';
import { collect, concat, streamOf, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { decodeText, isBinary } from '../../../base/lib/encoding/unicode.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { shellQuote } from '../../../base/lib/shell-quote.ts';
import { recordBuild } from '../../../explain/diagnose/pods/build-sources.ts';
import type { BuildOptions } from '../../../nodes/dockerd/api.ts';
import {
  checkContextSize,
  directoryEntry,
  type Entry,
  fileEntry,
  packEntries,
} from '../../../nodes/image-store/file-tree.ts';
import { baseName, ignoreMatcher } from '../../../nodes/image-store/patterns.ts';
import type { ArchiveFormat } from '../../../nodes/image-store/save-archive.ts';
import { assignments, type Context, type DockerCommand, newName, readFile, relay, writeArchive } from '../client.ts';
import { rememberDockerfile } from '../dockerfiles.ts';
import { readLogins } from './logins.ts';
import { checkPlatform, platformFlag } from './platform.ts';
import { pushImages } from './transfer.ts';

const sourceOf = (path: string, bytes: Uint8Array) => ({ path, text: decodeText(bytes), bytes });

/** The first of these files that exists. */
async function readFirst({ io }: Context, paths: string[]) {
  for (const path of paths) {
    const content = await io.files.read(path);
    if (content !== undefined) return sourceOf(path, toBytes(content));
  }
  return undefined;
}

async function readEntry(context: Context, prefix: string, entry: DirectoryEntry): Promise<Entry> {
  const { name, type, mode } = entry;
  if (type === 'directory') return directoryEntry(name, { mode });
  if (type === 'symlink') {
    return { header: { name, type, mode, size: 0, linkname: await context.io.files.readlink(prefix + name) } };
  }
  return fileEntry(name, await readFile(context, prefix + name), mode);
}

function parseIgnoreFile({ path, text }: { path: string; text: string }): (path: string) => boolean {
  try {
    return ignoreMatcher(text.split('\n'));
  } catch (cause) {
    throw new Error(`${path}: ${messageOf(cause)}`, { cause });
  }
}

async function readContext(context: Context, directory: string, dockerfile = ''): Promise<Entry[]> {
  const root = absolute(directory, context.io.cwd);
  const prefix = root.replace(/\/?$/, '/');
  const files = await context.io.files.readdir(root, { recursive: true }).catch(ignoreMissing);
  if (!files) throw new Error(`unable to prepare context: path "${directory}" not found`);

  const ignorePaths: string[] = [];
  if (dockerfile) ignorePaths.push(`${dockerfile}.dockerignore`);
  if (context.podman) ignorePaths.push(`${prefix}.containerignore`);
  ignorePaths.push(`${prefix}.dockerignore`);
  const ignoreFile = await readFirst(context, ignorePaths);
  const isIgnored = ignoreFile ? parseIgnoreFile(ignoreFile) : () => false;
  const included = files.filter(({ name }) => !isIgnored(name));

  const entries: Entry[] = [];
  let size = 0;
  for (const file of included) {
    context.io.signal?.throwIfAborted();
    const entry = await readEntry(context, prefix, file);
    entries.push(entry);
    size += entry.header.size;
    checkContextSize(size, included.length);
  }
  return entries;
}

/** Manifests and notes often lie next to the code, and `COPY . .` copies them too. */
const notSource = /\.(?:ya?ml|md|sh|log|tar|out)$|(?:^|\/)(?:\.git|node_modules)\//;

/** A COPY or ADD from the build context. The group has every operand but the destination. */
const copyInstruction = /^[ \t]*(?:COPY|ADD)\s+(?!.*--from)(?<operands>.*)\s\S+\s*$/gim;
const currentDirectory = /(?<=^|\s)\.\/?(?=\s|$)/g;
/** An operand in the shell form or the JSON form, without a backslash that continues the line. */
const copyOperand = /[^\s[\]",\\]+/g;
/** A build argument whose name suggests a secret, or a URL with a user. */
const credential = /^\w*(?:pass|secret|token|key|auth|cred)|:\/\/.*@/i;

function copiedPatterns(dockerfile: string): string[] {
  const patterns: string[] = [];
  for (const { groups } of dockerfile.matchAll(copyInstruction)) {
    const operands = groups?.['operands'] ?? '';
    for (const [operand] of operands.replace(currentDirectory, '*').matchAll(copyOperand)) patterns.push(operand);
  }
  return patterns;
}

const dependencyFile =
  /(?:^|\/)(?:requirements[^/]*\.txt|pyproject\.toml|Pipfile|(?:package|composer)\.json|go\.mod|Gemfile|pom\.xml)$/;

function copiedDependencyFiles(dockerfile: string, entries: Entry[]): string[] {
  const isCopied = ignoreMatcher(copiedPatterns(dockerfile));
  const names = entries.map(({ header }) => header.name);
  return names.filter((name) => dependencyFile.test(name) && !notSource.test(name) && isCopied(name));
}

/** The command that repeats this build from any directory. Undefined if it might contain a credential. */
function rebuildCommand({ flags, podman }: Context, root: string, dockerfile: string): string | undefined {
  if (flags.list('build-arg').some((arg) => credential.test(arg))) return undefined;

  const words = [podman ? 'podman' : 'docker', 'build'];
  for (const name of ['tag', 'build-arg', 'target']) {
    for (const value of flags.list(name)) {
      if (value) words.push(`--${name}`, value);
    }
  }
  if (flags.changed('file')) words.push('-f', dockerfile);
  words.push(root);
  return words.map((word) => shellQuote(word)).join(' ');
}

/** Records the Dockerfile and the files that it copies, for `why`. */
async function recordSources(
  context: Context,
  imageId: string,
  dockerfile: { path: string; text: string },
  entries: Entry[],
) {
  const { io, args } = context;
  const root = absolute(args[0] ?? '.', io.cwd);
  const path = absolute(dockerfile.path, io.cwd);

  const sources = copiedPatterns(dockerfile.text);
  const isCopied = ignoreMatcher(sources);
  const files = new Map<string, Uint8Array>();
  for (const { header, data } of entries) {
    const isSource = sources.includes(header.name) || !notSource.test(header.name);
    if (data && isSource && isCopied(header.name)) files.set(`${root}/${header.name}`, data);
  }

  const read = async (file: string) => {
    const content = await io.files.read(file);
    return content === undefined ? content : toBytes(content);
  };
  files.set(path, (await read(path)) ?? new Uint8Array());
  const command = rebuildCommand(context, root, path);
  await recordBuild(root, { imageId, command, files, read });
}

function parseOutput(value: string): {
  output?: ArchiveFormat;
  dest?: string;
  push?: boolean;
  name: string | undefined;
} {
  const { type, dest, name, push } = assignments((value || 'type=image').split(','));
  if (type === 'oci' || (type === 'docker' && dest)) return { output: `${type}-archive`, dest: dest ?? '', name };
  if (type === 'docker' || type === 'image' || type === 'registry') {
    const pushes = push === 'true' || type === 'registry';
    return pushes ? { name, push: true } : { name };
  }
  throw new Error(`--output ${value} is not supported here: use type=docker or type=oci, with dest=FILE`);
}

async function readStdin({ io }: Context) {
  const bytes = io.stdin ? await collect(io.stdin) : new Uint8Array();
  return sourceOf('', bytes);
}

/** Reads the Dockerfile and the build context. For "-", the former is standard input and the latter is empty. */
async function readInputs(context: Context, directory: string) {
  const { flags, podman } = context;
  const file = directory === '-' ? '-' : flags.string('file');
  const names = podman ? ['Containerfile', 'Dockerfile'] : ['Dockerfile', 'dockerfile'];
  const candidates = file ? [file] : names.map((name) => `${directory}/${name}`);
  const dockerfile = file === '-' ? await readStdin(context) : await readFirst(context, candidates);
  const entries = directory === '-' ? [] : await readContext(context, directory, dockerfile?.path);
  if (!dockerfile) throw new Error(`failed to read dockerfile: open ${file || names[0]}: no such file or directory`);
  if (isBinary(dockerfile.bytes)) throw new Error('failed to read dockerfile: it is not a text file');
  if (getBOMEncoding(dockerfile.bytes)?.startsWith('utf-16')) {
    throw new Error(
      'dockerfile parse error on line 1: unknown instruction: \ufffd\ufffd\nSave the file as UTF-8, not UTF-16.',
    );
  }
  return { dockerfile, entries };
}

const remoteContext = /^(\w+:\/\/|git@)/;

export const build: DockerCommand = {
  use: 'build PATH|-',
  short: 'Build an image from a Dockerfile',
  arity: [1, 1],
  flags: [
    array('tag', 'Name and optionally a tag (name:tag)', { short: 't' }),
    text('file', 'Name of the Dockerfile (default PATH/Dockerfile)', { short: 'f' }),
    array('build-arg', 'Set a build-time variable'),
    array('label', 'Set metadata for the image'),
    text('target', 'The build stage to build'),
    text('output', 'Write an archive: type=docker|oci,dest=FILE', { short: 'o' }),
    text('iidfile', 'Write the image ID to a file'),
    text('progress', 'plain or quiet; other types print as plain'),
    bool('no-cache', 'Do not use the build cache'),
    bool('pull', 'Pull base images even if they are present'),
    bool('quiet', 'Print only the image ID', { short: 'q' }),
    bool('load', 'Store the image, which is the default'),
    bool('push', 'Push the tags to their registry on localhost'),
    bool('rm', 'Remove intermediate containers, which always happens'),
    platformFlag,
  ],
  async action(context) {
    const { io, flags, daemon, podman } = context;
    const [directory = '.'] = context.args;
    if (remoteContext.test(directory)) {
      throw new Error('a remote build context needs the internet: drop its folder on the editor instead');
    }
    checkPlatform(context);
    const { output, dest = '', name, push = flags.bool('push') } = parseOutput(flags.string('output'));
    const { dockerfile, entries } = await readInputs(context, directory);

    const options: BuildOptions = {
      dockerfile: dockerfile.text,
      filename: baseName(dockerfile.path) || 'Dockerfile',
      tags: flags
        .list('tag')
        .concat(name ?? [])
        .map((tag) => newName(context, tag)),
      args: assignments(flags.list('build-arg'), io.environment()),
      labels: assignments(flags.list('label')),
      target: flags.string('target'),
      noCache: flags.bool('no-cache'),
      pull: flags.bool('pull'),
      logins: await readLogins(context),
      quiet: flags.bool('quiet') || flags.string('progress') === 'quiet',
      podman,
      output,
    };
    if (push && output) throw new Error('--push cannot be combined with an archive as --output');
    if (push && options.tags.length === 0) throw new Error('tag is needed when pushing to registry');

    const optionsLine = toBytes(`${JSON.stringify(options)}\n`);
    const archive = await packEntries(entries, io.clock.now());
    const stdin = streamOf(concat([optionsLine, archive]));
    if (output) return writeArchive(context, dest, () => daemon.open('build'), stdin);

    const parts: Uint8Array[] = [];
    const code = await relay(io, await daemon.open('build'), { stdin, stdout: (data) => parts.push(data) });
    if (code > 1) throw new Error('the connection to the node was lost during the build');
    if (code !== 0) return code;

    const id = new TextDecoder().decode(concat(parts));
    rememberDockerfile(id, {
      text: dockerfile.text,
      directory: directory === '-' || io.node ? undefined : absolute(directory, io.cwd),
      dependencyFiles: copiedDependencyFiles(dockerfile.text, entries),
    });
    if (dockerfile.path && !io.node) await recordSources(context, id, dockerfile, entries);
    if (podman) io.stdout(`${id.replace('sha256:', '')}\n`);
    else if (options.quiet) io.stdout(`${id}\n`);
    if (flags.changed('iidfile')) await io.files.write(flags.string('iidfile'), id);
    if (!push) return 0;

    const images = options.tags.map((name) => ({ id, name }));
    return pushImages(context, images, options.quiet ? () => {} : io.stderr);
  },
};
