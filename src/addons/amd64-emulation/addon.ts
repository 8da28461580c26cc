import { emulationName } from '../../kubernetes/api/emulation.ts';
import type { Addon } from '../addon.ts';

export const amd64Emulation: Addon = {
  name: emulationName,
  version: '7.2',
  description: 'Runs amd64-only images under QEMU, slowly',
  manifests: async () => [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: 'kube-system', name: emulationName } },
  ],
};
