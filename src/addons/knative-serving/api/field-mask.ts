// The part of a PodSpec that a Revision may use. The CRDs' schema omits all other fields, and the webhook checks the
// feature flags. Types that are not listed are allowed in full.

import type { Feature } from '../config/settings.ts';

const always = (names: string) => Object.fromEntries(names.split(' ').map((name) => [name, true as const]));

/** By type and field: true, or the key of config-features that allows the field. */
export const fieldMask: Record<string, Record<string, true | Feature>> = {
  PodSpec: {
    ...always('containers volumes serviceAccountName automountServiceAccountToken imagePullSecrets enableServiceLinks'),
    affinity: 'kubernetes.podspec-affinity',
    dnsConfig: 'kubernetes.podspec-dnsconfig',
    dnsPolicy: 'kubernetes.podspec-dnspolicy',
    hostAliases: 'kubernetes.podspec-hostaliases',
    hostIPC: 'kubernetes.podspec-hostipc',
    hostNetwork: 'kubernetes.podspec-hostnetwork',
    hostPID: 'kubernetes.podspec-hostpid',
    initContainers: 'kubernetes.podspec-init-containers',
    nodeSelector: 'kubernetes.podspec-nodeselector',
    priorityClassName: 'kubernetes.podspec-priorityclassname',
    runtimeClassName: 'kubernetes.podspec-runtimeclassname',
    schedulerName: 'kubernetes.podspec-schedulername',
    securityContext: 'kubernetes.podspec-securitycontext',
    shareProcessNamespace: 'kubernetes.podspec-shareprocessnamespace',
    tolerations: 'kubernetes.podspec-tolerations',
    topologySpreadConstraints: 'kubernetes.podspec-topologyspreadconstraints',
  },
  Container: {
    ...always('name image imagePullPolicy command args workingDir env envFrom ports resources securityContext'),
    ...always('livenessProbe readinessProbe startupProbe terminationMessagePath terminationMessagePolicy volumeMounts'),
  },
  ContainerPort: always('containerPort name protocol'),
  ResourceRequirements: always('limits requests'),
  EnvVarSource: {
    ...always('configMapKeyRef secretKeyRef'),
    fieldRef: 'kubernetes.podspec-fieldref',
    resourceFieldRef: 'kubernetes.podspec-fieldref',
  },
  SecurityContext: {
    ...always('allowPrivilegeEscalation capabilities privileged readOnlyRootFilesystem seccompProfile'),
    ...always('runAsGroup runAsNonRoot runAsUser'),
  },
  Capabilities: { drop: true, add: 'kubernetes.containerspec-addcapabilities' },
  Volume: {
    ...always('name secret configMap projected'),
    emptyDir: 'kubernetes.podspec-volumes-emptydir',
    persistentVolumeClaim: 'kubernetes.podspec-persistent-volume-claim',
    hostPath: 'kubernetes.podspec-volumes-hostpath',
    csi: 'kubernetes.podspec-volumes-csi',
    image: 'kubernetes.podspec-volumes-image',
  },
  VolumeProjection: always('secret configMap serviceAccountToken downwardAPI'),
  VolumeMount: {
    ...always('name mountPath readOnly subPath'),
    mountPropagation: 'kubernetes.podspec-volumes-mount-propagation',
  },
};
