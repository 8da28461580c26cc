import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { asJson, at, clone, type KubeObject, put } from '../object.ts';

/** One side of a diff. A Secret's values are masked, and marked where they differ from those of the other side. */
export function diffSide(
  side: 'before' | 'after',
  object: KubeObject | undefined,
  other: KubeObject | undefined,
  show = { managedFields: false, secrets: false },
): string {
  if (!object) return '';
  const copy = clone(object);
  if (!show.managedFields) delete copy.metadata.managedFields;
  if (!show.secrets && copy.kind === 'Secret')
    for (const [key, value] of Object.entries(copy['data'] ?? {})) {
      const otherValue = at(other, 'data', key) ?? value;
      put(copy, ['data', key], otherValue === value ? '***' : `*** (${side})`);
    }
  return toYaml(asJson(copy));
}
