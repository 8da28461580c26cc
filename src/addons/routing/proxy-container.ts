// The container that runs the proxy program, for manifests and controllers.

import type { Container } from '../../kubernetes/api/generated/types.ts';

/** On the controller's pod and Service. */
export const configPort = 18000;
export const adminPort = 19000;
export const readinessPort = 19003;

interface ProxyContainerOptions {
  name: string;
  image: string;
  /** The DNS name of the controller's Service. */
  configServer: string;
  configName: string;
}

export function proxyContainer({ name, image, configServer, configName }: ProxyContainerOptions): Container {
  const httpGet = { path: '/ready', port: readinessPort };
  return {
    name,
    image,
    env: [
      { name: 'CONFIG_SERVER', value: configServer },
      { name: 'CONFIG_NAME', value: configName },
    ],
    ports: [
      { name: 'admin', containerPort: adminPort },
      { name: 'readiness', containerPort: readinessPort },
    ],
    // Probes are frequent only until the first configuration arrives.
    startupProbe: { httpGet, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 600 },
    // An overloaded node must not take the only proxy out of its Service.
    readinessProbe: { httpGet, periodSeconds: 10, timeoutSeconds: 30 },
  };
}
