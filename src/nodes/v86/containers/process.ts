// Adapts agent streams to CRI processes, connections and log lines.

import type { Clock } from '../../../base/env/clock.ts';
import { concat } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import type { ProbeOutcome, ProbeTimeout } from '../../../kubernetes/cri/node-os.ts';
import { type LogLine, type Process, RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import { type Agent, exitCodeOf } from '../../machine/agent.ts';
import { AgentError, type AgentStream, errno } from '../../machine/agent-stream.ts';

/** Writes to the guest; closing it sends EOF. */
function sink(stream: AgentStream): WritableStream<Uint8Array> {
  return new WritableStream<Uint8Array>({
    write: (bytes) => stream.write(bytes),
    close: () => stream.end(),
    abort: () => stream.end(),
  });
}

/** Adapts the stream of a started process. */
export function asProcess(stream: AgentStream): Process {
  return {
    stdin: sink(stream),
    stdout: stream.stdout,
    stderr: stream.stderr,
    resize: (columns, rows) => stream.control('resize', 'cols', String(columns), 'rows', String(rows)),
    kill: () => stream.close(),
    // closed from this side: it was killed
    exited: stream.result.then(exitCodeOf, () => 137),
  };
}

/** How long an emulated program gets to respond to its last input. */
const detachDelayMs = 2000;

/**
 * As in containerd, an attachment succeeds whatever the container's exit code. If the container's stdin stays open, the
 * end of the client's input detaches it.
 */
export function asAttachment(stream: AgentStream, clock: Clock, stdinStaysOpen: boolean): Process {
  let sent = false;
  let detached = false;
  const exited = stream.result.then(
    () => 0,
    () => (detached ? 0 : 137),
  );
  if (!stdinStaysOpen) return { ...asProcess(stream), exited };
  const detach = () => {
    detached = true;
    stream.close();
  };
  const stdin = new WritableStream<Uint8Array>({
    write(bytes) {
      sent ||= bytes.length > 0;
      return stream.write(bytes);
    },
    // Only a client that sent input detaches. Others wait for the output, as with `kubectl debug -it POD -- ps`.
    close() {
      if (sent) clock.after(detachDelayMs, detach);
    },
  });
  return { ...asProcess(stream), stdin, exited };
}

/** A connection. */
export function asDuplex(stream: AgentStream): Duplex {
  return { readable: stream.stdout, writable: sink(stream) };
}

/** An outgoing TCP connection. Cancelling its output closes the socket, or a peer that sends endlessly never stops. */
export function asConnection(stream: AgentStream): Duplex {
  stream.batchCredit = true;
  stream.onOutputCancelled = () => stream.control('release');
  return asDuplex(stream);
}

/** Why a TCP connection failed, as Go's net package words it: "dial tcp 10.244.1.5:80: connect: connection refused". */
export function dialError(error: unknown, host: string, port: number): string {
  const messages: Record<number, string> = {
    [errno.ECONNREFUSED]: 'connect: connection refused',
    [errno.EHOSTUNREACH]: 'connect: no route to host',
    [errno.ENETUNREACH]: 'connect: network is unreachable',
    [errno.ECONNRESET]: 'read: connection reset by peer',
    [errno.ETIMEDOUT]: 'i/o timeout',
  };
  const known = error instanceof AgentError ? messages[error.errno] : undefined;
  return `dial tcp ${host}:${port}: ${known ?? messageOf(error)}`;
}

interface DialOptions {
  /** The path of a network namespace. By default it is the agent's. */
  netns?: string;
  isBulk?: boolean;
}

/** Rejects with Go's message. */
export async function dial(agent: Agent, host: string, port: number, options: DialOptions = {}): Promise<Duplex> {
  const { netns, isBulk } = options;
  const stream = agent.open(['tcp', 'host', host, 'port', String(port), ...(netns ? ['netns', netns] : [])]);
  if (isBulk) stream.tuneForBulk();
  try {
    await stream.started;
  } catch (error) {
    throw new RuntimeError('Unavailable', dialError(error, host, port));
  }
  return asConnection(stream);
}

type TcpProbe = ProbeTimeout & { host: string; port: number };

/** Opens a probe's connection, which fails with ETIMEDOUT when its time is up. */
export function openProbe(agent: Agent, { host, port, timeoutSeconds, deadline }: TcpProbe): AgentStream {
  const items = ['tcp', 'host', host, 'port', String(port)];
  if (deadline) return agent.openUntil(items, deadline);
  return agent.open([...items, 'deadline', String(Math.max(1, timeoutSeconds) * 1000)]);
}

/** One attempt to connect, as a probe. */
export async function tcpProbe(agent: Agent, probe: TcpProbe): Promise<ProbeOutcome> {
  const stream = openProbe(agent, probe);
  try {
    await stream.started;
    stream.close();
    return { success: true, message: '' };
  } catch (error) {
    return { success: false, message: dialError(error, probe.host, probe.port) };
  }
}

const newline = 10;
const logLinePrefix = /^(?<timestamp>\S+) (?<stream>stdout|stderr) (?<tag>[FP]) /;
const maxPrefixBytes = 64;

/** Parses a CRI log file. A line marked P is partial and has no newline. Malformed lines are skipped. */
export async function* logLines(source: ReadableStream<Uint8Array>): AsyncGenerator<LogLine> {
  const reader = source.getReader();
  let rest = new Uint8Array(0);
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return;
      const bytes = concat([rest, value]);
      let at = 0;
      for (let end = bytes.indexOf(newline, at); end >= 0; end = bytes.indexOf(newline, at)) {
        const line = parseLogLine(bytes.subarray(at, end + 1));
        at = end + 1;
        if (line) yield line;
      }
      rest = bytes.slice(at);
    }
  } finally {
    await reader.cancel().catch(() => {});
  }
}

/** `line` ends with its newline: "<time> stdout F text\n". */
function parseLogLine(line: Uint8Array): LogLine | undefined {
  const prefix = logLinePrefix.exec(new TextDecoder().decode(line.subarray(0, maxPrefixBytes)));
  if (!prefix?.groups) return undefined;
  const { timestamp = '', stream, tag } = prefix.groups;
  const end = tag === 'P' ? line.length - 1 : line.length;
  return { timestamp, stream: stream as LogLine['stream'], content: line.slice(prefix[0].length, end) };
}
