// The fields of a kustomization, decoded as by Go's strict JSON decoder: names match in any case, null means unset, and
// an unknown field or a wrong type is an error.

import { isObject } from '../../../base/lib/is-object.ts';
import { HintedError } from '../cli/errors.ts';

interface Scalars {
  string: string;
  bool: boolean;
  int64: number;
  'map[string]string': Record<string, string>;
  any: unknown;
}

/** `$` is the name of the Go struct, for messages. */
export type Schema = keyof Scalars | readonly [Schema] | { $: string };

export type Decoded<S> = S extends keyof Scalars
  ? Scalars[S]
  : S extends readonly [infer Item]
    ? Decoded<Item>[]
    : { -readonly [K in Exclude<keyof S, '$'>]?: Decoded<S[K]> };

function goType(schema: Schema): string {
  if (typeof schema === 'string') return schema;
  if ('$' in schema) return `types.${schema.$}`;
  return `[]${goType(schema[0])}`;
}

function jsonType(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  return typeof value === 'boolean' ? 'bool' : typeof value;
}

/** With `convertsScalars`, a number or boolean is read as its text where a string is expected. */
export function decode<S extends Schema>(root: S, document: unknown, { convertsScalars = false } = {}): Decoded<S> {
  const read = (schema: Schema, value: unknown, struct: string, path: string): unknown => {
    if (schema === 'any' || schema === jsonType(value)) return value;
    if (schema === 'int64' && Number.isInteger(value)) return value;
    if (value === null) return schema === 'string' ? '' : {};
    const lacksQuotes = schema === 'string' && typeof value !== 'object';
    if (lacksQuotes && convertsScalars) return String(value);
    if (Array.isArray(schema) && Array.isArray(value)) return value.map((item) => read(schema[0], item, struct, path));
    if (schema === pairs && isObject(value))
      return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, read('string', item, struct, path)]));
    if (typeof schema === 'string' || !('$' in schema) || !isObject(value)) {
      const target = path ? `struct field ${struct}${path}` : 'value';
      const message = `json: cannot unmarshal ${jsonType(value)} into Go ${target} of type ${goType(schema)}`;
      throw lacksQuotes ? new HintedError(message, `Put the value of ${path.slice(1)} in quotes.`) : new Error(message);
    }

    const { $: structName, ...fields } = schema;
    const decoded: Record<string, unknown> = {};
    for (const [key, item] of Object.entries(value)) {
      const field = Object.entries<Schema>(fields).find(([name]) => name.toLowerCase() === key.toLowerCase());
      if (!field) throw new Error(`json: unknown field ${JSON.stringify(key)}`);
      const [name, fieldSchema] = field;
      if (item !== null) decoded[name] = read(fieldSchema, item, structName, `${path}.${name}`);
    }
    return decoded;
  };
  return read(root, document, '', '') as Decoded<S>;
}

export const pairs = 'map[string]string';
export const strings = ['string'] as const;
export const header = { apiVersion: 'string', kind: 'string', metadata: 'any' } as const;

const gvk = { group: 'string', version: 'string', kind: 'string' } as const;
const id = { ...gvk, name: 'string', namespace: 'string' } as const;
const selector = { $: 'Selector', ...id, labelSelector: 'string', annotationSelector: 'string' } as const;
const fieldOptions = {
  $: 'FieldOptions',
  delimiter: 'string',
  index: 'int64',
  encoding: 'string',
  create: 'bool',
} as const;
const generatorOptions = {
  $: 'GeneratorOptions',
  labels: pairs,
  annotations: pairs,
  disableNameSuffixHash: 'bool',
  immutable: 'bool',
} as const;
const variable = {
  $: 'Var',
  name: 'string',
  objref: { $: 'Target', ...id, apiVersion: 'string' },
  fieldref: { $: 'FieldSelector', fieldPath: 'string' },
} as const;

export const fieldSpecs = [{ $: 'FieldSpec', ...gvk, path: 'string', create: 'bool' }] as const;
export const image = {
  $: 'Image',
  name: 'string',
  newName: 'string',
  newTag: 'string',
  tagSuffix: 'string',
  digest: 'string',
} as const;
export const replica = { $: 'Replica', name: 'string', count: 'int64' } as const;
export const patch = {
  $: 'Patch',
  path: 'string',
  patch: 'string',
  target: selector,
  options: { $: 'PatchArgs', allowNameChange: 'bool', allowKindChange: 'bool' },
} as const;
const configMapGenerator = {
  $: 'GeneratorArgs',
  name: 'string',
  namespace: 'string',
  behavior: 'string',
  files: strings,
  literals: strings,
  envs: strings,
  env: 'string',
  options: generatorOptions,
} as const;
export const generator = { ...configMapGenerator, type: 'string' } as const;
export const replacement = {
  $: 'ReplacementField',
  path: 'string',
  source: { $: 'SourceSelector', ...id, fieldPath: 'string', options: fieldOptions },
  sourceValue: 'string',
  targets: [{ $: 'TargetSelector', select: selector, reject: [selector], fieldPaths: strings, options: fieldOptions }],
} as const;

export const configuration = {
  $: 'TransformerConfig',
  namePrefix: fieldSpecs,
  nameSuffix: fieldSpecs,
  namespace: fieldSpecs,
  commonLabels: fieldSpecs,
  templateLabels: fieldSpecs,
  commonAnnotations: fieldSpecs,
  images: fieldSpecs,
  replicas: fieldSpecs,
  varReference: fieldSpecs,
  nameReference: [{ $: 'NameBackReferences', ...gvk, fieldSpecs }],
} as const;

export const kustomization = {
  $: 'Kustomization',
  ...header,
  resources: strings,
  bases: strings,
  components: strings,
  configurations: strings,
  generators: strings,
  transformers: strings,
  namespace: 'string',
  namePrefix: 'string',
  nameSuffix: 'string',
  commonLabels: pairs,
  commonAnnotations: pairs,
  labels: [{ $: 'Label', pairs, includeSelectors: 'bool', includeTemplates: 'bool', fields: fieldSpecs }],
  images: [image],
  imageTags: [image],
  replicas: [replica],
  patches: [patch],
  patchesJson6902: [patch],
  patchesStrategicMerge: strings,
  configMapGenerator: [configMapGenerator],
  secretGenerator: [generator],
  generatorOptions,
  replacements: [replacement],
  vars: [variable],
  sortOptions: {
    $: 'SortOptions',
    order: 'string',
    legacySortOptions: { $: 'LegacySortOptions', orderFirst: strings, orderLast: strings },
  },
  buildMetadata: strings,
  openapi: pairs,
  crds: strings,
  validators: strings,
  helmCharts: ['any'],
  helmChartInflationGenerator: ['any'],
  helmGlobals: 'any',
} as const;

export type Kustomization = Decoded<typeof kustomization>;
export type Configuration = Decoded<typeof configuration>;
export type FieldSpec = Decoded<(typeof fieldSpecs)[0]>;
export type Selector = Decoded<typeof selector>;
export type Patch = Decoded<typeof patch>;
export type Image = Decoded<typeof image>;
export type Replica = Decoded<typeof replica>;
export type GeneratorArgs = Decoded<typeof generator>;
export type Replacement = Decoded<typeof replacement>;
export type FieldOptions = Decoded<typeof fieldOptions>;
export type Var = Decoded<typeof variable>;
