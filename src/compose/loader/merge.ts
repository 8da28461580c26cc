// Applies a Compose file on top of the files before it.

import { isObject } from '../../lib/is-object.ts';
import { mapValues, type Path } from './rules.ts';
import type { Source } from './source.ts';

/** The lists that an override replaces instead of extending. */
const replacedLists = ['command', 'entrypoint', 'test'];

/** Mounts with the same target replace each other. Other items do so only if they are equal. */
function identityOf(item: unknown, field: string): unknown {
  if (field !== 'ports' && isObject(item) && item['target']) return item['target'];
  return JSON.stringify(item);
}

function mergeLists(base: unknown[], override: unknown[], field: string): unknown[] {
  if (replacedLists.includes(field)) return override;
  const items = new Map<unknown, unknown>();
  for (const item of [...base, ...override]) items.set(identityOf(item, field), item);
  return [...items.values()];
}

/** `override` is the value at `path` in `source`. A value that it resets becomes undefined. */
export function merge(base: unknown, override: unknown, source: Source, path: Path = []): unknown {
  if (base === undefined) return override;

  const { tag } = source.find(path);
  if (tag === '!reset') return undefined;
  if (tag === '!override') return override;

  if (isObject(base) && override === null) return base;
  if (isObject(base) && isObject(override)) {
    const changed = mapValues(override, (value, key) => merge(base[key], value, source, [...path, key]));
    return { ...base, ...changed };
  }
  if (Array.isArray(base) && Array.isArray(override)) {
    return mergeLists(base, override, String(path.at(-1)));
  }
  return override;
}
