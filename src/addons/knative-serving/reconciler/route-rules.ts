// Computes the host names of a Route and the Ingress rules for them.

import type { Service } from '../../../kubernetes/api/generated/types.ts';
import type { Lister } from '../../../kubernetes/client/index.ts';
import { clusterDomain, labelKeys, namespaceHeader, revisionHeader, serviceHost } from '../api/names.ts';
import type { IngressPath, IngressRule, IngressSplit, Route, TrafficTarget } from '../api/types.ts';
import type { Config } from '../config/config.ts';
import { expandTemplate } from '../config/template.ts';

const tagHeader = 'Knative-Serving-Tag';

/** Where a Route, or one of its tags, is served. */
interface Address {
  tag: string | undefined;
  /** The name of its placeholder Service. */
  name: string;
  /** Absent if it is cluster-local. */
  publicHost?: string;
  url: string;
}

/** The visibility label is read from the Route, and from the placeholder Service of a single tag. */
export function addressOf(
  { metadata }: Route,
  tag: string | undefined,
  services: Lister<Service>,
  { network, domain }: Config,
): Address {
  const { namespace, labels = {} } = metadata;
  const name = tag ? expandTemplate(network['tag-template'], { Name: metadata.name, Tag: tag }) : metadata.name;
  const suffix = domain.find(({ selector }) => selector.every(([key, value]) => labels[key] === value))?.name;
  const isLocal = [labels, services.get(namespace, name)?.metadata.labels].some((each) => each?.[labelKeys.visibility]);
  if (isLocal || !suffix || suffix === clusterDomain)
    return { tag, name, url: `http://${serviceHost(name, namespace)}` };
  const fields = { Name: name, Namespace: namespace, Domain: suffix };
  const publicHost = expandTemplate(network['domain-template'], fields, (map, key) => metadata[map]?.[key]);
  return { tag, name, publicHost, url: `${network['default-external-scheme']}://${publicHost}` };
}

/** One split for each Revision that receives requests. */
export function splitsOf(targets: TrafficTarget[], namespace: string): IngressSplit[] {
  const shares = new Map<string, number>();
  for (const { revisionName = '', percent } of targets)
    if (percent) shares.set(revisionName, (shares.get(revisionName) ?? 0) + percent);
  return [...shares].map(([serviceName, percent]) => ({
    serviceNamespace: namespace,
    serviceName,
    servicePort: 80,
    percent,
    appendHeaders: { [revisionHeader]: serviceName, [namespaceHeader]: namespace },
  }));
}

export function rulesOf(
  addresses: Address[],
  targets: TrafficTarget[],
  namespace: string,
  { features }: Config,
): IngressRule[] {
  function splits(tag?: string): IngressSplit[] {
    if (!tag) return splitsOf(targets, namespace);
    const tagged = targets.filter((target) => target.tag === tag).map((target) => ({ ...target, percent: 100 }));
    return splitsOf(tagged, namespace);
  }

  /** @param reachable the tags that a header may select */
  function pathsOf(ownTag: string | undefined, reachable: Address[]): IngressPath[] {
    if (!features['tag-header-based-routing']) return [{ splits: splits(ownTag) }];
    if (ownTag) return [{ splits: splits(ownTag), appendHeaders: { [tagHeader]: ownTag } }];
    return [
      ...reachable.flatMap(({ tag }) => (tag ? { headers: { [tagHeader]: { exact: tag } }, splits: splits(tag) } : [])),
      { splits: splits(), appendHeaders: { 'Knative-Serving-Default-Route': 'true' } },
    ];
  }

  const exposed = addresses.filter(({ publicHost }) => publicHost);
  return addresses.flatMap(({ tag, name, publicHost }): IngressRule[] => {
    const hosts = [`${name}.${namespace}`, `${name}.${namespace}.svc`, serviceHost(name, namespace)];
    const local: IngressRule = { hosts, visibility: 'ClusterLocal', http: { paths: pathsOf(tag, addresses) } };
    if (!publicHost) return [local];
    return [local, { hosts: [publicHost], visibility: 'ExternalIP', http: { paths: pathsOf(tag, exposed) } }];
  });
}
