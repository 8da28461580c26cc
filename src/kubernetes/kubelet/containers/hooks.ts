// Runs postStart and preStop hooks. Upstream: pkg/kubelet/lifecycle handlers.go.
// Timeouts use the node's clock: the runtime limits exec hooks to the container's remaining grace period.

import { sleep } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import type { Container, LifecycleHandler } from '../../api/generated/types.ts';
import type { HttpProbe, NodeOs, ProbeOutcome } from '../../cri/node-os.ts';
import type { ContainerRuntime } from '../../cri/runtime.ts';
import { resolvePort } from './ports.ts';
import type { ContainerEvents } from './start-error.ts';

export interface HookContext {
  env: Env;
  runtime: ContainerRuntime;
  os: NodeOs;
  podIp: string;
}

const decoder = new TextDecoder();

/** Unlike a probe, an HTTP hook succeeds with any response status. */
const hasResponse = ({ success, status }: ProbeOutcome) => success || status !== undefined;

/** Runs a handler to completion. On failure, rejects with the message for the Event. */
export async function runHook(
  context: HookContext,
  container: Container,
  containerId: string,
  handler: LifecycleHandler,
  timeoutSeconds: number,
  events: ContainerEvents,
): Promise<void> {
  if (handler.exec) {
    const command = handler.exec.command ?? [];
    const result = await context.runtime.execSync(containerId, command, timeoutSeconds);
    if (result.exitCode === 0) return;
    const output = decoder.decode(result.stdout) + decoder.decode(result.stderr);
    throw new Error(`command '${command.join(' ')}' exited with ${result.exitCode}: ${output}`);
  }
  if (handler.httpGet) {
    const { host, path = '/', port, scheme = 'HTTP', httpHeaders = [] } = handler.httpGet;
    const number = resolvePort(container, port);
    if (number === undefined) throw new Error(`failed to find port "${port}"`);
    const request: HttpProbe = {
      scheme: scheme.toLowerCase() === 'https' ? 'https' : 'http',
      host: host || context.podIp,
      port: number,
      path: path.startsWith('/') ? path : `/${path}`,
      headers: httpHeaders,
      timeoutSeconds,
    };
    const outcome = await context.os.probeHttp(request);
    if (hasResponse(outcome)) return;
    // Unlike a probe, a hook falls back to plain HTTP, without its credentials.
    const headers = httpHeaders.filter(({ name }) => name.toLowerCase() !== 'authorization');
    if (!outcome.notTls || !hasResponse(await context.os.probeHttp({ ...request, scheme: 'http', headers })))
      throw new Error(outcome.message);
    events(
      'Warning',
      'LifecycleHTTPFallback',
      `request to HTTPS lifecycle hook ${request.host}:${number} got HTTP response, retry with HTTP succeeded`,
    );
    return;
  }
  if (handler.sleep) {
    await sleep(context.os.clock ?? context.env.clock, Math.min(handler.sleep.seconds, timeoutSeconds) * 1000);
    return;
  }
  throw new Error('invalid handler: must specify exec, httpGet or sleep');
}
