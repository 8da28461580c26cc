// The kubelet API on port 10250: upstream's logs, exec, attach, port-forward, pods, stats, metrics and health
// endpoints, plus /dial, which opens a TCP connection from the node for the API server's proxy. Upstream:
// pkg/kubelet/server.
// Invariants: errors are plain text with upstream's status codes; requests are not authenticated here, because all
// clients but the API server and the sandbox come through auth.ts.

import { loadModule } from '../../../base/env/load-module.ts';
import type { Handler } from '../../../base/env/network.ts';
import { concat } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { maxPort } from '../../../base/lib/integer-limits.ts';
import { RuntimeError } from '../../cri/runtime.ts';
import { findSpecContainer } from '../pods/pod.ts';
import { findContainer, readySandbox } from '../pods/runtime-pod.ts';
import { StatsProvider } from '../stats/provider.ts';
import { DialLog } from './dial-log.ts';
import { containerLogs } from './logs.ts';
import { metricsResponse } from './metrics.ts';
import { findPod, HttpError, type ServerParts } from './parts.ts';
import { statsSummary } from './stats.ts';
import { streamDuplex, streamProcess } from './streaming.ts';

const defaultMaxPods = 110;
/** Upstream's limit for writing a response. */
const runTimeoutSeconds = 4 * 3600;

export function kubeletHandler(parts: ServerParts): Handler {
  const dials = new DialLog(parts.clock);
  const stats = new StatsProvider(parts);
  return async (request) => {
    try {
      return await route(parts, dials, stats, request);
    } catch (error) {
      return errorResponse(error);
    }
  };
}

/** Serves the port while the kubelet is down. /dial represents the node's network, so it keeps working. */
export function stoppedKubeletHandler(parts: Pick<ServerParts, 'os'>, nodeIp: string): Handler {
  return async (request) => {
    const { pathname, searchParams } = new URL(request.url);
    if (pathname === '/dial') return dial(parts, searchParams, request).catch(errorResponse);
    return errorResponse(
      `Get "https://${nodeIp}:10250${pathname}": dial tcp ${nodeIp}:10250: connect: connection refused`,
    );
  };
}

function errorResponse(error: unknown): Response {
  return new Response(messageOf(error), {
    status: codeOf(error),
    headers: { 'Content-Type': 'text/plain; charset=utf-8' },
  });
}

function codeOf(error: unknown): number {
  if (error instanceof HttpError) return error.code;
  if (error instanceof RuntimeError && error.reason === 'NotFound') return 404;
  return 500;
}

async function route(parts: ServerParts, dials: DialLog, stats: StatsProvider, request: Request): Promise<Response> {
  const url = new URL(request.url);
  const [first = '', ...rest] = url.pathname
    .split('/')
    .filter((part) => part !== '')
    .map(decodeURIComponent);
  switch (first) {
    case 'healthz': {
      const problem = parts.healthy();
      return problem ? new Response(problem, { status: 500 }) : new Response('ok');
    }
    case 'pods':
      return json({ kind: 'PodList', apiVersion: 'v1', metadata: {}, items: parts.pods() });
    case 'configz':
      return json({ kubeletconfig: { maxPods: defaultMaxPods, ...(parts.configz ?? (await defaultConfigz())) } });
    case 'stats':
      return json(statsSummary(parts, await stats.read()));
    case 'metrics':
      return metricsResponse(parts, stats, rest.join('/'));
    case 'containerLogs':
      return containerLogs(parts, rest, url.searchParams, request.signal);
    case 'exec':
    case 'attach':
      return execOrAttach(parts, first, rest, url.searchParams, request);
    case 'portForward':
      return portForward(parts, dials, rest, url.searchParams, request);
    case 'dial':
      return dial(parts, url.searchParams, request, dials);
    case 'run':
      // Permission to read must not be enough to run a command.
      if (request.method !== 'POST') throw new HttpError(405, '405: Method Not Allowed');
      return run(parts, rest, url.searchParams);
    case 'inspect':
      return inspect(parts, dials, rest);
    default:
      throw new HttpError(404, '404 page not found');
  }
}

async function defaultConfigz(): Promise<object> {
  return (await loadModule(() => import('../service/configuration.ts'))).decodeDefaults();
}

function json(body: unknown): Response {
  return new Response(JSON.stringify(body), { headers: { 'Content-Type': 'application/json' } });
}

/**
 * /inspect/{connections,images} and /inspect/NAMESPACE/POD[/connections|/storage|/files|/access/CONTAINER/PATH], for
 * diagnoses. Not upstream.
 */
async function inspect(
  parts: ServerParts,
  dials: DialLog,
  [namespace = '', podName = '', topic, container = '', ...path]: string[],
): Promise<Response> {
  const { runtime } = parts;
  if (namespace === 'connections' && !podName && runtime.nodeConnectionAttempts)
    return json(await runtime.nodeConnectionAttempts());
  if (namespace === 'images' && !podName && runtime.localImages) return json(await runtime.localImages());
  const [sandbox] = findPod(parts, namespace, podName).runtimePod?.sandboxes ?? [];
  const unsupported = new HttpError(501, 'the container runtime of this node cannot inspect pods');
  if (!runtime.inspectPod) throw unsupported;
  if (!sandbox) throw new HttpError(404, `failed to find sandbox of pod "${podName}"`);
  if (!topic) return json({ ...(await runtime.inspectPod(sandbox.id)), dials: dials.to(sandbox) });
  if (topic === 'files' && runtime.inspectFiles) return json(await runtime.inspectFiles(sandbox.id));
  if (topic === 'storage' && runtime.inspectStorage) return json(await runtime.inspectStorage(sandbox.id));
  if (topic === 'access' && runtime.inspectAccess)
    return json((await runtime.inspectAccess(sandbox.id, container, path.join('/'))) ?? null);
  if (topic === 'connections' && runtime.connectionAttempts) return json(await runtime.connectionAttempts(sandbox.id));
  throw unsupported;
}

function runningContainer(parts: ServerParts, path: string[]) {
  const [namespace = '', podName = '', ...rest] = path;
  const containerName = rest.at(-1) ?? '';
  const { pod, runtimePod } = findPod(parts, namespace, podName);
  const status = findContainer(runtimePod, containerName);
  if (!findSpecContainer(pod, containerName) || !status)
    throw new HttpError(404, `container not found ("${containerName}")`);
  if (status.state !== 'running') throw new HttpError(400, `container not running (${containerName})`);
  return { container: findSpecContainer(pod, containerName)?.container, status };
}

async function execOrAttach(
  parts: ServerParts,
  verb: 'exec' | 'attach',
  path: string[],
  query: URLSearchParams,
  request: Request,
): Promise<Response> {
  const { container, status } = runningContainer(parts, path);
  const flag = (name: string, short: string) => ['1', 'true'].includes(query.get(name) ?? query.get(short) ?? '');
  const stdin = flag('stdin', 'input');
  const tty = verb === 'exec' ? flag('tty', 'tty') : (container?.tty ?? false);
  const command = query.getAll('command');
  if (verb === 'exec' && command.length === 0)
    throw new HttpError(400, 'you must specify at least 1 command for the container');
  const process =
    verb === 'exec'
      ? await parts.runtime.exec(status.id, { command, tty, stdin })
      : await parts.runtime.attach(status.id, { stdin: stdin && (container?.stdin ?? false), tty });
  return streamProcess(process, request, { stdin, tty, command });
}

async function portForward(
  parts: ServerParts,
  dials: DialLog,
  path: string[],
  query: URLSearchParams,
  request: Request,
): Promise<Response> {
  const [namespace = '', podName = ''] = path;
  const { runtimePod } = findPod(parts, namespace, podName);
  const sandbox = readySandbox(runtimePod);
  if (!sandbox) throw new HttpError(404, `failed to find sandbox of pod "${podName}"`);
  const port = portOf(query);
  return streamDuplex(() => dials.record(sandbox.ip, port, parts.runtime.portForward(sandbox.id, port)), request);
}

async function dial(
  parts: Pick<ServerParts, 'os'>,
  query: URLSearchParams,
  request: Request,
  dials?: DialLog,
): Promise<Response> {
  const host = query.get('host') ?? '';
  if (host === '') throw new HttpError(400, 'missing host');
  const port = portOf(query);
  const connect = () => parts.os.dial(host, port);
  return streamDuplex(() => dials?.record(host, port, connect()) ?? connect(), request, { reportReset: true });
}

function portOf(query: URLSearchParams): number {
  const port = Number(query.get('port'));
  if (!Number.isInteger(port) || port < 1 || port > maxPort)
    throw new HttpError(400, `invalid port: ${query.get('port')}`);
  return port;
}

/** /run/ns/pod/container?cmd=: a command's output, without streams. */
async function run(parts: ServerParts, path: string[], query: URLSearchParams): Promise<Response> {
  const { status } = runningContainer(parts, path);
  const command = (query.get('cmd') ?? '').split(' ').filter((word) => word !== '');
  const result = await parts.runtime.execSync(status.id, command, runTimeoutSeconds);
  const output = concat([result.stdout, result.stderr]);
  if (result.exitCode !== 0)
    throw new HttpError(
      500,
      `command terminated with exit code ${result.exitCode}: ${new TextDecoder().decode(output)}`,
    );
  return new Response(output);
}
