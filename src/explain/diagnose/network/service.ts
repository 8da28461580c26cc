// Diagnoses a Service and the pods behind it.

import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { causeIn, stuckOn, withFindings } from '../../causes/ranking.ts';
import { describeCause } from '../../causes/render.ts';
import { type ClusterReader, find, keyOf } from '../../cluster-reader.ts';
import { code, type Explanation, joinSentences } from '../../explanation.ts';
import { findSimilarObjects } from '../../similar-objects.ts';
import { explainPod } from '../pods/pod.ts';
import { restartWarning } from '../pods/restarts.ts';
import { meshToService } from './mesh.ts';
import { objectList } from './observations.ts';
import { blockedFromService, policiesOf, stuckOnPolicy } from './policy-check.ts';
import { serviceCauses } from './service-causes.ts';
import { checkService, obstacleIn } from './service-endpoints.ts';
import { missingPort, withPort } from './service-ports.ts';
import { selectedPods } from './service-selector.ts';

export async function explainService(reader: ClusterReader, service: Service): Promise<Explanation> {
  const own = await checkService(reader, service);
  if (own.state === 'stuck' && service.spec.clusterIP === 'None') {
    return { ...own, facts: ['A headless Service has DNS records only while it has ready endpoints.'] };
  }
  const pods = await selectedPods(reader, service);
  if (own.state === 'ok') {
    const policies = await Promise.all(pods.map((pod) => policiesOf(reader, pod, 'Ingress')));
    if (pods.length === 0 || policies.flat().length > 0 || reader.unread?.has('NetworkPolicy')) return own;
    const open = `No NetworkPolicy limits ingress to the pods of the Service ${code(service.metadata.name)}.`;
    return { ...own, ruledOut: [...(own.ruledOut ?? []), open] };
  }

  const pod = own.about && (await find<Pod>(reader, own.about));
  if (!pod) return own;
  const current = await explainPod(reader, pod);
  const crash = current.state === 'ok' ? await restartWarning(reader, pod) : undefined;
  const why = crash ? withFindings({ ...current, sentence: '' }, { ...crash, relevance: 'onPath' }) : current;
  // If the Service has only one pod, its own sentence already names it.
  const name = pods.length === 1 ? '' : `${pod.metadata.name}:`;
  const symptom = obstacleIn(own);
  return {
    ...why,
    state: why.state === 'ok' ? 'waiting' : why.state,
    // What the Service lacks is only the symptom of the pod's fault.
    sentence: joinSentences(symptom && describeCause(symptom).text, name, why.sentence),
    about: why.about ?? keyOf(pod),
  };
}

async function blockedBackend(reader: ClusterReader, controller: Pod, service: Service) {
  const why =
    stuckOnPolicy(await blockedFromService(reader, controller, service)) ??
    (await meshToService(reader, controller, service));
  return why?.state === 'stuck' ? why : undefined;
}

/** Whether the only sign of a fault in a Service is an inference. */
const isSuspected = (why: Explanation): boolean =>
  why.state === 'stuck' && !causeIn(why) && (why.about?.kind ?? 'Service') === 'Service';

/**
 * Joins the checks of a route's parts, given in the order of a request's path. The first fault that is more than a
 * guess leads, and the causes of the others are listed after it.
 */
export function firstFault(checks: readonly (Explanation | undefined)[]): Explanation | undefined {
  const faults = checks.filter((each) => each !== undefined);
  const main = faults.find((each) => !isSuspected(each)) ?? faults[0];
  const others = faults
    .filter((each) => each !== main)
    .flatMap(({ about, findings = [] }) =>
      findings.map((each): Cause => ({ subject: about, ...each, relevance: 'incidental' })),
    );
  return main && withFindings(main, ...others);
}

/** Why the Service that an Ingress names does not serve its `controller`; undefined if no fault is found. */
export async function explainBackend(...args: Parameters<typeof backendFault>): Promise<Explanation | undefined> {
  const why = await backendFault(...args);
  return why && { ...why, inBackend: true };
}

async function backendFault(
  reader: ClusterReader,
  namespace: string | undefined,
  name: string,
  port?: { name?: string; number?: number },
  controller?: Pod,
): Promise<Explanation | undefined> {
  const key = { kind: 'Service', namespace, name };
  const service = await find<Service>(reader, key);
  const routes = `It routes to the Service ${code(name)}.`;
  if (!service) {
    const evidence = [objectList('Services', namespace, await reader.list('Service', namespace))];
    const missing = serviceCauses.serviceMissing({
      object: key,
      evidence,
      similar: await findSimilarObjects(reader, key),
    });
    return { ...stuckOn(missing), sentence: routes };
  }

  const wanted = port?.name ?? port?.number;
  const ports = service.spec.ports ?? [];
  const used = ports.find((each) => each.name === wanted || each.port === wanted);
  if (wanted !== undefined && ports.length > 0 && !used) {
    return { ...stuckOn(missingPort(service, wanted)), sentence: routes, about: key };
  }

  const backend = withPort(service, used);
  const own = await explainService(reader, backend);
  const mayServe = own.state === 'ok' || isSuspected(own);
  const blocked = controller && mayServe ? await blockedBackend(reader, controller, backend) : undefined;
  const why = blocked ?? own;
  if (why.state === 'ok') return undefined;
  return { ...why, sentence: joinSentences(routes, why.sentence), about: why.about ?? key };
}
