// The hosts of Routes and DomainMappings.

import type { Route } from '../../../addons/knative-serving/api/types.ts';
import type { Service } from '../../../api/generated/types.ts';
import { type List, type PublishedHost, sourceOf } from '../../commands/curl/published-hosts.ts';

export async function listHosts(list: List, _: unknown, kourier?: Service): Promise<PublishedHost[]> {
  const address = kourier?.spec?.clusterIP;
  if (!address) return [];
  const hostsOf = async (kind: 'Route' | 'DomainMapping', resource: string) =>
    (await list<Route>(`/apis/serving.knative.dev/${resource}`)).flatMap((object) => {
      const { url = kind === 'DomainMapping' ? `http://${object.metadata.name}` : '', traffic = [] } =
        object.status ?? {};
      return [url, ...traffic.flatMap((target) => target.url ?? [])].flatMap((each) => {
        const [, scheme, hostname] = /^(https?):\/\/([^/:]+)/.exec(each) ?? [];
        if (!scheme || !hostname || hostname.endsWith('.cluster.local')) return [];
        return {
          hostname,
          source: sourceOf(kind, object, 'Knative'),
          listener: { address, scheme, port: scheme === 'https' ? 443 : 80 },
        };
      });
    });
  return (
    await Promise.all([hostsOf('Route', 'v1/routes'), hostsOf('DomainMapping', 'v1beta1/domainmappings')])
  ).flat();
}
