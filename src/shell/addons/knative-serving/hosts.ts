// The hosts of Routes and DomainMappings.

import type { Route } from '../../../addons/knative-serving/api/types.ts';
import type { Service } from '../../../kubernetes/api/generated/types.ts';
import { type List, type PublishedHost, sourceOf } from '../../commands/curl/published-hosts.ts';

type Kind = 'Route' | 'DomainMapping';

const origin = /^(?<scheme>https?):\/\/(?<hostname>[^/:]+)/;

function urlsOf(kind: Kind, { metadata, status }: Route): string[] {
  const defaultUrl = kind === 'DomainMapping' ? `http://${metadata.name}` : undefined;
  const tagUrls = status?.traffic?.map(({ url }) => url) ?? [];
  return [status?.url ?? defaultUrl, ...tagUrls].filter((url) => url !== undefined);
}

export async function listHosts(list: List, _: unknown, kourier?: Service): Promise<PublishedHost[]> {
  const address = kourier?.spec?.clusterIP;
  if (!address) return [];

  const hostsOf = async (kind: Kind, resource: string) => {
    const hosts: PublishedHost[] = [];
    for (const object of await list<Route>(`/apis/serving.knative.dev/${resource}`)) {
      for (const url of urlsOf(kind, object)) {
        const { scheme, hostname } = origin.exec(url)?.groups ?? {};
        if (!scheme || !hostname || hostname.endsWith('.cluster.local')) continue;
        const listener = { address, scheme, port: scheme === 'https' ? 443 : 80 };
        hosts.push({ hostname, source: sourceOf(kind, object, 'Knative'), listener });
      }
    }
    return hosts;
  };
  const byKind = await Promise.all([hostsOf('Route', 'v1/routes'), hostsOf('DomainMapping', 'v1beta1/domainmappings')]);
  return byKind.flat();
}
