// The hosts that VirtualServices expose through Istio's gateways.

import { boundHosts, type GatewayServer } from '../../../addons/istio/api/gateways.ts';
import { resolveGateway } from '../../../addons/istio/api/hosts.ts';
import type { IstioGateway, VirtualService } from '../../../addons/istio/api/index.ts';
import { hasLabels, proxyTypeOf } from '../../../addons/istio/api/workloads.ts';
import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { type List, sourceOf } from '../../commands/curl/published-hosts.ts';

/** A server names either a port of the gateway's Service or its target port. */
function listenerOf(services: Service[], { port: { number, protocol = '' } }: GatewayServer) {
  for (const { spec, status } of services) {
    const address = status?.loadBalancer?.ingress?.[0]?.ip ?? spec.clusterIP;
    const found =
      spec.ports?.find(({ port }) => port === number) ?? spec.ports?.find(({ targetPort }) => targetPort === number);
    if (found && address && address !== 'None')
      return { address, port: found.port, scheme: /^(https|tls)$/i.test(protocol) ? 'https' : 'http' };
  }
  return undefined;
}

async function servicesOf(list: List, { spec }: IstioGateway, services: readonly Service[]): Promise<Service[]> {
  const selector = Object.entries(spec?.selector ?? {}).map((pair) => pair.join('='));
  const pods = await list<Pod>(`/api/v1/pods?labelSelector=${encodeURIComponent(selector.join())}`);
  const proxies = pods.filter((pod) => proxyTypeOf(pod) === 'router').map(({ metadata }) => metadata);
  return services.filter(
    ({ metadata, spec }) =>
      spec.selector &&
      proxies.some(({ namespace, labels }) => namespace === metadata.namespace && hasLabels(labels, spec.selector)),
  );
}

/** The host "*" is published as the gateway's IP address, so that it captures no other name. */
export async function listHosts(list: List, services: readonly Service[]) {
  const [gateways, virtualServices] = await Promise.all([
    list<IstioGateway>('/apis/networking.istio.io/v1/gateways'),
    list<VirtualService>('/apis/networking.istio.io/v1/virtualservices'),
  ]);
  async function hostsOf(gateway: IstioGateway) {
    const key = `${gateway.metadata.namespace}/${gateway.metadata.name}`;
    const bound = virtualServices.filter((each) =>
      each.spec?.gateways?.some((name) => resolveGateway(name, each) === key),
    );
    const exposing = bound.length > 0 ? await servicesOf(list, gateway, services) : [];
    const servers = (gateway.spec?.servers ?? []).filter(({ port }) => /^(http|tls)/i.test(port.protocol ?? ''));
    return servers.flatMap((server) => {
      const listener = listenerOf(exposing, server);
      return bound.flatMap((virtualService) => {
        const source = sourceOf('VirtualService', virtualService);
        return boundHosts(gateway, server, virtualService)
          .filter((host) => !host.endsWith('.cluster.local'))
          .flatMap((host) => (host === '*' ? (listener?.address ?? []) : host))
          .map((hostname) => ({ hostname, listener, source }));
      });
    });
  }
  return (await Promise.all(gateways.map(hostsOf))).flat();
}
