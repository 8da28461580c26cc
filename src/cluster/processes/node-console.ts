// A node's console at <node>:22: its files, programs and container runtime, for ssh (see node-client.ts).

import type { Env } from '../../base/env/env.ts';
import type { Closable, Handler } from '../../base/env/network.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { bufferedResponse } from '../../base/lib/http/buffered-http.ts';
import { channelStreamType, channels, decodeFrames, encodeFrame } from '../../base/lib/http/channel-stream.ts';
import { fileCalls } from '../../kubernetes/cri/node-files.ts';
import type { NodeOs } from '../../kubernetes/cri/node-os.ts';
import type { ExecOptions } from '../../kubernetes/cri/runtime.ts';
import { decodeValue, encodeValue, toWireError } from '../../kubernetes/cri/wire/calls.ts';
import { serveProcess } from '../../kubernetes/cri/wire/processes.ts';
import { adminUser, type ClusterPlan, consoleTokenHeader, tokenOf } from '../config/plan.ts';
import type { Machine } from './node.ts';

const dockerNodePaths = /^\/(os\/dial|proxy-synced|published-ports|health\/[\w-]+)$/;

const failure = (status: number, message: string) => Response.json({ message }, { status });

/** `routes` are additional handlers, by the first segment of the path. Errors become 400 with {message}. */
export function serveNodeConsole(
  env: Env,
  plan: ClusterPlan,
  { os, kind, dockerd }: Pick<Machine, 'os' | 'kind' | 'dockerd'>,
  isPaused: () => boolean,
  routes: Record<string, Handler>,
  prepareFiles: () => Promise<void>,
): Closable {
  return env.network.serve(`${env.name}:22`, async (request) => {
    const url = new URL(request.url);
    const [, route = '', call] = url.pathname.split('/');
    if (request.method === 'POST' && route === 'sync') {
      const isSynced = !isPaused() && (await os.run(['sync'])).exitCode === 0;
      return new Response(null, { status: isSynced ? 204 : 503 });
    }
    if (request.headers.get(consoleTokenHeader) !== tokenOf(plan, adminUser)) return failure(403, 'Permission denied');
    // The files and programs of a Docker node are those of the user's computer.
    if (kind === 'docker' && !dockerNodePaths.test(url.pathname)) return failure(403, 'a Docker node has no console');
    if (/^(shell|exec|files)$/.test(route)) await prepareFiles();
    if (route === 'shell' && request.body) return serveShell(os, request, request.body);
    try {
      if (Object.hasOwn(routes, route)) return await routes[route]!(request);
      if (route === 'docker' && dockerd) return await dockerd(request);
      if (route === 'exec' && request.body) {
        const process = await os.shell(decodeValue(url.searchParams.get('with') ?? '') as ExecOptions);
        return new Response(serveProcess(process, request.body));
      }
      const method = route === 'files' && fileCalls.find((name) => name === call);
      if (!method || !os.files) return failure(404, `unknown route ${url.pathname}`);
      const result = await Reflect.apply(os.files[method], os.files, decodeValue(await request.text()) as unknown[]);
      return bufferedResponse(encodeValue(result), { headers: {} });
    } catch (error) {
      return Response.json(toWireError(error), { status: 400 });
    }
  });
}

/** The guest's own login shell, as a channel stream with a TTY. */
async function serveShell(os: NodeOs, request: Request, input: ReadableStream<Uint8Array>): Promise<Response> {
  const url = new URL(request.url);
  let shell: Awaited<ReturnType<NodeOs['shell']>>;
  try {
    shell = await os.shell({ command: ['/bin/sh', '-l'], tty: true, stdin: true });
  } catch (error) {
    return new Response(messageOf(error), { status: 501 });
  }
  shell.resize(Number(url.searchParams.get('columns') ?? 80), Number(url.searchParams.get('rows') ?? 24));
  const stdin = shell.stdin.getWriter();
  const receive = async (body: ReadableStream<Uint8Array>) => {
    try {
      for await (const { channel, payload } of decodeFrames(body)) {
        if (channel === channels.stdin) await stdin.write(payload);
        else if (channel === channels.resize) {
          const { Width, Height } = JSON.parse(new TextDecoder().decode(payload)) as {
            Width: number;
            Height: number;
          };
          shell.resize(Width, Height);
        }
      }
    } catch {
      // The page disconnected.
    }
    shell.kill();
  };
  void receive(input);
  request.signal.addEventListener('abort', () => shell.kill(), { once: true });

  const reader = shell.stdout.getReader();
  const body = new ReadableStream<Uint8Array>({
    async pull(controller) {
      const { done, value } = await reader.read();
      if (!done) {
        controller.enqueue(encodeFrame(channels.stdout, value));
        return;
      }
      controller.enqueue(encodeFrame(channels.error, JSON.stringify(exitStatus(await shell.exited))));
      controller.close();
    },
    cancel: () => shell.kill(),
  });
  return new Response(body, { headers: { 'content-type': channelStreamType } });
}

function exitStatus(code: number) {
  if (code === 0) return { metadata: {}, status: 'Success' };
  return {
    metadata: {},
    status: 'Failure',
    reason: 'NonZeroExitCode',
    message: `command terminated with non-zero exit code: exit status ${code}`,
    details: { causes: [{ reason: 'ExitCode', message: String(code) }] },
  };
}
