// The ServiceAccount, Deployment and LoadBalancer Service of a Gateway's proxy, in the Gateway's namespace.

import type { Deployment, ObjectMeta, Service, ServiceAccount } from '../../../kubernetes/api/generated/types.ts';
import { hashOf } from '../../../kubernetes/client/equality.ts';
import { type Draft, keyOf } from '../../../kubernetes/client/index.ts';
import { proxyContainer } from '../../routing/proxy-container.ts';
import { hostedNodeSelector } from '../../shared/manifests.ts';
import { type Gateway, group, type Listener } from '../api.ts';
import { componentName, proxyImage, systemNamespace, version } from '../names.ts';

export const managedByLabel = 'app.kubernetes.io/managed-by';

const maxLabelLength = 63;
/** Leaves room for a hyphen and the hash. */
const shortenedPrefixLength = 54;
const validServiceName = /^[a-z][-a-z0-9]{0,62}$/;

const shortened = (name: string) => `${name.replaceAll('.', '-').slice(0, shortenedPrefixLength)}-${hashOf(name)}`;
const labelValue = (name: string) => (name.length > maxLabelLength ? shortened(name) : name);

/** GATEWAY-CLASS, as the specification recommends, unless that is not a valid name for a Service. */
export function proxyName({ metadata, spec }: Gateway): string {
  const name = `${metadata.name}-${spec.gatewayClassName}`;
  return validServiceName.test(name) ? name : shortened(`gateway-${name}`);
}

export const requestedAddresses = ({ spec }: Gateway): string[] =>
  (spec.addresses ?? []).flatMap(({ type, value }) => (type === 'IPAddress' && value ? [value] : []));

export const proxySelector = ({ metadata, spec }: Gateway): Record<string, string> => ({
  [`${group}/gateway-name`]: labelValue(metadata.name),
  [`${group}/gateway-class-name`]: labelValue(spec.gatewayClassName),
});

export interface ProxyObjects {
  serviceAccount: Draft<ServiceAccount>;
  deployment: Draft<Deployment>;
  service: Draft<Service>;
  /** The Gateway determines the Service's type, so edits of it are reverted. */
  fixedServiceType?: boolean;
}

/** The pod template does not depend on the listeners, so changing them restarts no pod. */
export function proxyObjects(gateway: Gateway, listeners: readonly Listener[]): ProxyObjects {
  const { infrastructure } = gateway.spec;
  const name = proxyName(gateway);
  const selector = proxySelector(gateway);
  const shared = {
    labels: { ...infrastructure?.labels, ...selector, [managedByLabel]: componentName },
    annotations: infrastructure?.annotations,
  };
  const metadata = { name, namespace: gateway.metadata.namespace, ...shared };
  // No ports are declared: listing the listeners would restart the proxy on each change, and a partial list misleads.
  const { ports: _, ...container } = proxyContainer({
    name: 'proxy',
    image: `${proxyImage}:v${version}`,
    configServer: `${componentName}.${systemNamespace}.svc`,
    configName: keyOf(gateway),
  });
  // Satisfies the restricted Pod Security Standard, which the Gateway's namespace may enforce.
  const securityContext = {
    runAsNonRoot: true,
    runAsUser: 65532,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  };
  return {
    serviceAccount: { metadata },
    deployment: {
      metadata,
      spec: {
        selector: { matchLabels: selector },
        template: {
          metadata: shared as Partial<ObjectMeta> as ObjectMeta,
          spec: {
            serviceAccountName: name,
            nodeSelector: hostedNodeSelector,
            containers: [{ ...container, securityContext }],
          },
        },
      },
    },
    service: {
      metadata,
      spec: {
        type: 'LoadBalancer',
        selector,
        loadBalancerIP: requestedAddresses(gateway)[0],
        ports: listeners.map(({ port }) => ({ name: `port-${port}`, port, targetPort: port })),
      },
    },
  };
}
