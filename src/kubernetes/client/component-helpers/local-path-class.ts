// The StorageClass `local-path`, which courses for k3d, kind and kubeadm clusters expect.

import type { StorageClass } from '../../api/generated/types.ts';
import type { Draft } from '../resources.ts';
import { localPathProvisioner } from './disk-driver.ts';

export const localPathClass: Draft<StorageClass> = {
  metadata: { name: 'local-path' },
  provisioner: localPathProvisioner,
  reclaimPolicy: 'Delete',
  volumeBindingMode: 'WaitForFirstConsumer',
};
