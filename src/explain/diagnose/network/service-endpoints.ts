// Checks a Service from its selector to its pods' ports. It does not diagnose those pods, so a pod's own diagnosis can
// use it.

import { pluralize } from '../../../base/lib/pluralize.ts';
import type { EndpointSlice, Service } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import type { Cause } from '../../causes/cause.ts';
import { ranked, stuckOn } from '../../causes/ranking.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { code, type Explanation } from '../../explanation.ts';
import { causesOf } from '../../rules/rule.ts';
import { serviceCauses } from './service-causes.ts';
import { checkTargetPort, samplePods } from './service-ports.ts';
import { hasSelector, type ServiceEndpoints } from './service-rules.ts';
import { selectedPods } from './service-selector.ts';
import { mixedApplications } from './service-workloads.ts';

/** What keeps clients from a Service. */
export const obstacleIn = ({ state, findings }: Explanation): Cause | undefined =>
  state === 'ok' ? undefined : ranked(findings)[0];

/** If no selected pod is ready, `about` is one of them. */
export async function checkService(reader: ClusterReader, service: Service): Promise<Explanation> {
  const { metadata, spec } = service;
  if (spec.type === 'ExternalName') return checkExternalName(reader, service);
  const slices = (await reader.list<EndpointSlice>('EndpointSlice', metadata.namespace)).filter(
    (slice) => slice.metadata.labels?.['kubernetes.io/service-name'] === metadata.name,
  );
  const ready = slices
    .flatMap((slice) => slice.endpoints ?? [])
    .filter(({ conditions }) => conditions?.ready !== false).length;
  const endpoints = { service, pods: await selectedPods(reader, service), slices, ready };

  const findings = ranked(await causesOf(reader, 'serviceEndpoints', endpoints));
  const [cause] = findings;
  if (serviceCauses.serviceHasNoReadyPod.is(cause))
    return { state: 'waiting', sentence: '', findings, about: cause.pod };
  if (findings[0]) return { state: findings[0].transient ? 'waiting' : 'stuck', sentence: '', findings };
  if (hasSelector(service)) return checkPorts(reader, endpoints);
  return {
    state: 'ok',
    sentence: `It has no selector; its EndpointSlices list ${pluralize(ready, 'ready endpoint')}.`,
  };
}

async function checkPorts(reader: ClusterReader, { service, pods, ready }: ServiceEndpoints): Promise<Explanation> {
  const { ports = [], clusterIP } = service.spec;
  const serving = pods.filter(isReady);
  const checks = await Promise.all(ports.map((port) => checkTargetPort(reader, service, port, serving)));
  const passed = checks.filter(({ state }) => state === 'ok');
  const faults = checks.filter(({ state }) => state !== 'ok');
  const ruledOut = [
    `The Service ${code(service.metadata.name)} has ${pluralize(ready, 'ready endpoint')}.`,
    ...passed.flatMap((each) => each.ruledOut ?? []),
  ];
  // A headless Service may exist only for its DNS records.
  if (faults[0] && passed.length === 0 && clusterIP !== 'None') return { ...faults[0], ruledOut };

  // These concern only the clients of one port or address.
  const warnings = [
    ...faults.flatMap((each) => obstacleIn(each) ?? []),
    ...(await causesOf(reader, 'servedService', service)),
  ];
  const findings = warnings.map((each): Cause => ({ ...each, relevance: 'incidental' }));
  const mixed = faults[0] ? undefined : await mixedApplications(reader, service, samplePods(serving));
  if (mixed) findings.unshift(mixed);
  return {
    state: 'ok',
    warning: findings.length > 0,
    sentence: `It has ${pluralize(ready, 'ready endpoint')}.`,
    findings,
    ruledOut,
    facts: passed.map(({ sentence }) => sentence),
  };
}

async function checkExternalName(reader: ClusterReader, service: Service): Promise<Explanation> {
  const [cause] = await causesOf(reader, 'externalNameService', service);
  if (cause) return stuckOn(cause);
  const name = code(service.spec.externalName ?? '');
  return {
    state: 'ok',
    sentence: `It is a DNS alias (CNAME) for ${name}: it selects no pods and translates no ports.`,
  };
}
