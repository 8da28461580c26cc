// The agent is our program inside a Linux node (images/node/agent), which runs commands and accesses files and sockets
// on request. This is its client: it opens streams, and exposes the agent's operations as methods.
// Invariants: on a virtio port, at most `portBuffers` chunks of up to 4096 bytes are in flight, because it has 16
// buffers and silently drops any excess; calls that need the guest to run report it through `busy`, so a paused machine
// runs only while one is pending.

import { dilatedClock } from '../../base/env/dilation/clock.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import { collect } from '../../base/lib/encoding/bytes.ts';
import { AgentError, AgentStream, errno, type Fields } from './agent-stream.ts';
import { decodeUint32, encodeAgentFrame, encodeList, FrameReader, frameTypes } from './frames.ts';

const portBuffers = 14;
const chunkSize = 4096;
/** A call without a time limit of its own keeps a paused machine running for at most this long. */
const foregroundMs = 1000;
const defaultReadLimit = 65536;
/** In the output of `read`, the length that marks an unreadable file. */
const unreadableLength = 0xffffffff;
const sigkill = 9;

/** The transport to the agent. */
export interface AgentPort {
  send(bytes: Uint8Array): void;
  /** Called with +1 and -1 as calls begin and end. */
  busy(change: number): void;
  /** A byte stream takes frames whole, without acknowledgements. The streams' windows bound what it queues. */
  isByteStream?: boolean;
}

export interface ExecRequest {
  command: string[];
  env?: string[];
  cwd?: string;
  uid?: number;
  gid?: number;
  groups?: number[];
  stdin?: boolean;
  /** A terminal of this size. */
  terminal?: { columns: number; rows: number };
  /** Joins the namespaces of this process. */
  pid?: number;
  /** Path below the cgroup root. */
  cgroup?: string;
  /** Capabilities to keep, as a bit mask in hexadecimal. */
  capabilities?: string;
  noNewPrivileges?: boolean;
  /** Killed after this many ms of guest time. */
  timeout?: number;
  /** Replaces `timeout`. */
  deadline?: AbortSignal | undefined;
  /** A socket reported by the agent, which the process inherits as descriptor 3. */
  socket?: number;
  /** A paused machine need not run for it. */
  background?: boolean;
}

export interface RunResult {
  stdout: Uint8Array;
  stderr: Uint8Array;
  /** 128 + signal if a signal ended it. */
  exitCode: number;
  timedOut: boolean;
}

/** The exit code in a stream's result, as a shell gives it. */
export function exitCodeOf(result: Fields): number {
  const signal = result.get('signal');
  return signal === undefined ? Number(result.get('exit') ?? 0) : 128 + Number(signal);
}

export class Agent {
  private readonly port: AgentPort;
  private readonly reader: FrameReader;
  private readonly streams = new Map<number, AgentStream>();
  private readonly waiting: Uint8Array[] = [];
  private inFlight = 0;
  private nextStream = 1;
  private closeError: Error | undefined;

  constructor(port: AgentPort) {
    this.port = port;
    this.reader = new FrameReader((frame) => {
      if (frame.stream === 0) {
        if (frame.type === frameTypes.ack) {
          this.inFlight -= decodeUint32(frame.payload);
          this.flush();
        }
        return;
      }
      const wasLastFrame = this.streams.get(frame.stream)?.receive(frame.type, frame.payload);
      if (wasLastFrame) this.streams.delete(frame.stream);
    });
  }

  /** Bytes from the guest. */
  receive(bytes: Uint8Array): void {
    this.reader.push(bytes);
  }

  /** Ends every stream: the machine stopped. */
  abandon(error: Error): void {
    this.closeError = error;
    for (const stream of this.streams.values()) stream.abandon(error);
    this.streams.clear();
  }

  /**
   * Opens a stream. Unless `background`, the machine is kept running until it ends; with 'started', until it has
   * started.
   */
  open(items: (string | Uint8Array)[], background: boolean | 'started' = false): AgentStream {
    const id = this.nextStream++;
    const stream = new AgentStream(id, { send: (to, type, payload) => this.send(encodeAgentFrame(to, type, payload)) });
    if (this.closeError) {
      stream.abandon(this.closeError);
      return stream;
    }
    this.streams.set(id, stream);
    if (background !== true) {
      this.port.busy(1);
      const done = () => this.port.busy(-1);
      (background === 'started' ? stream.started : stream.result).then(done, done);
    }
    this.send(encodeAgentFrame(id, frameTypes.open, encodeList(items)));
    return stream;
  }

  /** Opens a stream that is closed, and fails with ETIMEDOUT, when `deadline` aborts. */
  openUntil(items: string[], deadline: AbortSignal): AgentStream {
    const background = true;
    const stream = this.open(items, background);
    const unsubscribe = onAbort(deadline, () => {
      stream.close();
      stream.abandon(new AgentError(errno.ETIMEDOUT, 'timed out'));
    });
    const ended = stream.result.then(unsubscribe, unsubscribe);
    // A paused machine runs until the stream ends, but for at most `foregroundMs`.
    this.port.busy(1);
    void new Promise((resolve) => {
      const cancel = dilatedClock.after(foregroundMs, () => resolve(undefined));
      void ended.then(cancel).then(resolve);
    }).then(() => this.port.busy(-1));
    return stream;
  }

  /**
   * Steps done in order in one round trip: `['mkdir', path, mode, 'file', path, mode, content, ...]`; rejects at the
   * first that fails.
   */
  async batch(steps: (string | Uint8Array)[]): Promise<void> {
    if (steps.length > 0) await this.open(['batch', ...steps]).result;
  }

  exec(request: ExecRequest): AgentStream {
    const items = ['exec'];
    const put = (key: string, value: string | number | undefined) => {
      if (value !== undefined) items.push(key, String(value));
    };
    for (const arg of request.command) put('arg', arg);
    for (const variable of request.env ?? []) put('env', variable);
    for (const group of request.groups ?? []) put('group', group);
    put('cwd', request.cwd);
    put('uid', request.uid);
    put('gid', request.gid);
    put('pid', request.pid);
    put('cgroup', request.cgroup);
    put('socket', request.socket);
    put('caps', request.capabilities);
    if (!request.deadline) put('timeout', request.timeout);
    if (request.stdin) put('stdin', 1);
    if (request.noNewPrivileges) put('nnp', 1);
    if (request.terminal) {
      put('cols', request.terminal.columns);
      put('rows', request.terminal.rows);
    }
    return request.deadline ? this.openUntil(items, request.deadline) : this.open(items, request.background);
  }

  /** Runs a command to completion. Rejects with an AgentError if it cannot start. */
  async run(request: ExecRequest): Promise<RunResult> {
    const stream = this.exec(request);
    const ended = stream.result.catch((error) => {
      if (!request.deadline?.aborted) throw error;
      return new Map(Object.entries({ signal: String(sigkill), timeout: '1' }));
    });
    const [stdout, stderr, result] = await Promise.all([collect(stream.stdout), collect(stream.stderr), ended]);
    return { stdout, stderr, exitCode: exitCodeOf(result), timedOut: result.get('timeout') === '1' };
  }

  /** Reads small files, each truncated to `limit` bytes. Undefined for unreadable ones. */
  async read(paths: string[], limit = defaultReadLimit): Promise<(Uint8Array | undefined)[]> {
    if (paths.length === 0) return [];
    const stream = this.open(['read', String(limit), ...paths]);
    const bytes = await collect(stream.stdout);
    await stream.result;
    const view = new DataView(bytes.buffer);
    let at = 0;
    return paths.map(() => {
      const length = view.getUint32(at, true);
      at += 4;
      if (length === unreadableLength) return undefined;
      at += length;
      return bytes.slice(at - length, at);
    });
  }

  /** Unpacks a plain tar stream into a directory of the node. */
  async untar(directory: string, archive: ReadableStream<Uint8Array>): Promise<void> {
    await this.upload(this.open(['untar', 'dir', directory]), archive);
  }

  /** Writes one file of any size. */
  async write(path: string, mode: number, content: ReadableStream<Uint8Array>): Promise<void> {
    await this.upload(this.open(['write', 'path', path, 'mode', mode.toString(8)]), content);
  }

  private async upload(stream: AgentStream, source: ReadableStream<Uint8Array>): Promise<void> {
    const reader = source.getReader();
    try {
      for (;;) {
        const { done, value } = await reader.read();
        if (done || stream.ended) break;
        await stream.write(value);
      }
      stream.end();
    } catch (error) {
      stream.close();
      throw error;
    } finally {
      reader.releaseLock();
    }
    await stream.result;
  }

  private send(frame: Uint8Array): void {
    if (this.port.isByteStream) {
      if (!this.closeError) this.port.send(frame);
      return;
    }
    for (let at = 0; at < frame.length; at += chunkSize) this.waiting.push(frame.subarray(at, at + chunkSize));
    this.flush();
  }

  private flush(): void {
    while (this.waiting.length > 0 && this.inFlight < portBuffers && !this.closeError) {
      this.inFlight++;
      this.port.send(this.waiting.shift() as Uint8Array);
    }
  }
}

/** For the `background` parameter of `Agent.open`. */
export const inBackground = true;
