// The forms of a reference, and the constructors that rules are written with.

import { isObject } from '../../../base/lib/is-object.ts';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import type { LabelSelector } from '../../../kubernetes/api/generated/types.ts';
import { labelSelectorAsSelector, type Selector } from '../../../kubernetes/api/selection/labels.ts';
import { Field } from './field.ts';

export type Relation = 'owns' | 'scales' | 'selects' | 'lists' | 'routes to' | 'applies to' | 'uses';

/** Names something inside the target, such as a key or a port. */
export interface Part {
  noun: string;
  field: Field;
  /** Undefined if the target accepts any value. The target of a pod selector is a pod or a pod template. */
  definedIn(target: Field): Field[] | undefined;
}

interface Common {
  field: Field;
  kind: string;
  /** By default, that of the referring object. Empty for a cluster-scoped kind, or for any namespace. */
  namespace?: string | undefined;
  parts?: Part[];
  /** A missing target or part is not a mistake. */
  optional?: boolean;
  /** The object graph draws only the references that have one. */
  edge?: Relation | undefined;
}

export interface NameReference extends Common {
  by: 'name';
  name: string;
  /** The edge points to the referring object, as traffic flows from a Gateway to its routes. */
  reversed?: boolean;
}

export interface SelectorReference extends Common {
  by: 'selector';
  /** Undefined if it is invalid. */
  selector: Selector | undefined;
  /** The label keys that it mentions, each with its values. */
  terms: { key: Field; values: Field[] }[];
  namespaceSelector?: Selector | undefined;
  /** It selects among the pods of this Service. */
  service?: NameReference;
  /** A workload's selector, which must match its own pod template. */
  own?: boolean;
}

/** Refers to parts of the objects that match `where`. Without `where`, they are parts of the referring object. */
interface PartReference extends Common {
  by: 'part';
  where?(target: Field): boolean;
}

export type Reference = NameReference | SelectorReference | PartReference;

export interface KindRules {
  references?(root: Field): Reference[];
  /** The path of its pod template. */
  podTemplate?: string;
  /** Matches the keys of the labels that controllers add to its pods. */
  addedLabels?: RegExp;
  /** Objects that count as existing along with this one, usually because its controller creates them. */
  implies?(root: Field): NameReference[];
}

/** The reference rules, by qualified kind. */
export type Rules = Readonly<Record<string, KindRules>>;

export const clusterScoped = { namespace: '' };

export const byName = (field: Field, kind: string, options?: Partial<NameReference>): NameReference => ({
  by: 'name',
  field,
  kind,
  name: field.text,
  ...options,
});

export const namesAt = (root: Field, path: string, kind: string, options?: Partial<NameReference>): NameReference[] =>
  root.all(path).map((field) => byName(field, kind, options));

export const partsAt = (root: Field, path: string, noun: string, definedIn: Part['definedIn']): Part[] =>
  root.all(path).map((field) => ({ noun, field, definedIn }));

/** A `{name, namespace}` object, whose `kind` and `group`, `apiGroup` or `apiVersion` override `defaultKind`. */
export function byObject(ref: Field, defaultKind: string, options?: Partial<NameReference>): NameReference {
  const [kindName = '', ...groupLabels] = defaultKind.split('.');
  const kind = ref.get('kind').text || kindName;
  const group = ref.all('group|apiGroup')[0]?.text ?? groupLabels.join('.');
  // `qualifiedKind` reads only the group, so the version may be missing.
  const apiVersion = ref.get('apiVersion').text || `${group}/`;
  return byName(ref.get('name'), qualifiedKind({ apiVersion, kind }), {
    namespace: ref.get('namespace').text || undefined,
    ...options,
  });
}

export const labelsIn = (map: Field): Record<string, string> =>
  Object.fromEntries(map.children.map(({ key, text }) => [key, text]));

/** The key of a map's entry, as a value. */
function keyOf({ key, path }: Field): Field {
  const isKey = true;
  return new Field(key, path, isKey);
}

/** Undefined if the selector is invalid. */
function parseSelector(field: Field, labels: Field, expressions: Field[]): Selector | undefined {
  if (!isObject(field.value) || !isObject(labels.value ?? {})) return undefined;
  if (labels.children.some(({ value }) => typeof value === 'object')) return undefined;
  const matchExpressions = expressions.map((each) => ({
    key: each.get('key').text,
    operator: each.get('operator').text,
    values: each.all('values').map(({ text }) => text),
  }));
  try {
    return labelSelectorAsSelector({ matchLabels: labelsIn(labels), matchExpressions } as LabelSelector);
  } catch {
    return undefined;
  }
}

function selectorReference(field: Field, kind: string, labels: Field, expressions: Field[]): SelectorReference {
  const terms = [
    ...labels.children.map((label) => ({ key: keyOf(label), values: [label] })),
    ...expressions.map((each) => ({ key: each.get('key'), values: each.all('values') })),
  ];
  return { by: 'selector', field, kind, terms, selector: parseSelector(field, labels, expressions) };
}

/** LabelSelector objects. */
export const selectorsAt = (root: Field, path: string, kind: string, options?: Partial<SelectorReference>) =>
  root.all(path).map((field): SelectorReference => {
    const reference = selectorReference(field, kind, field.get('matchLabels'), field.all('matchExpressions'));
    // With an unknown field, it would appear to select everything.
    const hasUnknownField = field.children.some(({ key }) => key !== 'matchLabels' && key !== 'matchExpressions');
    if (hasUnknownField) reference.selector = undefined;
    return { ...reference, ...options };
  });

/** Selectors that are plain maps of labels. An empty one counts as absent. */
export const labelMapsAt = (root: Field, path: string, kind: string, options?: Partial<SelectorReference>) =>
  root
    .all(path)
    .filter(({ children }) => children.length > 0)
    .map((field): SelectorReference => ({ ...selectorReference(field, kind, field, []), ...options }));

/** The keys of a ConfigMap or Secret. */
export const dataKeys = (target: Field): Field[] =>
  target.all('data|binaryData|stringData').flatMap(({ children }) => children.map(keyOf));

export const servicePortsAt = (root: Field, path: string, by: 'name' | 'port' = 'port'): Part[] =>
  partsAt(root, path, 'port', (service) =>
    service.get('spec.externalName').text ? undefined : service.all(`spec.ports.${by}`),
  );

export function lacksPart(target: Field, { field, definedIn }: Part): boolean {
  if (field.text === '') return false;
  const defined = definedIn(target);
  return defined !== undefined && !defined.some(({ text }) => text === field.text);
}
