// The controller's flags that upstream's manifests and chart set. Others are ignored.

import { defaultConfigMapName } from './access.ts';

export interface WebhookFiles {
  certificate: string;
  key: string;
}

export interface ControllerFlags {
  /** Paths in the container. Absent if the installation has no admission webhook. */
  webhook?: WebhookFiles;
  watchesWithoutClass: boolean;
  /** The Service whose addresses the Ingresses get. */
  publishService: { namespace: string; name: string };
  /** "namespace/name" of the ConfigMap with the controller's settings. */
  configMap: string;
}

/** `namespace` is the pod's. */
export function readFlags(command: readonly string[], namespace: string): ControllerFlags {
  const flag = (name: string) => command.findLast((word) => word.startsWith(`--${name}=`))?.replace(/^[^=]*=/, '');
  const certificate = flag('validating-webhook-certificate');
  const key = flag('validating-webhook-key');
  const [serviceNamespace = namespace, name = 'ingress-nginx-controller'] = flag('publish-service')?.split('/') ?? [];
  return {
    ...(certificate && key && { webhook: { certificate, key } }),
    watchesWithoutClass:
      command.includes('--watch-ingress-without-class') || flag('watch-ingress-without-class') === 'true',
    publishService: { namespace: serviceNamespace, name },
    configMap: flag('configmap') ?? `${namespace}/${defaultConfigMapName}`,
  };
}
