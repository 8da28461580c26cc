// Runs one probe. Timeouts use the machine's clock or `deadline`, not the cluster's clock.
// Upstream: pkg/kubelet/prober prober.go.

import type { Container, Probe } from '../../api/generated/types.ts';
import type { NodeOs } from '../../cri/node-os.ts';
import { type ContainerRuntime, RuntimeError } from '../../cri/runtime.ts';
import { expand } from '../containers/expansion.ts';
import { rpcMessage } from '../containers/images.ts';
import { resolvePort } from '../containers/ports.ts';

export type ProbeResult = { verdict: 'success' | 'failure'; message: string } | { verdict: 'error'; message: string };

const decoder = new TextDecoder();
const maxOutput = 10 * 1024;
const userAgent = 'kube-probe/1.36';

export interface ProbeTarget {
  runtime: ContainerRuntime;
  os: NodeOs;
  container: Container;
  containerId: string;
  podIp: string;
  /** Replaces the probe's timeout. */
  deadline?: AbortSignal | undefined;
}

/** Upstream's errors for an unknown port name or invalid number. */
const noSuchPort = (port: number | string): ProbeResult => ({
  verdict: 'error',
  message:
    typeof port === 'string'
      ? `strconv.Atoi: parsing ${JSON.stringify(port)}: invalid syntax`
      : `invalid port number: ${port}`,
});

/** An unknown port name is an error here too, because the kubelet never gets as far as the container. */
function simulatedResult(container: Container, probe: Probe, isServing: boolean): ProbeResult {
  const port = (probe.httpGet ?? probe.tcpSocket)?.port;
  if (port !== undefined && resolvePort(container, port) === undefined) return noSuchPort(port);
  if (isServing) return { verdict: 'success', message: '' };
  return { verdict: 'failure', message: 'the simulated container is starting up or shutting down' };
}

/** Never rejects. */
export async function runProbe(target: ProbeTarget, probe: Probe): Promise<ProbeResult> {
  try {
    return await attempt(target, probe);
  } catch (error) {
    return { verdict: 'error', message: rpcMessage(error) };
  }
}

async function attempt(target: ProbeTarget, probe: Probe): Promise<ProbeResult> {
  const { runtime, os, container, containerId, podIp, deadline } = target;
  const timeoutSeconds = probe.timeoutSeconds ?? 1;
  const isServing = runtime.simulatedProbe && (await runtime.simulatedProbe(containerId));
  if (isServing !== undefined) return simulatedResult(container, probe, isServing);
  if (probe.exec) {
    const envs = new Map((container.env ?? []).map((variable) => [variable.name, variable.value]));
    const command = (probe.exec.command ?? []).map((word) => expand(word, (name) => envs.get(name)));
    try {
      const result = await runtime.execSync(containerId, command, timeoutSeconds, deadline);
      const output = (decoder.decode(result.stdout) + decoder.decode(result.stderr)).slice(0, maxOutput);
      return { verdict: result.exitCode === 0 ? 'success' : 'failure', message: output };
    } catch (error) {
      if (error instanceof RuntimeError && error.reason === 'DeadlineExceeded')
        return {
          verdict: 'failure',
          message: `command timed out: "${command.join(' ')}" timed out after ${timeoutSeconds}s`,
        };
      throw error;
    }
  }
  if (probe.httpGet) {
    const { host, path = '/', port, scheme = 'HTTP', httpHeaders = [] } = probe.httpGet;
    const number = resolvePort(container, port);
    if (number === undefined) return noSuchPort(port);
    const headers = [...httpHeaders];
    if (!headers.some((header) => header.name.toLowerCase() === 'user-agent'))
      headers.push({ name: 'User-Agent', value: userAgent });
    if (!headers.some((header) => header.name.toLowerCase() === 'accept'))
      headers.push({ name: 'Accept', value: '*/*' });
    const outcome = await os.probeHttp({
      scheme: scheme.toUpperCase() === 'HTTPS' ? 'https' : 'http',
      host: host || podIp,
      port: number,
      path: path.startsWith('/') ? path : `/${path}`,
      headers,
      timeoutSeconds,
      deadline,
    });
    return { verdict: outcome.success ? 'success' : 'failure', message: outcome.message };
  }
  if (probe.tcpSocket) {
    const { host, port } = probe.tcpSocket;
    const number = resolvePort(container, port);
    if (number === undefined) return noSuchPort(port);
    const outcome = await os.probeTcp(host || podIp, number, timeoutSeconds, deadline);
    return { verdict: outcome.success ? 'success' : 'failure', message: outcome.message };
  }
  if (probe.grpc) {
    const { port, service = '' } = probe.grpc;
    const outcome = await os.probeGrpc({ host: podIp, port, service, timeoutSeconds, deadline });
    return { verdict: outcome.success ? 'success' : 'failure', message: outcome.message };
  }
  return { verdict: 'error', message: `missing probe handler for ${container.name}` };
}
