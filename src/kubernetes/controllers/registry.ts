// Every controller of the manager, by upstream's name. Upstream: cmd/kube-controller-manager/names and
// app/controllermanager.go NewControllerDescriptors.

import { initAttachDetachController } from './attachdetach/attachdetach-controller.ts';
import { initBootstrapSigner } from './bootstrap/bootstrap-signer-controller.ts';
import { initTokenCleaner } from './bootstrap/token-cleaner-controller.ts';
import { initCsrApprovingController } from './certificates/csr-approving-controller.ts';
import { initCsrCleanerController } from './certificates/csr-cleaner-controller.ts';
import { initCsrSigningController } from './certificates/csr-signing-controller.ts';
import { initClusterRoleAggregationController } from './clusterroleaggregation/clusterrole-aggregation-controller.ts';
import { initCronJobController } from './cronjob/cronjob-controller.ts';
import { initDaemonSetController } from './daemonset/daemonset-controller.ts';
import { initDeploymentController } from './deployment/deployment-controller.ts';
import { initDeviceTaintEvictionController } from './devicetainteviction/device-taint-eviction-controller.ts';
import { initDiskDriverController } from './diskdriver/disk-driver-controller.ts';
import { initDisruptionController } from './disruption/disruption-controller.ts';
import { initEndpointsController } from './endpoints/endpoints-controller.ts';
import { initEndpointSliceController } from './endpointslice/endpointslice-controller.ts';
import { initEndpointSliceMirroringController } from './endpointslicemirroring/endpointslice-mirroring-controller.ts';
import { initEphemeralVolumeController } from './ephemeral/ephemeral-volume-controller.ts';
import { initGarbageCollector } from './garbagecollector/garbage-collector-controller.ts';
import { initJobController } from './job/job-controller.ts';
import { initLocalPathController } from './localpath/local-path-controller.ts';
import { initNamespaceController } from './namespace/namespace-controller.ts';
import { initNodeIpamController } from './nodeipam/nodeipam-controller.ts';
import { initNodeLifecycleController } from './nodelifecycle/nodelifecycle-controller.ts';
import { initPersistentVolumeBinder } from './persistentvolume/persistentvolume-binder-controller.ts';
import { initPodAutoscalerController } from './podautoscaler/podautoscaler-controller.ts';
import { initPodGcController } from './podgc/podgc-controller.ts';
import { initPvcProtectionController } from './pvcprotection/pvc-protection-controller.ts';
import { initPvProtectionController } from './pvprotection/pv-protection-controller.ts';
import { initReplicaSetController } from './replicaset/replicaset-controller.ts';
import { initReplicationController } from './replicationcontroller/replicationcontroller-controller.ts';
import { initResourceClaimController } from './resourceclaim/resourceclaim-controller.ts';
import { initResourceQuotaController } from './resourcequota/resource-quota-controller.ts';
import { initRootCaCertPublisher } from './rootcacertpublisher/root-ca-certificate-publisher.ts';
import { initServiceLbController } from './service/service-lb-controller.ts';
import { initServiceAccountController } from './serviceaccount/serviceaccount-controller.ts';
import type { InitController } from './shared/context.ts';
import { initStatefulSetController } from './statefulset/statefulset-controller.ts';
import { initStorageVersionMigrator } from './storageversionmigrator/storage-version-migrator-controller.ts';
import { initTaintEvictionController } from './tainteviction/taint-eviction-controller.ts';
import { initTtlController } from './ttl/ttl-controller.ts';
import { initTtlAfterFinishedController } from './ttlafterfinished/ttl-after-finished-controller.ts';
import { initPolicyStatusController } from './validatingadmissionpolicystatus/policy-status-controller.ts';
import { initExpandController } from './volumeexpand/expand-controller.ts';
import { initSnapshotController } from './volumesnapshot/snapshot-controller.ts';

export const controllers: Readonly<Record<string, InitController>> = {
  'bootstrap-signer-controller': initBootstrapSigner,
  'certificatesigningrequest-approving-controller': initCsrApprovingController,
  'certificatesigningrequest-cleaner-controller': initCsrCleanerController,
  'certificatesigningrequest-signing-controller': initCsrSigningController,
  'clusterrole-aggregation-controller': initClusterRoleAggregationController,
  'cronjob-controller': initCronJobController,
  'daemonset-controller': initDaemonSetController,
  'deployment-controller': initDeploymentController,
  'device-taint-eviction-controller': initDeviceTaintEvictionController,
  // Drydock-specific: the sidecars of the built-in CSI driver.
  'disk-driver-controller': initDiskDriverController,
  'disruption-controller': initDisruptionController,
  'endpoints-controller': initEndpointsController,
  'endpointslice-controller': initEndpointSliceController,
  'endpointslice-mirroring-controller': initEndpointSliceMirroringController,
  'ephemeral-volume-controller': initEphemeralVolumeController,
  'garbage-collector-controller': initGarbageCollector,
  'horizontal-pod-autoscaler-controller': initPodAutoscalerController,
  'job-controller': initJobController,
  // Rancher's local-path-provisioner, which runs as a separate Deployment.
  'local-path-controller': initLocalPathController,
  'namespace-controller': initNamespaceController,
  'node-ipam-controller': initNodeIpamController,
  'node-lifecycle-controller': initNodeLifecycleController,
  'persistentvolume-attach-detach-controller': initAttachDetachController,
  'persistentvolume-binder-controller': initPersistentVolumeBinder,
  'persistentvolume-expander-controller': initExpandController,
  'persistentvolume-protection-controller': initPvProtectionController,
  'persistentvolumeclaim-protection-controller': initPvcProtectionController,
  'pod-garbage-collector-controller': initPodGcController,
  'replicaset-controller': initReplicaSetController,
  'replicationcontroller-controller': initReplicationController,
  'resourceclaim-controller': initResourceClaimController,
  'resourcequota-controller': initResourceQuotaController,
  'root-ca-certificate-publisher-controller': initRootCaCertPublisher,
  // Upstream runs this in cloud-controller-manager.
  'service-lb-controller': initServiceLbController,
  'serviceaccount-controller': initServiceAccountController,
  // Upstream runs this as a separate Deployment.
  'snapshot-controller': initSnapshotController,
  'statefulset-controller': initStatefulSetController,
  'storage-version-migrator-controller': initStorageVersionMigrator,
  'taint-eviction-controller': initTaintEvictionController,
  'token-cleaner-controller': initTokenCleaner,
  'ttl-after-finished-controller': initTtlAfterFinishedController,
  'ttl-controller': initTtlController,
  'validatingadmissionpolicy-status-controller': initPolicyStatusController,
};

/**
 * Resolves --controllers: "*" enables all, "name" enables one and "-name" disables one. Explicit names override "*".
 * Throws on an unknown name.
 */
export function enabledControllers(list: readonly string[]): string[] {
  for (const entry of list) {
    const name = entry.replace(/^-/, '');
    if (name !== '*' && !Object.hasOwn(controllers, name)) {
      throw new Error(`"${name}" is not in the list of known controllers`);
    }
  }
  const all = list.includes('*');
  return Object.keys(controllers).filter((name) => !list.includes(`-${name}`) && (all || list.includes(name)));
}
