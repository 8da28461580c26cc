// The component that implements each kind, and its differences from upstream. The one source of the table in
// docs/reference/differences.md, of the page's Help and of the API server's warnings.
//
// After implementing a kind, turn its row from `storedOnly(...)` into `actedOnBy(...)`; `npx vitest run --project unit
// src/kubernetes/api/support -u` regenerates the docs.
// Invariants: every kind that is served has one row (a test compares them with resources.ts); the kinds that learners
// need most come first.

export interface KindSupport {
  /** The component that acts on it, by upstream's name. Absent when nothing does. */
  readonly by?: string;
  /** The missing behaviour, if no component acts on it. */
  readonly missing?: string;
  /** Limitations compared with upstream. */
  readonly but?: string;
}

/** `by` names a component, and `but` its limitations. */
const actedOnBy = (by: string, but?: string): KindSupport => (but === undefined ? { by } : { by, but });
/** `missing` ends the sentence "stored and not acted on in this cluster: ...". */
const storedOnly = (missing: string): KindSupport => ({ missing });

/** The support for each kind, by area, then by "plural.group" (the core group has no dot). */
export const kindSupport: Readonly<Record<string, Readonly<Record<string, KindSupport>>>> = {
  Workloads: {
    pods: actedOnBy('kube-scheduler and the kubelet'),
    'deployments.apps': actedOnBy('deployment-controller'),
    'replicasets.apps': actedOnBy('replicaset-controller'),
    'statefulsets.apps': actedOnBy('statefulset-controller'),
    'daemonsets.apps': actedOnBy('daemonset-controller'),
    'jobs.batch': actedOnBy('job-controller'),
    'cronjobs.batch': actedOnBy('cronjob-controller'),
    'horizontalpodautoscalers.autoscaling': actedOnBy('horizontal-pod-autoscaler-controller'),
    'poddisruptionbudgets.policy': actedOnBy('disruption-controller and the Eviction API'),
    replicationcontrollers: actedOnBy('replicationcontroller-controller'),
    'controllerrevisions.apps': actedOnBy('the controllers that store their revisions in it'),
    podtemplates: actedOnBy('no controller, as upstream'),
    'priorityclasses.scheduling.k8s.io': actedOnBy('kube-apiserver and kube-scheduler'),
  },
  'Services and network': {
    services: actedOnBy('kube-proxy, endpointslice-controller and service-lb-controller'),
    'ingresses.networking.k8s.io': actedOnBy(
      'ingress-nginx',
      'hollow nodes do not serve it; installed with the first Ingress',
    ),
    'ingressclasses.networking.k8s.io': actedOnBy('ingress-nginx'),
    'networkpolicies.networking.k8s.io': actedOnBy('the nodes', 'hollow nodes do not enforce it'),
    'endpointslices.discovery.k8s.io': actedOnBy('kube-proxy'),
    endpoints: actedOnBy('endpoints-controller, which writes them, and endpointslice-mirroring-controller'),
    'ipaddresses.networking.k8s.io': actedOnBy('kube-apiserver'),
    'servicecidrs.networking.k8s.io': actedOnBy('kube-apiserver'),
  },
  'Configuration and storage': {
    configmaps: actedOnBy('the kubelet'),
    secrets: actedOnBy('the kubelet'),
    persistentvolumeclaims: actedOnBy('persistentvolume-binder-controller and the kubelet'),
    persistentvolumes: actedOnBy('persistentvolume-binder-controller'),
    'storageclasses.storage.k8s.io': actedOnBy(
      'persistentvolume-binder-controller, disk-driver-controller and local-path-controller',
      'the only provisioners are `disk.csi.drydock.dev`, `file.csi.drydock.dev` and `rancher.io/local-path`',
    ),
    'volumeattributesclasses.storage.k8s.io': storedOnly('no volume is modified'),
    'volumeattachments.storage.k8s.io': actedOnBy('persistentvolume-attach-detach-controller'),
    'csidrivers.storage.k8s.io': actedOnBy(
      'persistentvolume-attach-detach-controller',
      'the only drivers are `disk.csi.drydock.dev` and `file.csi.drydock.dev`',
    ),
    'csinodes.storage.k8s.io': actedOnBy('the kubelet and kube-scheduler'),
    'csistoragecapacities.storage.k8s.io': storedOnly('the scheduler does not check storage capacity'),
  },
  'Namespaces, nodes and events': {
    namespaces: actedOnBy('namespace-controller'),
    nodes: actedOnBy('node-lifecycle-controller and the kubelet'),
    resourcequotas: actedOnBy('kube-apiserver and resourcequota-controller'),
    limitranges: actedOnBy('kube-apiserver'),
    events: actedOnBy('the components that write them'),
    'events.events.k8s.io': actedOnBy('the components that write them'),
    'leases.coordination.k8s.io': actedOnBy('node-lifecycle-controller and leader election'),
    'runtimeclasses.node.k8s.io': actedOnBy(
      'kube-apiserver and the kubelet',
      'there is one runtime, and no sandboxed one such as gVisor',
    ),
    bindings: actedOnBy('kube-apiserver'),
    componentstatuses: actedOnBy('kube-apiserver'),
  },
  'Authentication and authorization': {
    serviceaccounts: actedOnBy('serviceaccount-controller and kube-apiserver'),
    'roles.rbac.authorization.k8s.io': actedOnBy('kube-apiserver'),
    'rolebindings.rbac.authorization.k8s.io': actedOnBy('kube-apiserver'),
    'clusterroles.rbac.authorization.k8s.io': actedOnBy('kube-apiserver and clusterrole-aggregation-controller'),
    'clusterrolebindings.rbac.authorization.k8s.io': actedOnBy('kube-apiserver'),
    'certificatesigningrequests.certificates.k8s.io': actedOnBy(
      'certificatesigningrequest-signing-controller',
      'signed in `drydock serve` and in a page with Linux nodes or `drydock up`',
    ),
    'selfsubjectreviews.authentication.k8s.io': actedOnBy('kube-apiserver'),
    'tokenreviews.authentication.k8s.io': actedOnBy('kube-apiserver'),
    'localsubjectaccessreviews.authorization.k8s.io': actedOnBy('kube-apiserver'),
    'selfsubjectaccessreviews.authorization.k8s.io': actedOnBy('kube-apiserver'),
    'selfsubjectrulesreviews.authorization.k8s.io': actedOnBy('kube-apiserver'),
    'subjectaccessreviews.authorization.k8s.io': actedOnBy('kube-apiserver'),
  },
  'Extending the API': {
    'customresourcedefinitions.apiextensions.k8s.io': actedOnBy('kube-apiserver'),
    'validatingadmissionpolicies.admissionregistration.k8s.io': actedOnBy('kube-apiserver'),
    'validatingadmissionpolicybindings.admissionregistration.k8s.io': actedOnBy('kube-apiserver'),
    'mutatingadmissionpolicies.admissionregistration.k8s.io': actedOnBy('kube-apiserver'),
    'mutatingadmissionpolicybindings.admissionregistration.k8s.io': actedOnBy('kube-apiserver'),
    'validatingwebhookconfigurations.admissionregistration.k8s.io': actedOnBy('kube-apiserver'),
    'mutatingwebhookconfigurations.admissionregistration.k8s.io': actedOnBy('kube-apiserver'),
    'apiservices.apiregistration.k8s.io': actedOnBy(
      'kube-apiserver',
      'built-in APIs, such as `metrics.k8s.io`, are not proxied to a Service',
    ),
    'storageversionmigrations.storagemigration.k8s.io': actedOnBy('storage-version-migrator-controller'),
    'flowschemas.flowcontrol.apiserver.k8s.io': actedOnBy('kube-apiserver', 'requests are classified but never queued'),
    'prioritylevelconfigurations.flowcontrol.apiserver.k8s.io': actedOnBy(
      'kube-apiserver',
      'requests are classified but never queued',
    ),
  },
  Devices: {
    'deviceclasses.resource.k8s.io': actedOnBy('kube-scheduler'),
    'resourceclaims.resource.k8s.io': actedOnBy(
      'kube-scheduler, resourceclaim-controller and the kubelet',
      'only hollow nodes have drivers: on others the pod waits with FailedPrepareDynamicResources',
    ),
    'resourceclaimtemplates.resource.k8s.io': actedOnBy('resourceclaim-controller'),
    'resourceslices.resource.k8s.io': actedOnBy(
      'kube-scheduler and device-taint-eviction-controller',
      'no driver publishes them, so create them yourself',
    ),
  },
};
