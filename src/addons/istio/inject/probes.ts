// Points network probes and lifecycle hooks at the proxy's status port, which runs them from inside the pod. Otherwise
// they would be captured: HTTP probes would fail under strict mutual TLS, and TCP probes would always succeed.

import type { Container, Probe } from '../../../kubernetes/api/generated/types.ts';
import { proxyPorts } from '../api/index.ts';

/** The action with a numeric port. Undefined if it does not connect to a port of this container. */
function resolve({ httpGet, tcpSocket, grpc }: Probe, { ports }: Container): Probe | undefined {
  if (grpc) return { tcpSocket: { port: grpc.port } };
  const action = httpGet ?? tcpSocket;
  if (!action || action.host) return undefined;
  const port = Number(action.port) || ports?.find(({ name }) => name === action.port)?.containerPort;
  if (!port || port < 1 || port > 65535) return undefined;
  return httpGet ? { httpGet: { ...httpGet, port } } : { tcpSocket: { port } };
}

/** Changes the containers. Returns the original actions by their new path. */
export function rewriteProbes(
  containers: readonly Container[],
  warn: (message: string) => void,
): Record<string, Probe> {
  const originals: Record<string, Probe> = {};
  for (const container of containers) {
    const { name, lifecycle } = container;
    const handlers: Record<string, Probe | undefined> = {
      [`/app-health/${name}/readyz`]: container.readinessProbe,
      [`/app-health/${name}/livez`]: container.livenessProbe,
      [`/app-health/${name}/startupz`]: container.startupProbe,
      [`/app-lifecycle/${name}/poststartz`]: lifecycle?.postStart,
      [`/app-lifecycle/${name}/prestopz`]: lifecycle?.preStop,
    };
    for (const [path, handler] of Object.entries(handlers)) {
      const action = handler && resolve(handler, container);
      if (!handler || !action) continue;
      if (handler.grpc)
        warn(`container ${name}: in this cluster's mesh, a gRPC probe checks only that its port is open`);
      const { timeoutSeconds } = handler;
      originals[path] = { ...action, ...(timeoutSeconds && { timeoutSeconds }) };
      handler.httpGet = { ...handler.httpGet, path, port: proxyPorts.status, scheme: 'HTTP' };
      delete handler.tcpSocket;
      delete handler.grpc;
    }
  }
  return originals;
}
