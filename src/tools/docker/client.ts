// The connection to the daemon of a Linux node, and the context in which subcommands run.

import type { Flags } from '../../base/command/flags.ts';
import type { CommandNode } from '../../base/command/tree.ts';
import { mkdirHint } from '../../base/files/mkdir-hint.ts';
import { dirname } from '../../base/files/path.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import { concat, toBytes } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { manualUrl } from '../../base/lib/manual.ts';
import type { Duplex } from '../../base/lib/socket.ts';
import { connectNode, type NodeClient } from '../../cluster/node-client.ts';
import { fullName } from '../../kubernetes/cri/image-reference.ts';
import type { Process } from '../../kubernetes/cri/runtime.ts';
import { decodeValue, encodeValue } from '../../kubernetes/cri/wire/calls.ts';
import { chunksOf, pipe, remoteProcess } from '../../kubernetes/cri/wire/processes.ts';
import { type DockerdCalls, type DockerdProcesses, familiarName, type ImageRecord } from '../../nodes/dockerd/api.ts';
import { writeChunks } from '../../nodes/dockerd/task.ts';
import { checkArchiveSize } from '../../nodes/image-store/image-archive.ts';
import type { DockerIo } from './io.ts';

export interface Context {
  daemon: DaemonClient;
  io: DockerIo;
  flags: Flags;
  args: string[];
  podman: boolean;
}

export interface DockerCommand extends CommandNode {
  commands?: DockerCommand[];
  /** The minimum and maximum number of arguments. Without a maximum there is no limit. Default: no arguments. */
  arity?: [number, number?];
  action?(context: Context): Promise<number | undefined>;
}

export class DaemonError extends Error {}

/** Whether pods run on the user's own Docker Engine, and no node can run this terminal's docker. */
export function hasOnlyDockerNodes({ cluster }: Pick<DockerIo, 'cluster'>): boolean {
  const nodes = cluster?.processes().filter(({ role }) => role === 'node') ?? [];
  return nodes.length > 0 && nodes.every(({ runtime }) => runtime === 'docker');
}

/** The node of the ssh session if there is one, or else the first running Linux node. Never a Docker host. */
function daemonNode({ node, cluster }: Pick<DockerIo, 'node' | 'cluster'>): NodeClient {
  const refuse = (reason: string) => new Error(`Cannot connect to the container engine: ${reason}`);
  if (!cluster?.fetchNode) throw refuse('it needs the Linux nodes of a cluster that runs in this tab');
  if (hasOnlyDockerNodes({ cluster }))
    throw refuse(
      "this cluster's nodes run on your computer's Docker Engine. Use docker in a terminal of your computer: pods can use the images that it builds",
    );
  const nodes = cluster.processes().filter(({ role, name }) => role === 'node' && (!node || name === node.name));
  const first = nodes.find(
    ({ state, runtime }) => state === 'starting' || (state === 'running' && runtime === 'linux'),
  );
  if (!first) {
    const wantsLinux = cluster.config.nodes.some(({ runtime = 'linux' }) => runtime === 'linux');
    const fellBackToHollow = wantsLinux && nodes.length > 0 && nodes.every(({ runtime }) => runtime === 'hollow');
    const cause = fellBackToHollow
      ? "This cluster's nodes are hollow, and run no processes. If the window was narrow when the page loaded, widen it or zoom out, and reload"
      : 'Hollow nodes run no processes, and Docker hosts are never used';
    const page = manualUrl('learning/troubleshooting.md#the-nodes-are-hollow');
    throw refuse(`it needs a running Linux node. ${cause}. See ${page}`);
  }
  if (first.state === 'starting') throw refuse(`${first.name} is still starting`);
  return node ?? connectNode(cluster, first.name);
}

export class DaemonClient {
  private readonly node: NodeClient;
  private readonly signal: AbortSignal | undefined;

  constructor(io: Pick<DockerIo, 'node' | 'cluster' | 'signal'>) {
    this.node = daemonNode(io);
    this.signal = io.signal;
  }

  async call<Name extends keyof DockerdCalls>(name: Name, ...args: Parameters<DockerdCalls[Name]>) {
    const response = await this.post(name, args);
    return decodeValue(await response.text()) as Awaited<ReturnType<DockerdCalls[Name]>>;
  }

  async open<Name extends keyof DockerdProcesses>(
    name: Name,
    ...args: Parameters<DockerdProcesses[Name]>
  ): Promise<Process> {
    const { readable, writable } = await this.stream(name, args);
    return remoteProcess(writable, readable);
  }

  async stream(name: keyof DockerdProcesses | 'connect' | 'mount', args: unknown[]): Promise<Duplex> {
    const { readable, writable } = pipe();
    const { body } = await this.post(name, args, { body: readable, duplex: 'half' } as RequestInit);
    return { readable: body as ReadableStream<Uint8Array>, writable };
  }

  private async post(name: string, args: unknown[], init?: RequestInit): Promise<Response> {
    const path = `/docker/${name}?with=${encodeURIComponent(encodeValue(args))}`;
    const response = await this.node.fetch(path, { method: 'POST', signal: this.signal ?? null, ...init });
    if (!response.ok) throw new DaemonError((await response.json()).message);
    return response;
  }
}

interface Streams {
  stdin?: ReadableStream<Uint8Array> | undefined;
  stdout?(data: Uint8Array): void;
  tty?: boolean | undefined;
}

/** Connects a process to the terminal and resolves with its exit code. Rejects after Ctrl-C. */
export async function relay(
  io: DockerIo,
  process: Process,
  { stdin, stdout = io.stdout, tty }: Streams = {},
): Promise<number> {
  const terminal = tty ? io.tty : undefined;
  const reader = stdin?.getReader();
  const cleanups = [io.signal && onAbort(io.signal, () => process.kill()), terminal?.onResize(process.resize)];

  const send = async () => {
    const writer = process.stdin.getWriter();
    for (let part = await reader?.read(); part?.value; part = await reader?.read()) {
      await writeChunks(writer, part.value);
    }
    await writer.close();
  };
  const receive = async (stream: ReadableStream<Uint8Array>, write: (data: Uint8Array) => void) => {
    for await (const chunk of chunksOf(stream)) {
      if (!io.signal?.aborted) write(chunk);
    }
  };

  try {
    if (terminal) process.resize(terminal.columns, terminal.rows);
    if (reader) {
      terminal?.setRaw?.(true);
      send().catch(() => {}); // the process ended first
    }
    await Promise.all([receive(process.stdout, stdout), receive(process.stderr, io.stderr)]);
    io.signal?.throwIfAborted();
    return await process.exited;
  } finally {
    process.kill();
    for (const cleanup of cleanups) cleanup?.();
    reader?.releaseLock();
    terminal?.setRaw?.(false);
  }
}

export function errorText(error: unknown, podman: boolean): string {
  const line = `${messageOf(error)}\n`;
  if (podman) return `Error: ${line}`;
  return error instanceof DaemonError ? `Error response from daemon: ${line}` : line;
}

/** Continues after a failure, and resolves with the exit code. */
export async function forEach(
  { io, podman }: Context,
  items: string[],
  action: (item: string) => Promise<unknown>,
): Promise<number> {
  let code = 0;
  for (const item of items) {
    await action(item).catch((error) => {
      io.signal?.throwIfAborted();
      io.stderr(errorText(error, podman));
      code = 1;
    });
  }
  return code;
}

export async function getImage({ daemon, podman }: Context, reference: string): Promise<ImageRecord> {
  const image = await daemon.call('findImage', reference, podman);
  if (image) return image;
  throw new DaemonError(
    podman ? `${reference}: image not known` : `No such image: ${familiarName(fullName(reference))}`,
  );
}

const registryPrefix = /^([^/]*[.:][^/]*|localhost)\//;

/** The full name for a new tag. Podman puts names without a registry in localhost/. */
export function newName({ podman }: Context, text: string): string {
  const name = fullName(text);
  if (name.includes('@')) throw new Error('refusing to create a tag with a digest reference');
  const hasRegistry = registryPrefix.test(text);
  return podman && !hasRegistry ? fullName(`localhost/${text}`) : name;
}

export const displayName = ({ podman }: Context, name: string): string => (podman ? name : familiarName(name));

/** NAME=VALUE pairs. A bare name takes its value from `defaults`, and is dropped if it has none there. */
export function assignments(items: string[], defaults?: Record<string, string>): Record<string, string> {
  const values = new Map<string, string>();
  for (const item of items) {
    const [name = '', ...value] = item.split('=');
    if (value.length > 0 || !defaults) values.set(name, value.join('='));
    else if (Object.hasOwn(defaults, name)) values.set(name, defaults[name] ?? '');
  }
  return Object.fromEntries(values);
}

export async function readFile({ io }: Context, path: string): Promise<Uint8Array> {
  const content = await io.files.read(path);
  if (content === undefined) throw new Error(`open ${path}: no such file or directory`);
  return toBytes(content);
}

/** Unlike a build, `save` and `export` do not create the directory of their output. */
export async function checkOutputPath({ io, flags }: Context, failure: string): Promise<void> {
  const directory = dirname(flags.string('output'));
  if (await io.files.stat(directory)) return;
  io.hint?.(mkdirHint(directory));
  throw new Error(`${failure}: invalid output path: stat ${directory}: no such file or directory`);
}

/** Writes the output of a process to a file, if it succeeds. "" and "-" mean standard output. */
export async function writeArchive(
  { io }: Context,
  path: string,
  start: () => Promise<Process>,
  stdin?: Streams['stdin'],
) {
  const toStdout = ['', '-'].includes(path);
  if (toStdout && io.stdoutIsTty) {
    throw new Error('cowardly refusing to save to a terminal. Use the -o flag or redirect');
  }
  const parts: Uint8Array[] = [];
  let size = 0;
  const stdout = (data: Uint8Array) => {
    size += data.length;
    checkArchiveSize(size);
    parts.push(data);
  };
  const code = await relay(io, await start(), { stdin, stdout });
  if (code !== 0) return code;

  if (toStdout) io.stdout(concat(parts));
  else await io.files.write(path, concat(parts), { parents: true });
  return 0;
}
