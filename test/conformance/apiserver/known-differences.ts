// Where our responses to generated writes may differ from kube-apiserver 1.34's, and why. Each entry is as narrow as its
// cause, and is stated in docs/reference/differences.md unless Kubernetes itself changed after 1.34.

import { deepEqual } from '../../../src/base/lib/deep-equal.ts';
import { isObject } from '../../../src/base/lib/is-object.ts';
import type { ManagedFieldsEntry, Status } from '../../../src/kubernetes/api/generated/types.ts';
import { patchTypes } from '../../../src/kubernetes/api/patch/index.ts';
import type { JsonPatchOperation } from '../../../src/kubernetes/api/patch/json-patch.ts';
import { type Shape, typeSchema } from '../../../src/kubernetes/api/schema/schema.ts';
import type { KubeObject } from '../../../src/kubernetes/apiserver/object.ts';
import type { Difference, Reply } from './compare.ts';
import type { Call } from './pair.ts';

/** `Type.field` or map keys. */
const unedited = [
  // 1.34 lacks these, or has them behind a disabled feature gate.
  /^(Volume|VolumeStatus)\.image$/,
  /^(Ephemeral)?Container\.restartPolicy/,
  /^CSINodeDriver\.allocatable/,
  /^NodeSystemInfo\.swap/,
  /^PodStatus\.(nominatedNodeName|resources|allocatedResources)/,
  /\.(terminatingReplicas|hostnameOverride|fileKeyRef|podCertificate|tolerance|declaredFeatures|volumeStatus)$/,
  /\.(workloadRef|schedulingGroup|allocatedResourcesStatus|extendedResource\w+|nodeAllocatableResource\w+)$/,
  /\.(serviceAccountTokenInSecrets|preventPodSchedulingIfMissing|nodeAllocatableUpdatePeriodSeconds|errorCode)$/,
  /^RollingUpdateStatefulSetStrategy\.maxUnavailable/,
  // Their ownership differs.
  /^(ServiceSpec\.internalTrafficPolicy|ServiceAccount\.secrets|CSINodeDriver\.topologyKeys)$/,
  /^(CertificateSigningRequestStatus\.conditions|HorizontalPodAutoscalerStatus\.currentCPUUtilizationPercentage)$/,
  // We ignore invalid values.
  /^deprecated\.daemonset\.template\.generation$/,
];

/** Whether the generator leaves a field alone. */
export const isUnedited = (field: string): boolean => unedited.some((pattern) => pattern.test(field));

/** Whether a key of `object` is left out of the comparison, because it would end most runs of its kind. */
export const isIgnored = (key: string, object: KubeObject): boolean =>
  // Nulls deep inside objects, which we neither write nor own
  /^f:(apiGroup|topologyKeys)$/.test(key) ||
  // Upstream stores this field of an ExternalName Service, and hides it on read.
  key === 'f:internalTrafficPolicy' ||
  (key === 'internalTrafficPolicy' && at(object, 'spec.type') === 'ExternalName') ||
  // We do not serve this annotation of autoscaling/v1.
  key === 'autoscaling.alpha.kubernetes.io/current-metrics';

export const managerOf = ({ manager, operation, subresource }: ManagedFieldsEntry): string =>
  [manager, operation, subresource].join('/');

/** A write to /scale can leave upstream with two entries for one manager, one of which it then loses. */
export const hasDuplicateManagers = ({ metadata: { managedFields = [] } }: KubeObject): boolean =>
  new Set(managedFields.map(managerOf)).size < managedFields.length;

interface Context {
  kind: string;
  type: string;
  call: Call;
  /** The real server's object before the call. */
  before: KubeObject | undefined;
  ours: Reply;
  real: Reply;
}

type Predicate = (difference: Difference, context: Context) => boolean;

const at = (object: unknown, path: string): unknown =>
  path.split('.').reduce((value, key) => (value as Record<string, unknown> | undefined)?.[key], object);
const bodyOf = ({ call }: Context) => JSON.stringify(call.body ?? {});
const isApply = ({ call }: Context) => call.headers?.['content-type'] === patchTypes.apply;
const causesOf = ({ body }: Reply) => (body as Status).details?.causes ?? [];

/** Only `side` reports errors that match `pattern`, as "field: message". Also as the only reason for a rejection. */
const onlyError =
  (side: 'ours' | 'real', pattern: RegExp): Predicate =>
  (difference, context) => {
    const { ours, real } = context;
    const causes = causesOf(context[side]).filter(({ field, reason }) =>
      difference.path === 'causes' ? difference[side] === `${field} ${reason}` : true,
    );
    const decides = difference.path === 'status' && Math.min(ours.status, real.status) < 400;
    if (difference.path !== 'causes' && !decides) return false;
    return causes.length > 0 && causes.every(({ field, message }) => pattern.test(`${field}: ${message}`));
  };

function hasNullKey(shape: Shape, value: unknown, keys: readonly string[] = []): boolean {
  if (shape.kind === 'list' && Array.isArray(value)) return value.some((item) => hasNullKey(shape.items, item, keys));
  if (shape.kind !== 'object' || !isObject(value)) return false;
  return (
    keys.some((key) => value[key] === null) ||
    typeSchema(shape.type).fields.some((field) => hasNullKey(field.shape, value[field.name], field.mapKeys))
  );
}

const changedAfter134: Record<string, Predicate> = {
  "the errors for a condition's empty type or status, or duplicate type": (difference, context) =>
    difference.path === 'causes' &&
    (onlyError('ours', /^status\.conditions\[\d+\](\.(type|status): Required|: Duplicate)/)(difference, context) ||
      onlyError('real', /^status\.conditions\[\d+\]\.(type|status): (\w+ value: ""|Duplicate)/)(difference, context)),
  'a terminated container that is not in the spec cannot restart, even under restartPolicy Always': (
    difference,
    context,
  ) =>
    at(context.before, 'spec.restartPolicy') === 'Always' &&
    onlyError('ours', /^status\.\w+\[\d+\]\.state: .*non-terminated/)(difference, context),
  'the template of a suspended Job can change after its start': (difference, context) =>
    context.kind === 'Job' &&
    at(context.before, 'spec.suspend') === true &&
    at(context.before, 'status.startTime') !== undefined &&
    onlyError('real', /^spec\.template: .*field is immutable$/s)(difference, context),
};

const upstreamFaults: Record<string, Predicate> = {
  'a malformed patch is an internal error': ({ path }, { ours, real }) =>
    path === 'status' && real.status === 500 && ours.status >= 400,
  'an unparsable IP address in a dual-stack list causes internal errors': ({ path }, { real }) =>
    path === 'causes' && causesOf(real).some(({ reason }) => reason === 'InternalError'),
  "a ReplicationController's update warns about the old template": ({ path, ours, real }, { kind, before }) =>
    kind === 'ReplicationController' && !!before && path === 'warnings' && /"spec\.template\./.test(`${ours ?? real}`),
  "a CronJob's status accepts finalizers that its main endpoint rejects": (difference, context) =>
    context.kind === 'CronJob' &&
    context.call.path.includes('/status') &&
    onlyError('ours', /^metadata\.finalizers.*neither a standard finalizer/)(difference, context),
  'a new pod keeps the qosClass of its manifest': ({ path, real }, { call }) =>
    path === '.status.qosClass' && call.method === 'POST' && at(call.body, 'status.qosClass') === real,
  "a RuntimeClass's overhead is not rounded to thousandths": ({ path, ours }, { kind }) =>
    kind === 'RuntimeClass' && path.startsWith('.overhead.podFixed.') && ours === '1e-3',
  'an apply to /scale that drops the replicas still owns them': ({ path, ours }, { call, real }) =>
    call.method === 'GET' && /^\.owners\.\w+\/Apply\/scale$/.test(path) && !ours && !at(real.body, 'spec.replicas'),
};

const ourChoices: Record<string, Predicate> = {
  "the server, not the kubelet, adds a Node's new capacity to allocatable": ({ path, real }, { kind }) =>
    kind === 'Node' && /^\.(status\.|owners\..*\.f:status\.f:)allocatable/.test(path) && real === undefined,
  'a null list key in an apply counts as absent': (_, context) =>
    isApply(context) && hasNullKey({ kind: 'object', type: context.type }, context.call.body),
  "an empty list or map does not increment a NetworkPolicy's generation": ({ path, ours, real }, context) =>
    context.kind === 'NetworkPolicy' &&
    path === '.metadata.generation' &&
    real === Number(ours) + 1 &&
    /\[\]|"matchLabels":\{\}/.test(bodyOf(context)),
  'an empty list or map counts as absent where upstream forbids it': (difference, context) => {
    const empty = [...bodyOf(context).matchAll(/"(\w+)":(\[\]|\{\}|\{"[^"]*":null\})/g)].map(([, name]) => name);
    const names = empty.filter((name = '') => /^(claims|parameters|data|binaryData)$/.test(name));
    return names.length > 0 && onlyError('real', new RegExp(`\\b(${names.join('|')}): Forbidden`))(difference, context);
  },
  'an atomic list keeps its owner if only an empty list or the notation of a quantity changes': ({ path }, context) =>
    path.startsWith('.owners.') &&
    !isApply(context) &&
    (context.kind === 'LimitRange' || /\[\{[^\]]*":\[\]/.test(bodyOf(context))) &&
    ['spec', 'status', 'template'].every((field) => deepEqual(context.real.body[field], context.before?.[field])),
  "a null in a strategic merge patch of a PodDisruptionBudget's selector drops the label": ({ path }, context) =>
    context.kind === 'PodDisruptionBudget' &&
    path.startsWith('.spec.selector.matchLabels') &&
    context.call.headers?.['content-type'] === patchTypes.strategic &&
    bodyOf(context).includes(':null'),
  'a nested null has no owner': ({ path, ours }, { real }) => {
    const [, name, itself] = /^\.owners\..*\.f:(\w+)(\.\.)?$/.exec(path) ?? [];
    const isNull = new RegExp(itself ? `"${name}":\\{"\\w+":null\\}` : `"${name}":null`);
    return name !== undefined && ours === undefined && isNull.test(JSON.stringify(real.body['spec'] ?? {}));
  },
  'a JSON patch cannot remove a nested null': ({ path }, { call, before, ours, real }) =>
    path === 'status' &&
    ours.status === 422 &&
    real.status === 200 &&
    call.headers?.['content-type'] === patchTypes.json &&
    (call.body as JsonPatchOperation[]).some(
      ({ op, path: pointer }) => op === 'remove' && at(before, pointer.slice(1).replaceAll('/', '.')) === null,
    ),
  'a null time in a map is left out': ({ path }, { real }) =>
    /\bdisruptedPods\b/.test(path) && Object.values(at(real.body, 'status.disruptedPods') ?? {}).includes(null),
  // New defaults would make these immutable sources differ from the stored ones.
  'obsolete volume sources get no defaults': (difference, context) => {
    const isVolume = /^(PersistentVolume|VolumeAttachment)$/.test(context.kind);
    return (
      (difference.ours === undefined &&
        (isVolume ? /\b(rbd|azureDisk|scaleIO)\./ : /\bscaleIO\./).test(difference.path)) ||
      (isVolume && onlyError('real', /\.azureDisk\.diskURI: Unsupported/)(difference, context))
    );
  },
  'a bound PVC without requests is not also told that its spec is immutable': (difference, context) =>
    difference.path === 'causes' &&
    context.kind === 'PersistentVolumeClaim' &&
    onlyError('real', /^spec: .*\+ +"Requests": null/s)(difference, context),
};

const known = Object.entries({ ...changedAfter134, ...upstreamFaults, ...ourChoices });

/** The name of the known difference that explains `difference`. */
export const knownDifference = (difference: Difference, context: Context): string | undefined =>
  known.find(([, explains]) => explains(difference, context))?.[0];
