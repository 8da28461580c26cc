// The wire protocol's server: dispatches a kubelet's calls to a ContainerRuntime and NodeOs.

import type { Handler } from '../../../base/env/network.ts';
import { streamOf } from '../../../base/lib/encoding/bytes.ts';
import { bufferedResponse } from '../../../base/lib/http/buffered-http.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import type { PodInspector } from '../inspection.ts';
import type { NodeOs } from '../node-os.ts';
import type { ContainerRuntime, ExecOptions, LogOptions, Process, PullOptions } from '../runtime.ts';
import { decodeValue, encodeValue, osCalls, runtimeCalls, toWireError } from './calls.ts';
import { serveProcess } from './processes.ts';

type Call = (...args: unknown[]) => Promise<unknown>;

export function serveNode(runtime: ContainerRuntime & Partial<PodInspector>, os: NodeOs): Handler {
  const calls = new Map<string, Call>([
    ...runtimeCalls.map((name): [string, Call] => [
      `/runtime/${name}`,
      async (...args) => (runtime[name] as Call | undefined)?.apply(runtime, args),
    ]),
    ...osCalls.map((name): [string, Call] => [`/os/${name}`, (os[name] as Call).bind(os)]),
  ]);
  if (runtime.inspectPod) calls.set('/runtime/inspectPod', (runtime.inspectPod as Call).bind(runtime));
  const lists = new Map<string, (args: unknown[], signal: AbortSignal) => AsyncIterable<unknown>>([
    ['/runtime/events', (_, signal) => runtime.events(signal)],
    ['/runtime/logs', ([id, options], signal) => runtime.logs(id as string, { ...(options as LogOptions), signal })],
    ['/runtime/pullImage', ([image, options]) => pull(runtime, image as string, options as PullOptions)],
  ]);
  const processes = new Map<string, (args: unknown[]) => Promise<Process>>([
    ['/runtime/exec', ([id, options]) => runtime.exec(id as string, options as ExecOptions)],
    ['/runtime/attach', ([id, options]) => runtime.attach(id as string, options as ExecOptions)],
  ]);
  const connections = new Map<string, (args: unknown[]) => Promise<Duplex>>([
    ['/runtime/portForward', ([id, port]) => runtime.portForward(id as string, port as number)],
    ['/os/dial', ([host, port]) => os.dial(host as string, port as number)],
  ]);

  return async (request) => {
    const { pathname, searchParams } = new URL(request.url);
    const input = request.body ?? streamOf(new Uint8Array());
    const queryArgs = () => decodeValue(searchParams.get('with') ?? '[]') as unknown[];
    try {
      const call = calls.get(pathname);
      if (call) {
        const result = await call(...(decodeValue(await request.text()) as unknown[]));
        return bufferedResponse(encodeValue(result), { headers: {} });
      }
      const list = lists.get(pathname);
      if (list) return streamItems(list, decodeValue(await request.text()) as unknown[]);
      const process = await processes.get(pathname)?.(queryArgs());
      if (process) return new Response(serveProcess(process, input));
      const connection = await connections.get(pathname)?.(queryArgs());
      if (!connection) return Response.json({ message: `unknown method ${pathname}` }, { status: 404 });
      input.pipeTo(connection.writable).catch(() => {}); // either side may reset the connection
      return new Response(connection.readable);
    } catch (error) {
      return Response.json(toWireError(error), { status: 400 });
    }
  };
}

/** Streams one JSON line per item: {value}, or a final {error}. */
function streamItems(
  list: (args: unknown[], signal: AbortSignal) => AsyncIterable<unknown>,
  args: unknown[],
): Response {
  const cancelled = new AbortController();
  const items = list(args, cancelled.signal)[Symbol.asyncIterator]();
  const line = (content: object) => new TextEncoder().encode(`${encodeValue(content)}\n`);
  return new Response(
    new ReadableStream<Uint8Array>({
      async pull(controller) {
        try {
          const { done, value } = await items.next();
          if (done) controller.close();
          else controller.enqueue(line({ value }));
        } catch (error) {
          if (cancelled.signal.aborted) return;
          controller.enqueue(line({ error: toWireError(error) }));
          controller.close();
        }
      },
      cancel: () => cancelled.abort(),
    }),
  );
}

/** Yields progress messages, then [id]. */
async function* pull(
  runtime: ContainerRuntime,
  image: string,
  options: PullOptions,
): AsyncGenerator<string | [string]> {
  const messages: string[] = [];
  let wake = () => {};
  const progress = (message: string) => {
    messages.push(message);
    wake();
  };
  let id: string | undefined;
  const pulled = runtime.pullImage(image, { ...options, progress }).then((done) => {
    id = done;
  });
  while (id === undefined) {
    await Promise.race([pulled, new Promise<void>((resolve) => (wake = resolve))]);
    yield* messages.splice(0);
  }
  yield [id];
}
