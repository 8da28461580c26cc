// Installs the CSIDriver and the default StorageClass `standard` in a new cluster. The class uses Immediate binding:
// every node can reach these disks, and courses based on minikube expect a new PVC to be Bound at once.
// Invariant: the class is created only if the CSIDriver is absent, so a learner's edit or deletion persists.

import type { CSIDriver, StorageClass } from '../../api/generated/types.ts';
import {
  csiDrivers,
  type Draft,
  diskDriver,
  ignoreAlreadyExists,
  ignoreNotFound,
  type KubernetesObject,
  type Resource,
  type RestClient,
  storageClasses,
  volumeAnnotations,
} from '../../client/index.ts';

const driver: Draft<CSIDriver> = {
  metadata: { name: diskDriver },
  spec: { attachRequired: true, podInfoOnMount: false, fsGroupPolicy: 'File', volumeLifecycleModes: ['Persistent'] },
};

const standard: Draft<StorageClass> = {
  metadata: { name: 'standard', annotations: { [volumeAnnotations.defaultClass]: 'true' } },
  provisioner: diskDriver,
  reclaimPolicy: 'Delete',
  volumeBindingMode: 'Immediate',
  allowVolumeExpansion: true,
};

export async function installDriver(client: RestClient): Promise<void> {
  const known = await client.get(csiDrivers, { name: diskDriver }).catch(ignoreNotFound);
  if (known) return;
  await create(client, storageClasses, standard);
  await create(client, csiDrivers, driver);
}

async function create<T extends KubernetesObject>(
  client: RestClient,
  of: Resource<T>,
  object: Draft<T>,
): Promise<void> {
  await client.create(of, object).catch(ignoreAlreadyExists);
}
