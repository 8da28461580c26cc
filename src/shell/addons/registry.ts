// What add-ons contribute to the terminal. Commands and host names are loaded on demand.

import type { Service } from '../../kubernetes/api/generated/types.ts';
import type { List, PublishedHost } from '../commands/curl/published-hosts.ts';
import { tool } from '../tool.ts';

interface ShellAddon {
  tools?: readonly ReturnType<typeof tool>[];
  /** A pattern for "PATH SLOT", and the resource whose names complete it. */
  completions?: readonly [position: RegExp, resource: string][];
  /** Why related commands are missing. */
  unsupported?: Readonly<Record<string, string>>;
  /** The host names that it publishes to the terminal and the preview. */
  hosts?: {
    /** Without such a Service, it serves no host. */
    isProxy(service: Service): boolean;
    /** Lists the hosts even then, so that curl can name the object that has no address. */
    listsUnserved?: boolean;
    /** The proxy also receives unpublished names such as x.127.0.0.1.sslip.io. */
    isDefault?: boolean;
    /** Services that work only behind the proxy, which the preview omits. */
    isInternal?(service: Service): boolean;
    load(): Promise<{ listHosts(list: List, services: readonly Service[], proxy?: Service): Promise<PublishedHost[]> }>;
  };
}

const knativeServing: ShellAddon = {
  tools: [tool(['kn'], () => import('./knative-serving/kn.ts'), 'the Knative command line; start with kn quickstart')],
  completions: [
    [/^kn (service (?!create)\w+ NAME|route \w+ NAME|.* --(service|ref))$/, 'ksvc'],
    [/^kn revision \w+ NAME$/, 'revisions'],
    [/^kn domain (?!create)\w+ NAME$/, 'domainmappings'],
  ],
  unsupported: {
    func: 'Knative Functions need buildpacks. Use docker build, then: kn service create NAME --image IMAGE',
  },
  hosts: {
    isProxy: ({ metadata }) => metadata.namespace === 'kourier-system' && metadata.name === 'kourier',
    isDefault: true,
    isInternal: ({ metadata }) =>
      Object.keys(metadata.labels ?? {}).some((key) => key.startsWith('serving.knative.dev/')),
    load: () => import('./knative-serving/hosts.ts'),
  },
};

const gatewayApi: ShellAddon = {
  hosts: {
    isProxy: ({ metadata }) => 'gateway.networking.k8s.io/gateway-name' in (metadata.labels ?? {}),
    listsUnserved: true,
    load: () => import('./gateway-api/hosts.ts'),
  },
};

const istio: ShellAddon = {
  tools: [tool(['istioctl'], () => import('./istio/istioctl.ts'), 'manages Istio; start with istioctl install')],
  completions: [
    [/^istioctl .* service NAME/, 'services'],
    [/^istioctl .* (pod |TYPE\/)NAME/, 'pods'],
  ],
  hosts: { isProxy: ({ metadata }) => metadata.name === 'istiod', load: () => import('./istio/hosts.ts') },
};

export const shellAddons = [knativeServing, gatewayApi, istio];
export const hostPublishers = shellAddons.flatMap(({ hosts }) => hosts ?? []);

/** The `app.kubernetes.io/name` of the pods that serve Ingresses. */
export const ingressController = 'ingress-nginx';
