// Host names in Istio's resources: short names, wildcards and visibility across namespaces.

import type { KubernetesObject } from '../../../kubernetes/client/resources.ts';
import type { IstioObject } from './common.ts';
import type { MeshConfig } from './mesh-config.ts';
import { meshGateway } from './names.ts';
import type { DestinationRule } from './networking.ts';
import { hasLabels, oldestFirst, type Workload } from './workloads.ts';

/** Only a name without dots is expanded, so "reviews.default" names no Service. */
export const resolveHost = (host: string, { metadata }: KubernetesObject): string =>
  host === '*' || /[.:]/.test(host) ? host : `${host}.${metadata.namespace}.svc.cluster.local`;

export const serviceHostname = (service: KubernetesObject): string => resolveHost(service.metadata.name, service);

/** Whether the pattern matches every name that `host`, which may be a wildcard too, stands for. */
export const hostCovers = (pattern: string, host: string): boolean =>
  pattern.startsWith('*') ? host.endsWith(pattern.slice(1)) : pattern === host;

export const hostsOverlap = (a: string, b: string): boolean => hostCovers(a, b) || hostCovers(b, a);

/** The items that name the host, or else those with the longest wildcard that covers it. */
export function mostSpecific<T>(items: readonly T[], host: string, patternsOf: (item: T) => readonly string[]): T[] {
  function score(pattern: string): number {
    if (pattern === host) return Infinity;
    return hostCovers(pattern, host) ? pattern.length : 0;
  }
  const scores = items.map((item) => Math.max(0, ...patternsOf(item).map(score)));
  // A score of 0 means no match, so it must never be the best.
  const best = Math.max(1, ...scores);
  return items.filter((_, index) => scores[index] === best);
}

/** An entry of a VirtualService's `gateways`, as "namespace/name" or "mesh". */
export function resolveGateway(gateway: string, { metadata }: KubernetesObject): string {
  if (gateway === meshGateway) return gateway;
  if (gateway.includes('/')) return gateway.replace(/^\.\//, `${metadata.namespace}/`);
  const [name, namespace = metadata.namespace] = gateway.split('.');
  return `${namespace}/${name}`;
}

export function isExportedTo(
  { metadata, spec }: IstioObject<{ exportTo?: string[] }>,
  namespace: string,
  byDefault: readonly string[] = ['*'],
): boolean {
  const targets = spec?.exportTo?.length ? spec.exportTo : byDefault;
  return targets.some((target) => {
    if (target === '.') return metadata.namespace === namespace;
    return target === '*' || target === namespace;
  });
}

/**
 * The rules for a client's traffic to a service, from the first of these namespaces that has any: the client's, the
 * service's and the root namespace. Among them, the first traffic policy and the first subset of each name apply.
 */
export function destinationRulesFor(
  rules: readonly DestinationRule[],
  service: { hostname: string; namespace: string },
  client: Pick<Workload, 'namespace' | 'labels'>,
  { rootNamespace, defaultDestinationRuleExportTo }: MeshConfig,
): DestinationRule[] {
  const visible = rules.filter((rule) =>
    rule.spec?.workloadSelector
      ? rule.metadata.namespace === client.namespace && hasLabels(client.labels, rule.spec.workloadSelector.matchLabels)
      : isExportedTo(rule, client.namespace, defaultDestinationRuleExportTo),
  );
  const within = (namespace: string) => visible.filter(({ metadata }) => metadata.namespace === namespace);
  // For a client in the root namespace, such as a gateway, mesh-wide rules still come last.
  const isMeshWide = ({ spec }: DestinationRule) => {
    const hasOneTarget = spec?.exportTo?.length === 1 && spec.exportTo[0] !== '*';
    return !spec?.workloadSelector && !hasOneTarget;
  };
  const local = within(client.namespace).filter((rule) => client.namespace !== rootNamespace || !isMeshWide(rule));
  for (const candidates of [local, within(service.namespace), within(rootNamespace)]) {
    const found = mostSpecific(candidates, service.hostname, (rule) => [resolveHost(rule.spec?.host ?? '', rule)]);
    const rank = ({ spec }: DestinationRule) => (spec?.workloadSelector ? 0 : 1);
    if (found.length > 0) return oldestFirst(found).sort((a, b) => rank(a) - rank(b));
  }
  return [];
}
