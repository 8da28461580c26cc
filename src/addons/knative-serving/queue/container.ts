// The queue-proxy sidecar of a Revision's pods. Upstream: pkg/reconciler/revision/resources/queue.go.

import type { Container, Lifecycle, Probe } from '../../../kubernetes/api/generated/types.ts';
import { drainPath, probeHeader, queueAdminPort, queueMetricsPort, servingPort } from './protocol.ts';

const defaultTimeoutSeconds = 300;

interface QueueProxyOptions {
  image: string;
  namespace: string;
  revision: string;
  configuration?: string;
  service?: string;
  userPort: number;
  containerConcurrency?: number;
  timeoutSeconds?: number;
  responseStartTimeoutSeconds?: number;
  idleTimeoutSeconds?: number;
  /** The user container's probe. queue-proxy runs HTTP and TCP probes, and checks the port for any other kind. */
  readinessProbe?: Probe;
}

/** Delays SIGTERM for a user container until queue-proxy has drained. */
export const userContainerLifecycle: Lifecycle = { preStop: { httpGet: { path: drainPath, port: queueAdminPort } } };

export function queueProxyContainer(options: QueueProxyOptions): Container {
  const { httpGet, tcpSocket, exec: _exec, grpc: _grpc, ...timing } = options.readinessProbe ?? {};
  const action = httpGet ? { httpGet } : { tcpSocket: tcpSocket ?? { port: options.userPort } };
  const env = {
    SERVING_NAMESPACE: options.namespace,
    SERVING_SERVICE: options.service,
    SERVING_CONFIGURATION: options.configuration,
    SERVING_REVISION: options.revision,
    USER_PORT: options.userPort,
    CONTAINER_CONCURRENCY: options.containerConcurrency ?? 0,
    REVISION_TIMEOUT_SECONDS: options.timeoutSeconds ?? defaultTimeoutSeconds,
    REVISION_RESPONSE_START_TIMEOUT_SECONDS: options.responseStartTimeoutSeconds ?? 0,
    REVISION_IDLE_TIMEOUT_SECONDS: options.idleTimeoutSeconds ?? 0,
    // The kubelet expands $(NAME) in values.
    SERVING_READINESS_PROBE: JSON.stringify({ ...action, ...timing }).replaceAll('$', '\\u0024'),
  };
  return {
    name: 'queue-proxy',
    image: options.image,
    env: Object.entries(env).flatMap(([name, value]) =>
      value === undefined || value === '' ? [] : [{ name, value: String(value) }],
    ),
    ports: [
      { name: 'http-queueadm', containerPort: queueAdminPort },
      { name: 'http-autometric', containerPort: queueMetricsPort },
      { name: 'queue-port', containerPort: servingPort },
    ],
    readinessProbe: {
      // A busy emulated node often misses the default of 1 s, which would take pods out of service under load.
      timeoutSeconds: 10,
      ...Object.fromEntries(Object.entries(timing).filter(([, value]) => value)),
      httpGet: { path: '/', port: servingPort, httpHeaders: [{ name: probeHeader, value: 'queue' }] },
    },
    resources: { requests: { cpu: '25m' } },
    securityContext: {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      runAsNonRoot: true,
      runAsUser: 65532,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    },
  };
}
