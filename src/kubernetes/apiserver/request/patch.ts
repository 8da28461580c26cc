// Applies JSON, merge and strategic merge patches.

import { isObject } from '../../../base/lib/is-object.ts';
import { invalid, path } from '../../api/field-error.ts';
import { applyPatch, conversionError, goMap, patchTypes } from '../../api/patch/index.ts';
import type { FieldValidation } from '../../api/serializer/decode.ts';
import { newInvalid } from '../../api/status.ts';
import type { KubeObject } from '../object.ts';
import type { ResourceInfo } from '../registry/resource.ts';
import { bodyText } from './body.ts';
import { readOther, toTypedObject } from './decode.ts';

/** Patches `current` and decodes the result as the same type. Throws BadRequest, Invalid. */
export function patchObject(
  resource: ResourceInfo,
  mediaType: string,
  current: KubeObject,
  patch: string,
  validation: FieldValidation,
  warnings: Set<string>,
  subresource = '',
): KubeObject {
  if (current.kind !== resource.kind) return readOther(applyPatch(mediaType, '', current, patch).object);
  const { object, strictErrors } = patchAs(mediaType, resource.type, current, patch);
  const strategic = mediaType === patchTypes.strategic;
  const refuse = (why: string) => {
    const shown = strategic ? goMap(JSON.parse(patch)) : JSON.stringify(inKeyOrder(object));
    const detail = strategic ? conversionError(why) : why;
    return newInvalid({ group: '', kind: '' }, '', [invalid(path('patch'), shown, detail)]);
  };
  const { spec } = current;
  const isPodStatus = subresource === 'status' && resource.type === 'Pod';
  if (!isPodStatus || !isObject(object) || object['spec'] !== spec)
    return toTypedObject(resource, { value: object, strictErrors }, validation, warnings, refuse);
  // Fast path for kubelet status patches: the spec is already decoded, cannot change, and affects no status default.
  const patched = toTypedObject(
    resource,
    { value: { ...object, spec: null }, strictErrors },
    validation,
    warnings,
    refuse,
  );
  patched['spec'] = spec;
  return patched;
}

/** A strategic merge patch cannot change the kind: Ansible patches a Scale with kind "Deployment". */
function patchAs(mediaType: string, type: string, current: KubeObject, patch: string): ReturnType<typeof applyPatch> {
  const patched = applyPatch(mediaType, type, current, patch);
  if (mediaType !== patchTypes.strategic || !isObject(patched.object)) return patched;
  return { ...patched, object: { ...patched.object, kind: current.kind, apiVersion: current.apiVersion } };
}

const inKeyOrder = (object: object): object =>
  Object.fromEntries(Object.entries(object).sort(([a], [b]) => (a < b ? -1 : 1)));

export function patchScale(mediaType: string, current: KubeObject, bytes: Uint8Array): unknown {
  return patchAs(mediaType, 'Scale', current, bodyText(bytes)).object;
}
