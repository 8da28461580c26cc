// Dynamic provisioning: annotates an unmatched PVC for its StorageClass's provisioner, or reports why it cannot be
// provisioned. Upstream: pv_controller.go provisionClaim.

import type { PersistentVolumeClaim, StorageClass } from '../../api/generated/types.ts';
import { volumeAnnotations } from '../../client/index.ts';
import type { BinderStore } from './store.ts';

/** Former in-tree provisioners and the CSI drivers that replaced them (k8s.io/csi-translation-lib). */
const successors: Readonly<Record<string, string>> = {
  'kubernetes.io/aws-ebs': 'ebs.csi.aws.com',
  'kubernetes.io/azure-disk': 'disk.csi.azure.com',
  'kubernetes.io/azure-file': 'file.csi.azure.com',
  'kubernetes.io/cinder': 'cinder.csi.openstack.org',
  'kubernetes.io/gce-pd': 'pd.csi.storage.gke.io',
  'kubernetes.io/portworx-volume': 'pxd.portworx.com',
  'kubernetes.io/vsphere-volume': 'csi.vsphere.vmware.com',
};

export async function provision(
  store: BinderStore,
  claim: PersistentVolumeClaim,
  className: string,
  storageClass: StorageClass | undefined,
): Promise<void> {
  const fail = (message: string) => store.event(claim, 'Warning', 'ProvisioningFailed', message);
  if (!storageClass) return fail(`storageclass.storage.k8s.io "${className}" not found`);
  const provisioner = successors[storageClass.provisioner] ?? storageClass.provisioner;
  if (provisioner.startsWith('kubernetes.io/')) return fail(`no volume plugin matched name: ${provisioner}`);
  const { annotations } = claim.metadata;
  const { storageProvisioner, betaStorageProvisioner } = volumeAnnotations;
  let marked = claim;
  if (annotations?.[storageProvisioner] !== provisioner || annotations[betaStorageProvisioner] !== provisioner) {
    const named = { ...annotations, [storageProvisioner]: provisioner, [betaStorageProvisioner]: provisioner };
    const next = { ...claim, metadata: { ...claim.metadata, annotations: named } };
    marked = await store.updateClaim(next, { type: 'requestVolume', provisioner });
  }
  store.event(
    marked,
    'Normal',
    'ExternalProvisioning',
    `Waiting for a volume to be created either by the external provisioner '${provisioner}' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered.`,
  );
}
