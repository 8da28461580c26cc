// Applies a patch without a server, for --local, --dry-run=client and --overrides.

import { applyJsonPatch, applyMergePatch, applyStrategicMergePatch } from '../../../kubernetes/api/patch/index.ts';
import { parseJsonPatch } from '../../../kubernetes/api/patch/json-patch.ts';
import { groupVersion, resources } from '../../../kubernetes/api/resources.ts';
import type { KubeObject } from '../object.ts';
import { patchTypes } from '../resource/helper.ts';

export function patchLocally(object: KubeObject, type: string, given: unknown): KubeObject {
  const body = typeof given === 'string' ? (JSON.parse(given) as unknown) : given;
  if (type === patchTypes.json) return applyJsonPatch(object, parseJsonPatch(body));
  const known = resources.find((each) => groupVersion(each) === object.apiVersion && each.kind === object.kind);
  return type === patchTypes.strategic && known
    ? applyStrategicMergePatch(known.type, object, body)
    : (applyMergePatch(object, body) as KubeObject);
}
