// Which pods a Service selects, and which it was probably meant to select when there are none.

import type { Deployment, Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { formatLabels, selectorFromSet, selectorMatches } from '../../../kubernetes/api/selection/labels.ts';
import type { Cause } from '../../causes/cause.ts';
import { patchOf } from '../../causes/edit.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { closestMatch } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import { defectIn, labelsField, labelsPatch, objectList, selectorField } from './observations.ts';
import { maxNamedPods, serviceCauses } from './service-causes.ts';

type Labels = Record<string, string>;

const isActive = ({ status }: Pod) => status?.phase !== 'Succeeded' && status?.phase !== 'Failed';

export async function selectedPods(
  reader: ClusterReader,
  { metadata, spec: { selector = {} } }: Service,
): Promise<Pod[]> {
  if (Object.keys(selector).length === 0) return [];
  return (await reader.list<Pod>('Pod', metadata.namespace)).filter((pod) =>
    selectorMatches(selectorFromSet(selector), pod.metadata.labels),
  );
}

export async function servicesSelecting(reader: ClusterReader, pods: readonly Pod[]): Promise<Service[]> {
  return (await reader.list<Service>('Service', pods[0]?.metadata.namespace)).filter(
    ({ spec: { selector = {} } }) =>
      Object.keys(selector).length > 0 &&
      pods.some(({ metadata }) => selectorMatches(selectorFromSet(selector), metadata.labels)),
  );
}

const points = { sameLabel: 3, similarValue: 2, sameNamePrefix: 2 };
const minOverlapLength = 3;

/**
 * Evidence that the Service was meant for this pod. A shared label key alone is none: every `kubectl run` pod has
 * `run`.
 */
function resemblance({ metadata: { name, labels = {} } }: Pod, { metadata, spec }: Service): number {
  const values = Object.values(labels);
  let score = 0;
  if (name.split('-')[0] === metadata.name.split('-')[0]) score += points.sameNamePrefix;
  for (const [key, value] of Object.entries(spec.selector ?? {})) {
    const overlaps = (each: string) =>
      each.length >= minOverlapLength && (each.includes(value) || value.includes(each));
    if (labels[key] === value) score += points.sameLabel;
    else if (closestMatch(value, values) || values.some(overlaps)) score += points.similarValue;
  }
  return score;
}

const generatedLabel = /-hash$|-generation$|\/pod-(?:name|index)$|controller-uid$/;

/** A pod's labels, without those that a controller adds for each revision or replica. */
const ownLabels = ({ metadata }: Pod): Labels =>
  Object.fromEntries(Object.entries(metadata.labels ?? {}).filter(([key]) => !generatedLabel.test(key)));

export async function selectorMismatch(reader: ClusterReader, service: Service): Promise<Cause> {
  const { namespace } = service.metadata;
  const selector = service.spec.selector ?? {};
  const isMatch = (labels: Labels | undefined) => selectorMatches(selectorFromSet(selector), labels);
  const own = selectorField(service);
  for (const kind of ['Deployment', 'StatefulSet']) {
    const workloads = await reader.list<Deployment>(kind, namespace);
    const owner = workloads.find(({ spec }) => isMatch(spec.template.metadata?.labels));
    if (!owner) continue;
    const { replicas } = owner.spec;
    const place = locatedAt(field({ kind, namespace, name: owner.metadata.name }, 'spec.replicas', replicas), own);
    return serviceCauses.serviceSelectsEmptyWorkload({ ...place, selector, replicas });
  }

  const pods = (await reader.list<Pod>('Pod', namespace)).filter(isActive);
  const [best] = pods
    .filter((pod) => resemblance(pod, service) > 0)
    .sort((a, b) => resemblance(b, service) - resemblance(a, service));
  const match = best ? undefined : (await reader.list<Pod>('Pod')).find(({ metadata }) => isMatch(metadata.labels));
  const elsewhere = match?.metadata.namespace;
  if (elsewhere) {
    return serviceCauses.serviceInOtherNamespace({
      ...defectIn(service, own, labelsField(match)),
      selector,
      elsewhere,
    });
  }

  const labels = best ? ownLabels(best) : {};
  const nearest = best ? pods.filter((pod) => formatLabels(ownLabels(pod)) === formatLabels(labels)) : [];
  const shown = (best ? [best] : pods.slice(0, maxNamedPods)).map(labelsField);
  const shared = Object.entries(labels).filter(([key]) => key in selector);
  const corrected = labelsPatch(selector, shared.length > 0 ? Object.fromEntries(shared) : labels);
  return serviceCauses.serviceSelectsNoPod({
    ...defectIn(service, own, ...(pods.length > 0 ? shown : [objectList('pods', namespace, pods)])),
    edit: Object.keys(labels).length > 0 ? patchOf(own.object, { spec: { selector: corrected } }) : undefined,
    selector,
    total: pods.length,
    nearest: nearest.map(({ metadata }) => metadata.name),
    labels,
  });
}
