// Installs the CSIDrivers and their StorageClasses: `standard`, the default, and `shared`. They use Immediate binding:
// every node can reach these volumes, and courses based on minikube expect a new PVC to be Bound at once.
// Invariant: a class is created only if its CSIDriver is absent, so a learner's edit or deletion persists.

import type { CSIDriver, StorageClass } from '../../api/generated/types.ts';
import { localPathClass } from '../../client/component-helpers/local-path-class.ts';
import {
  csiDrivers,
  type Draft,
  diskDriver,
  fileDriver,
  ignoreAlreadyExists,
  ignoreNotFound,
  type KubernetesObject,
  type Resource,
  type RestClient,
  storageClasses,
  volumeAnnotations,
} from '../../client/index.ts';

const classes: Record<string, Draft<StorageClass>['metadata']> = {
  [diskDriver]: { name: 'standard', annotations: { [volumeAnnotations.defaultClass]: 'true' } },
  [fileDriver]: { name: 'shared' },
};

/** Clusters without Docker nodes get `local-path` from kubeadm, or from `k3d cluster create` in the terminal. */
export async function installDrivers(client: RestClient, hasDockerNodes = false): Promise<void> {
  for (const [name, metadata] of Object.entries(classes)) {
    if (await client.get(csiDrivers, { name }).catch(ignoreNotFound)) continue;
    if (hasDockerNodes && name === diskDriver) await create(client, storageClasses, localPathClass);
    await create<StorageClass>(client, storageClasses, {
      metadata,
      provisioner: name,
      reclaimPolicy: 'Delete',
      volumeBindingMode: 'Immediate',
      allowVolumeExpansion: true,
    });
    await create<CSIDriver>(client, csiDrivers, {
      metadata: { name },
      spec: {
        attachRequired: name === diskDriver,
        podInfoOnMount: false,
        fsGroupPolicy: 'File',
        volumeLifecycleModes: ['Persistent'],
      },
    });
  }
}

async function create<T extends KubernetesObject>(
  client: RestClient,
  of: Resource<T>,
  object: Draft<T>,
): Promise<void> {
  await client.create(of, object).catch(ignoreAlreadyExists);
}
