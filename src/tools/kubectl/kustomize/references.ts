// Updates references to renamed objects, such as a pod's volume to a ConfigMap that gained a hash.

import { isObject } from '../../../base/lib/is-object.ts';
import { fieldsOf } from './field-specs.ts';
import { hasKind, type Item, idOf, idText, namespaceOf } from './item.ts';
import type { Container, Place } from './paths.ts';
import type { Configuration } from './schema.ts';

const originalNamespace = (item: Item) => namespaceOf(item.previous[0] ?? idOf(item.object));
const currentNamespace = (item: Item) => namespaceOf(idOf(item.object));

function isVisible(target: Item, referrer: Item): boolean {
  const from = currentNamespace(referrer);
  const to = currentNamespace(target);
  const { subjects } = referrer.object;
  if (!from || !to || from === to) return true;
  return (
    target.object.kind === 'ServiceAccount' &&
    Array.isArray(subjects) &&
    subjects.some((each) => each?.namespace === to)
  );
}

/** Whether two objects went through the same overlays, as far as their prefixes and suffixes show. */
const sameAffixes = (a: Item, b: Item, { allowNone }: { allowNone: boolean }) =>
  (['prefixes', 'suffixes'] as const).every((key) => {
    const shared = Math.min(a[key].length, b[key].length);
    return (allowNone && shared === 0) || a[key].slice(-shared).join() === b[key].slice(-shared).join();
  });

function select(candidates: Item[], referrer: Item, name: unknown) {
  let found = candidates.filter((item) => item.previous.some((id) => id.name === name) && isVisible(item, referrer));
  if (found.length > 1) found = found.filter((item) => sameAffixes(item, referrer, { allowNone: true }));
  if (found.length > 1) found = found.filter((item) => sameAffixes(item, referrer, { allowNone: false }));
  const ids = found.map(({ object }) => idOf(object));
  const names = new Set(ids.map((id) => id.name));
  if (names.size > 1) {
    const referrerId = idText(idOf(referrer.object));
    const referrals = ids.map(idText).join(', ');
    throw new Error(`updating name reference in '${referrerId}': found multiple possible referrals: ${referrals}`);
  }
  return ids[0];
}

/** A reference is a name, a mapping with a name and optional namespace, or a list of either. */
function update({ holder, key }: Place, referrer: Item, candidates: Item[], all: Item[]): void {
  const value = holder[key];
  if (Array.isArray(value)) {
    for (const index of value.keys())
      update({ holder: value as unknown as Container, key: index }, referrer, candidates, all);
  } else if (isObject(value)) {
    const { name, namespace } = value;
    // The namespace is an original one if any object started there, and otherwise a current one.
    const isOriginal = all.some((item) => originalNamespace(item) === namespace && isVisible(item, referrer));
    const namespaceOfItem = isOriginal ? originalNamespace : currentNamespace;
    const id = select(
      candidates.filter((item) => !namespace || namespaceOfItem(item) === namespace),
      referrer,
      name,
    );
    if (!id) return;
    value['name'] = id.name;
    if (id.namespace) value['namespace'] = id.namespace;
  } else {
    const isRoleRef = holder === referrer.object['roleRef'];
    const ofKind = candidates.filter(({ object }) => !isRoleRef || object.kind === holder['kind']);
    holder[key] = select(ofKind, referrer, value)?.name ?? value;
  }
}

export function followNames(items: Item[], { nameReference = [] }: Configuration): void {
  for (const { fieldSpecs = [], ...gvk } of nameReference) {
    const candidates = items.filter(({ previous }) => previous.some((id) => hasKind(id, gvk)));
    if (candidates.length === 0) continue;
    const specs = fieldSpecs.map((spec) => ({ ...spec, create: false }));
    for (const item of items) {
      for (const place of fieldsOf(item.object, specs)) update(place, item, candidates, items);
    }
  }
}
