// pods/ephemeralcontainers and pods/resize each change only their own part of the spec (podEphemeralContainersStrategy
// and podResizeStrategy; ValidatePodEphemeralContainersUpdate, ValidatePodResize).

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { type FieldError, type FieldErrorList, forbidden, invalid, path } from '../../api/field-error.ts';
import type { Container, Pod, PodSpec, ResourceRequirements } from '../../api/generated/types.ts';
import { qosClass } from '../../api/helpers/qos.ts';
import { describeChange, validateWholePod } from '../../api/validation/index.ts';
import { deepCopy, type KubeObject } from '../object.ts';
import type { SubresourceStrategy } from '../registry/strategy.ts';

const spec = path('spec');
/** An error about the whole pod, which has no field path upstream. */
const refusal = (detail: string): FieldError => ({ ...forbidden(spec, detail), field: '' });
const mirror = 'kubernetes.io/config.mirror';
const asPod = (object: KubeObject) => object as unknown as Pod;
const isStatic = (pod: Pod): boolean => pod.metadata.annotations?.[mirror] !== undefined;

/** Resets `object` to `old`, except for managedFields and the fields that `take` copies. */
function restrictUpdate(object: KubeObject, old: KubeObject, take: (to: Pod, from: Pod) => void): void {
  const from = asPod(deepCopy(object));
  const { managedFields } = object.metadata;
  for (const field of Object.keys(object)) if (!(field in old)) delete object[field];
  Object.assign(object, deepCopy(old));
  if (managedFields) object.metadata.managedFields = managedFields;
  take(asPod(object), from);
}

export const ephemeralContainers: SubresourceStrategy = {
  prepare(object, old) {
    restrictUpdate(object, old, (to, from) => {
      if (from.spec.ephemeralContainers?.length) to.spec.ephemeralContainers = from.spec.ephemeralContainers;
      else delete to.spec.ephemeralContainers;
    });
  },
  validate(object, old) {
    const pod = asPod(object);
    const before = asPod(old);
    if (isStatic(before)) return [refusal('static pods do not support ephemeral containers')];
    const errors: FieldErrorList = [];
    validateWholePod(errors, pod, before);
    const at = spec.child('ephemeralContainers');
    const current = pod.spec.ephemeralContainers ?? [];
    for (const previous of before.spec.ephemeralContainers ?? []) {
      const after = current.find(({ name }) => name === previous.name);
      const what = `existing ephemeral containers ${JSON.stringify(previous.name)}`;
      if (!after) errors.push(forbidden(at, `${what} may not be removed\n`));
      else if (!deepEqual(after, previous))
        errors.push(forbidden(at, `${what} may not be changed\n${describeChange(previous, after).join('\n')}`));
    }
    return errors;
  },
};

const lists = ['containers', 'initContainers'] as const;

/** Copies new resources onto the old containers. If the names differ, returns `updated`, which fails validation. */
function takeResources(old: readonly Container[], updated: readonly Container[]): Container[] {
  if (old.length !== updated.length || old.some(({ name }, i) => updated[i]?.name !== name)) return [...updated];
  return old.map((container, i) => {
    const { resources, resizePolicy, ...rest } = container;
    const wanted = updated[i] as Container;
    const policy = wanted.resizePolicy ?? resizePolicy;
    // An absent and an empty field are the same to upstream.
    return {
      ...rest,
      ...((wanted.resources ?? resources) && { resources: wanted.resources ?? {} }),
      ...(policy && { resizePolicy: policy }),
    };
  });
}

const resizable = ['cpu', 'memory'];

function anyRemoved(updated: Record<string, string> = {}, old: Record<string, string> = {}): boolean {
  return Object.keys(old).some((name) => updated[name] === undefined);
}

/** The resource requirements that cannot be resized. */
function fixedPart({ requests = {}, limits = {}, claims = [] }: ResourceRequirements = {}): unknown {
  const fixed = (list: Record<string, string>) =>
    Object.fromEntries(Object.entries(list).filter(([name]) => !resizable.includes(name)));
  return { requests: fixed(requests), limits: fixed(limits), claims };
}

const hasPodLevelResources = ({ resources }: PodSpec): boolean =>
  Object.keys(resources?.requests ?? {}).length + Object.keys(resources?.limits ?? {}).length > 0;

/** spec.resources can be added or changed, but not removed. */
function podLevelErrors(errors: FieldErrorList, updated: PodSpec, old: PodSpec): void {
  if (!hasPodLevelResources(updated) && !hasPodLevelResources(old)) return;
  const at = spec.child('resources');
  if (old.resources && !updated.resources) {
    errors.push(forbidden(at, 'pod-level resources cannot be removed'));
    return;
  }
  for (const field of ['requests', 'limits'] as const)
    if (anyRemoved(updated.resources?.[field], old.resources?.[field]))
      errors.push(forbidden(at.child(field), `pod-level resource ${field} cannot be removed`));
  if (!deepEqual(fixedPart(updated.resources), fixedPart(old.resources)))
    errors.push(forbidden(spec, 'only cpu and memory resources are mutable at pod-level'));
}

/** Whether both specs have the same containers in the same order. Adds errors if not. */
function sameContainers(errors: FieldErrorList, updated: PodSpec, old: PodSpec): boolean {
  const before = errors.length;
  for (const list of lists) {
    const after = updated[list] ?? [];
    const previous = old[list] ?? [];
    if (after.length !== previous.length) {
      errors.push(forbidden(spec.child(list), `${list} may not be added or removed on resize`));
      continue;
    }
    for (const [i, { name }] of previous.entries()) {
      if (after[i]?.name === name) continue;
      const at = spec.child(list).index(i).child('name');
      errors.push(forbidden(at, `${list} may not be renamed or reordered on resize`));
    }
  }
  return errors.length === before;
}

const withoutResources = ({ resources: _, ...rest }: Container): unknown => rest;

function removedResourceErrors(errors: FieldErrorList, updated: PodSpec, old: PodSpec): void {
  for (const list of ['initContainers', 'containers'] as const) {
    for (const [i, previous] of (old[list] ?? []).entries()) {
      if (list === 'initContainers' && previous.restartPolicy !== 'Always') continue;
      for (const field of ['requests', 'limits'] as const) {
        if (!anyRemoved(updated[list]?.[i]?.resources?.[field], previous.resources?.[field])) continue;
        const at = spec.child(list).index(i).child('resources', field);
        errors.push(forbidden(at, `resource ${field} cannot be removed`));
      }
    }
  }
}

function immutableFieldErrors(errors: FieldErrorList, updated: PodSpec, old: PodSpec): void {
  for (const list of lists) {
    for (const [i, previous] of (old[list] ?? []).entries()) {
      const after = updated[list]?.[i] as Container;
      const same = deepEqual(withoutResources(after), withoutResources(previous));
      const isOnlyResized = same && deepEqual(fixedPart(after.resources), fixedPart(previous.resources));
      if (list === 'containers') {
        if (!isOnlyResized) errors.push(forbidden(spec, 'only cpu and memory resources are mutable'));
      } else if (previous.restartPolicy === 'Always') {
        const detail = 'only cpu and memory resources for init or sidecar containers are mutable';
        if (!isOnlyResized) errors.push(forbidden(spec.child(list).index(i), detail));
      } else if (!same || !deepEqual(after.resources ?? {}, previous.resources ?? {}))
        errors.push(forbidden(spec, 'resources for non-sidecar init containers are immutable'));
    }
  }
}

export const resize: SubresourceStrategy = {
  prepare(object, old) {
    restrictUpdate(object, old, (to, from) => {
      const target = to.spec;
      if (lists.some((list) => (target[list] ?? []).length !== (from.spec[list] ?? []).length)) {
        to.spec = from.spec;
        return;
      }
      for (const list of lists)
        if (target[list]) target[list] = takeResources(target[list] ?? [], from.spec[list] ?? []);
      if (from.spec.resources) target.resources = from.spec.resources;
      else delete target.resources;
    });
  },
  validate(object, old) {
    const pod = asPod(object);
    const before = asPod(old);
    if (isStatic(before)) return [refusal('static pods cannot be resized')];
    if (before.spec.os?.name === 'windows') return [refusal('windows pods cannot be resized')];
    const errors: FieldErrorList = [];
    validateWholePod(errors, pod, before);
    const oldQosClass = before.status?.qosClass ?? qosClass(before.spec);
    if (oldQosClass !== qosClass(pod.spec))
      errors.push(invalid(spec, oldQosClass, 'Pod QOS Class may not change as a result of resizing'));
    podLevelErrors(errors, pod.spec, before.spec);
    if ((before.status?.nodeAllocatableResourceClaimStatuses ?? []).length > 0)
      errors.push(forbidden(spec, 'pods with node allocatable resource claims cannot be resized'));
    if (sameContainers(errors, pod.spec, before.spec)) {
      removedResourceErrors(errors, pod.spec, before.spec);
      immutableFieldErrors(errors, pod.spec, before.spec);
    }
    return errors;
  },
};
