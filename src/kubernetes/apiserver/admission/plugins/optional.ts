// Admission plugins that run only with --enable-admission-plugins. Upstream: plugin/pkg/admission.

import type { Pod, Service } from '../../../api/generated/types.ts';
import { newForbidden } from '../../../api/status.ts';
import { ensure } from '../../bootstrap.ts';
import type { KubeObject } from '../../object.ts';
import type { Core } from '../../server/core.ts';
import { type AdmissionPlugin, calledIn } from '../admission.ts';

const externalIps = (service: unknown) => (service as Service | undefined)?.spec?.externalIPs ?? [];

function containersOf(pod: unknown) {
  const { initContainers = [], containers = [], ephemeralContainers = [] } = (pod as Pod | undefined)?.spec ?? {};
  return [...initContainers, ...containers, ...ephemeralContainers];
}

export const optionalPlugins = (core: () => Core): AdmissionPlugin[] => [
  {
    name: 'NamespaceAutoProvision',
    async mutate({ operation, resource, namespace: name, dryRun }) {
      if (operation === 'CREATE' && resource.namespaced && name && !dryRun)
        await ensure(core(), '', 'namespaces', {
          apiVersion: 'v1',
          kind: 'Namespace',
          metadata: { name, labels: { 'kubernetes.io/metadata.name': name } },
        } as KubeObject);
      return undefined;
    },
  },
  {
    name: 'AlwaysPullImages',
    resources: ['pods'],
    mutate({ subresource, object, old }) {
      // As upstream, this skips `ephemeralcontainers` too.
      if (subresource) return undefined;
      const containers = containersOf(object);
      // The policy is immutable, so setting it on every update would block all changes to a pod that predates the plugin.
      const oldImages = new Set(containersOf(old).map(({ image }) => image));
      if (containers.every(({ image }) => oldImages.has(image))) return undefined;
      for (const container of containers) container.imagePullPolicy = 'Always';
      return undefined;
    },
  },
  {
    name: 'DenyServiceExternalIPs',
    resources: ['services'],
    validate(request) {
      if (externalIps(request.object).some((ip) => !externalIps(request.old).includes(ip)))
        throw newForbidden(
          request.resource.groupResource,
          calledIn(request),
          'Use of external IPs is denied by admission control',
        );
    },
  },
];
