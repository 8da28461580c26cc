// Runs a hosted program for `kubectl exec`, with the network, files and environment of a running container.

import { onAbort } from '../../base/lib/async/on-abort.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { signalExitBase } from '../../base/lib/exit-codes.ts';
import type { ContainerHost, HostedContainers } from './hosted-container.ts';
import type { ExecOptions, Process } from './runtime.ts';

const interruptKey = 3;
const lineFeed = 10;
const carriageReturn = 13;
const etcdTool = /\betcd[cu]tl\b/;
const bufferSize = 256 * 1024;
const SIGINT = 2;
const SIGKILL = 9;

/** "fortio" for `/usr/bin/fortio load`. */
export const executableName = ([path = '']: readonly string[]): string => path.slice(path.lastIndexOf('/') + 1);

/**
 * The name of the hosted program for an exec. The etcd program also provides etcdctl and etcdutl, which guides often
 * wrap in `sh -c` or `env`.
 */
export function execProgramName(command: readonly string[]): string {
  const name = executableName(command);
  const isWrapper = ['sh', 'bash', 'env'].includes(name);
  const invoked = isWrapper ? command.join(' ') : name;
  return etcdTool.test(invoked) ? 'etcd' : name;
}

export function execHosted(program: HostedContainers[string], container: ContainerHost, options: ExecOptions): Process {
  const ended = new AbortController();
  const { signal } = ended;
  // The abort reason is the exit code.
  const exit = (code: number) => ended.abort(code);
  const pipes = { stdout: pipe(signal), stderr: pipe(signal) };
  const stdin = options.stdin && !options.tty ? pipe(signal) : undefined;
  const drains: (() => Promise<void>)[] = [];
  const print: ContainerHost['print'] = (stream, content) =>
    options.tty ? pipes.stdout.write(withCarriageReturns(toBytes(content))) : pipes[stream].write(toBytes(content));
  const host: ContainerHost = {
    ...container,
    command: options.command,
    signal,
    exit,
    print,
    ...(stdin && { stdin: stdin.readable }),
    kill: (number) => exit(signalExitBase + number),
    log: (line) => void print('stderr', `${line}\n`),
    onTerminate: (drain) => void drains.push(drain),
  };
  const unsubscribe = onAbort(container.signal, () => exit(signalExitBase + SIGKILL));
  onAbort(signal, unsubscribe);
  const run = async () => program(host);
  run().catch((error) => {
    host.log(messageOf(error));
    exit(1);
  });
  return {
    stdin: new WritableStream({
      write(bytes) {
        if (options.tty && bytes.includes(interruptKey)) {
          const draining = drains.splice(0).map((drain) => drain());
          void Promise.allSettled(draining).then(() => exit(signalExitBase + SIGINT));
        }
        return stdin?.write(bytes);
      },
      close: () => stdin?.close(),
    }),
    stdout: pipes.stdout.readable,
    stderr: pipes.stderr.readable,
    resize: () => {},
    kill: () => exit(signalExitBase + SIGKILL),
    exited: new Promise((resolve) => onAbort(signal, () => resolve(signal.reason))),
  };
}

function pipe(ended: AbortSignal) {
  const buffer = { highWaterMark: bufferSize, size: (bytes: Uint8Array) => bytes.length };
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>({}, undefined, buffer);
  const writer = writable.getWriter();
  const close = () => void writer.close().catch(() => {});
  onAbort(ended, close);
  async function write(bytes: Uint8Array) {
    if (bytes.length > 0 && !ended.aborted) await writer.write(bytes).catch(() => {}); // the reader has cancelled
  }
  return { readable, write, close };
}

const withCarriageReturns = (bytes: Uint8Array) =>
  Uint8Array.from([...bytes].flatMap((byte) => (byte === lineFeed ? [carriageReturn, lineFeed] : byte)));
