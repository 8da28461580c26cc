// Checks that the components of Knative Serving are running, and says what stops without each.

import { gateway, gatewayNamespace, systemNamespace } from '../../../addons/knative-serving/api/names.ts';
import { knativeIngresses } from '../../../addons/knative-serving/api/resources.ts';
import type { KnativeIngress } from '../../../addons/knative-serving/api/types.ts';
import { addonSpecOf } from '../../../kubernetes/api/addon-state.ts';
import type { Service } from '../../../kubernetes/api/generated/types.ts';
import { causeIn, withFindings } from '../../causes/ranking.ts';
import { type ClusterReader, find } from '../../cluster-reader.ts';
import { explainService } from '../../diagnose/network/service.ts';
import type { Explanation } from '../../explanation.ts';
import { explainOutage } from '../common.ts';
import { components, knativeCauses } from './knative-causes.ts';
import { kindOf } from './objects.ts';

/** The first of the Deployments that is down. */
export async function componentProblem(reader: ClusterReader, names = Object.keys(components)) {
  for (const name of names) {
    const key = { kind: 'Deployment', namespace: name === gateway.name ? gatewayNamespace : systemNamespace, name };
    // A real cluster may use an ingress other than Kourier.
    if (name.includes('kourier') && !(await find(reader, key)) && !(await isAddon(reader))) continue;
    const why = await explainOutage(reader, key, knativeCauses.knativeComponentDown);
    if (why) return why;
  }
  return undefined;
}

const isAddon = async (reader: ClusterReader) =>
  addonSpecOf(await reader.addonState(), 'knative-serving')?.state === 'enabled';

/** A component that is down is a warning for a healthy object, and the cause for one that is waiting. */
export async function withComponents(reader: ClusterReader, why: Explanation): Promise<Explanation> {
  const down = await componentProblem(reader);
  const cause = down && causeIn(down);
  if (!cause) return why;
  if (why.state === 'stuck') return withFindings(why, { ...cause, relevance: 'incidental' });
  const combined = { ...down, sentence: why.sentence, findings: [cause, ...(why.findings ?? [])], facts: why.facts };
  return why.state === 'ok' ? { ...combined, state: 'ok', warning: true } : combined;
}

/** The gateway's closed HTTPS port is no fault while no host has a certificate. */
export async function explainGatewayService(reader: ClusterReader, service: Service): Promise<Explanation | undefined> {
  if (service.metadata.namespace !== gatewayNamespace || service.metadata.name !== 'kourier') return undefined;
  const ingresses = await reader.list<KnativeIngress>(kindOf(knativeIngresses));
  if (ingresses.some(({ spec }) => spec.tls?.length)) return undefined;

  const ports = service.spec.ports?.filter(({ targetPort }) => targetPort !== gateway.ports.https);
  const why = await explainService(reader, { ...service, spec: { ...service.spec, ports } });
  return { ...why, facts: [...(why.facts ?? []), 'Its HTTPS port opens when a DomainMapping has a TLS Secret.'] };
}
