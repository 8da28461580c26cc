// Why a pod has no DNS record of its own under a Service.

import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import type { Cause } from '../../causes/cause.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { field, locatedAt } from '../../observation.ts';
import { dnsCauses } from './dns-causes.ts';
import { defectIn, labelsField, objectList, readyField, selectorField, unreadySince } from './observations.ts';
import { selectedPods } from './service-selector.ts';

/** HOSTNAME.SERVICE needs a ready pod that the Service selects and whose subdomain is the Service's name. */
export async function missingPodRecord(
  reader: ClusterReader,
  service: Service,
  hostname: string,
): Promise<Cause | undefined> {
  const { name, namespace } = service.metadata;
  const pods = await reader.list<Pod>('Pod', namespace);
  const pod =
    pods.find(({ spec }) => spec.hostname === hostname) ?? pods.find(({ metadata }) => metadata.name === hostname);
  if (!pod) {
    const object = { kind: 'Pod', namespace, name: hostname };
    return dnsCauses.hostnameHasNoPod({ object, evidence: [objectList('pods', namespace, pods)] });
  }

  const set = pod.metadata.ownerReferences?.find(({ kind }) => kind === 'StatefulSet')?.name;
  const { subdomain } = pod.spec;
  const own = field(pod, 'spec.subdomain', subdomain);
  if (set && subdomain !== name)
    return dnsCauses.serviceNameDiffers({ ...defectIn(pod, own), set, subdomain, service: name });
  if (subdomain !== name || pod.spec.hostname !== hostname) {
    const place = defectIn(pod, field(pod, 'spec.hostname', pod.spec.hostname), own);
    return dnsCauses.podLacksSubdomain({ ...place, hostname, service: name });
  }
  if (!(await selectedPods(reader, service)).includes(pod)) {
    const place = defectIn(service, selectorField(service), labelsField(pod));
    return dnsCauses.podRecordNotSelected({ ...place, pod: pod.metadata.name });
  }
  if (!isReady(pod) && !service.spec.publishNotReadyAddresses) {
    return dnsCauses.podRecordNotReady({ ...locatedAt(readyField(pod)), since: unreadySince([pod]) });
  }
  const { clusterIP } = service.spec;
  if (clusterIP === 'None') return undefined;
  return dnsCauses.serviceNotHeadless(defectIn(service, field(service, 'spec.clusterIP', clusterIP)));
}
