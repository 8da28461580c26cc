// Diagnoses a Service and the pods behind it.

import type { Pod, Service } from '../../../api/generated/types.ts';
import { type ClusterReader, find, findSimilarName, keyOf } from '../../cluster-reader.ts';
import { code, type Explanation, finding, formatList, stuckOn } from '../../explanation.ts';
import { explainPod } from '../pods/pod.ts';
import { restartWarning } from '../pods/pod-warnings.ts';
import { meshToService } from './mesh.ts';
import { blockedFromService } from './policy-check.ts';
import { checkService } from './service-endpoints.ts';
import { withPort } from './service-ports.ts';
import { selectedPods } from './service-selector.ts';

export async function explainService(reader: ClusterReader, service: Service): Promise<Explanation> {
  const own = await checkService(reader, service);
  if (own.state === 'stuck' && service.spec.clusterIP === 'None') {
    return { ...own, facts: ['A headless Service has DNS records only while it has ready endpoints.'] };
  }
  const pod = own.about && (await find<Pod>(reader, own.about));
  if (!pod) return own;
  const current = await explainPod(reader, pod);
  const crash = current.state === 'ok' ? await restartWarning(reader, pod) : undefined;
  const why = crash ? { ...current, sentence: crash.text, fix: crash.fix } : current;
  // If the Service has only one pod, its own sentence already names it.
  const name = (await selectedPods(reader, service)).length === 1 ? '' : `${pod.metadata.name}: `;
  return {
    ...why,
    state: why.state === 'ok' ? 'waiting' : why.state,
    sentence: `${own.sentence} ${name}${why.sentence}`,
    about: why.about ?? keyOf(pod),
  };
}

async function blockedBackend(reader: ClusterReader, controller: Pod, service: Service) {
  const why =
    (await blockedFromService(reader, controller, service, await selectedPods(reader, service))) ??
    (await meshToService(reader, controller, service));
  return why?.state === 'stuck' ? why : undefined;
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
  if (!service) {
    const similar = await findSimilarName(reader, key);
    return stuckOn(
      finding(
        `It routes to the Service ${code(name)}, and there is none of that name in the namespace ${namespace}.${similar}`,
        'Name a Service in the namespace of the Ingress.',
        `kubectl get services -n ${namespace}`,
      ),
    );
  }

  const wanted = port?.name ?? port?.number;
  const ports = service.spec.ports ?? [];
  const used = ports.find((each) => each.name === wanted || each.port === wanted);
  if (wanted !== undefined && ports.length > 0 && !used) {
    const offered = ports.map((each) => (each.name ? `${each.port} (${each.name})` : String(each.port)));
    return {
      state: 'stuck',
      sentence: `It routes to port ${wanted} of the Service ${code(name)}, which has only ${formatList(offered)}.`,
      fix: { text: "Use the Service's port there, not its targetPort or nodePort." },
      about: key,
    };
  }

  const backend = withPort(service, used);
  let why = await explainService(reader, backend);
  if (why.state === 'ok') {
    const blocked = controller && (await blockedBackend(reader, controller, backend));
    if (!blocked) return undefined;
    why = blocked;
  }
  return { ...why, sentence: `It routes to the Service ${code(name)}. ${why.sentence}`, about: why.about ?? key };
}
