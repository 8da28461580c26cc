// Admission plugins that run only with --enable-admission-plugins. Upstream: plugin/pkg/admission.

import type { Pod, Service } from '../../../api/generated/types.ts';
import { newForbidden } from '../../../api/status.ts';
import { ensure } from '../../bootstrap.ts';
import type { KubeObject } from '../../object.ts';
import type { Core } from '../../server/core.ts';
import { type AdmissionPlugin, calledIn } from '../admission.ts';

const externalIps = (service: unknown) => (service as Service | undefined)?.spec?.externalIPs ?? [];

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
    mutate({ operation, subresource, object }) {
      if (operation !== 'CREATE' || subresource) return undefined;
      const { initContainers = [], containers = [] } = (object as unknown as Pod).spec ?? {};
      for (const container of [...initContainers, ...containers]) container.imagePullPolicy = 'Always';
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
