// Schemas of kustomization.yaml and Chart.yaml, derived from the field tables that kustomize and Helm decode with.

import { isObject } from '../../../base/lib/is-object.ts';
import { metadataShape } from '../../helm/chart/metadata.ts';
import { kustomization } from '../../kubectl/kustomize/schema.ts';
import { type Schema, SchemaNode } from '../../kubectl/rest/openapi.ts';
import { originalName } from '../buffer-names.ts';
import { isKustomizationName } from '../limits.ts';

/** By field path: a description, then the allowed values, if they are limited. */
type Notes = Record<string, string | [string, ...string[]]>;

const generatorNotes = (field: string, kind: string): Notes => ({
  [field]: `${kind}s to generate. Their names end in a hash of the content, so a change rolls out new pods.`,
  [`${field}.behavior`]: [`What to do with a ${kind} of this name from a base.`, 'create', 'merge', 'replace'],
  [`${field}.literals`]: 'Entries as KEY=VALUE.',
  [`${field}.files`]: 'Files that each become an entry, as PATH or KEY=PATH.',
  [`${field}.envs`]: 'Files with one KEY=VALUE entry per line.',
});

const kustomizationNotes: Notes = {
  apiVersion: [
    'v1beta1 for a Kustomization, v1alpha1 for a Component.',
    'kustomize.config.k8s.io/v1beta1',
    'kustomize.config.k8s.io/v1alpha1',
  ],
  kind: ['A Component is an optional feature that overlays can include.', 'Kustomization', 'Component'],
  resources: 'Manifest files, and directories that contain a kustomization.',
  components: 'Directories of Components to apply to the resources.',
  namespace: 'The namespace to set on all namespaced resources.',
  namePrefix: 'Prepended to the names of resources, and to references to them.',
  nameSuffix: 'Appended to the names of resources, and to references to them.',
  labels: 'Labels to add to all resources.',
  'labels.includeSelectors': "Also adds them to selectors and pod templates. A Deployment's selector is immutable.",
  'labels.includeTemplates': 'Also adds them to pod templates.',
  commonAnnotations: 'Annotations to add to all resources.',
  images: 'Overrides the name, tag or digest of container images.',
  'images.name': 'The image to match, without its tag.',
  replicas: 'Overrides the replica count of workloads, by name.',
  patches: 'Strategic merge patches or JSON patches.',
  'patches.path': 'The file that contains the patch.',
  'patches.patch': 'The patch, inline.',
  'patches.target': 'Selects the resources to patch. A JSON patch requires it.',
  ...generatorNotes('configMapGenerator', 'ConfigMap'),
  ...generatorNotes('secretGenerator', 'Secret'),
  generatorOptions: 'Options for all generated ConfigMaps and Secrets.',
  replacements: 'Copies the value of one field into fields of other resources.',
  configurations: 'Files that list further fields for the transformers to change.',
  generators: 'Files that configure generator plugins.',
  transformers: 'Files that configure transformer plugins.',
  sortOptions: 'The order of resources in the output.',
  bases: 'Deprecated: use resources.',
  commonLabels: 'Deprecated: use labels with includeSelectors.',
  imageTags: 'Deprecated: use images.',
  patchesJson6902: 'Deprecated: use patches.',
  patchesStrategicMerge: 'Deprecated: use patches.',
  vars: 'Deprecated: use replacements.',
};

const chartNotes: Notes = {
  apiVersion: ['The chart format: v2 since Helm 3.', 'v2', 'v1'],
  name: 'The name of the chart.',
  version: 'The semantic version of the chart, such as 0.1.0.',
  appVersion: 'The version of the packaged application, often used as the default image tag.',
  description: 'A summary that helm search shows.',
  type: ['A library chart only provides templates to other charts.', 'application', 'library'],
  kubeVersion: 'The range of supported Kubernetes versions, such as ">=1.30.0".',
  dependencies: 'Subcharts that are installed with this chart.',
  'dependencies.version': 'A version or a range, such as ^1.2.0.',
  'dependencies.repository': 'The URL of a chart repository, or a file:// path.',
  'dependencies.condition': 'The path of a value that enables the subchart, such as redis.enabled.',
  'dependencies.alias': 'Another name for the subchart, so that it can be included twice.',
  'dependencies.import-values': 'Values of the subchart to copy into those of this chart.',
};

/** The field tables give a leaf's type as the name of a Go type (kustomize) or as a zero value (Helm). */
const leaves = new Map<unknown, Schema>([
  ['string', { type: 'string' }],
  ['bool', { type: 'boolean' }],
  ['int64', { type: 'integer' }],
  ['map[string]string', { type: 'object', additionalProperties: { type: 'string' } }],
  // Helm converts any scalar to a string.
  ['', { type: 'string', oneOf: [{ type: 'string' }, { type: 'number' }, { type: 'boolean' }] }],
  [false, { type: 'boolean' }],
]);

function convert(shape: unknown, notes: Notes, prefix = ''): Schema {
  if (Array.isArray(shape)) return { type: 'array', items: convert(shape[0], notes, prefix) };
  if (!isObject(shape)) return leaves.get(shape) ?? {};
  const { $, ...fields } = shape;
  const properties = Object.entries(fields).map(([name, field]): [string, Schema] => {
    const [description = '', ...values] = [notes[prefix + name] ?? []].flat();
    return [
      name,
      { ...convert(field, notes, `${prefix}${name}.`), description, ...(values.length > 0 && { enum: values }) },
    ];
  });
  return {
    type: 'object',
    ...(properties.length > 0 ? { properties: Object.fromEntries(properties) } : { additionalProperties: true }),
  };
}

export const toolSchemas = {
  Kustomization: new SchemaNode({}, convert(kustomization, kustomizationNotes)),
  Chart: new SchemaNode({}, { ...convert(metadataShape, chartNotes), required: ['name', 'version'] }),
};

const nonKustomizeGroup = /^(?!kustomize\.config\.k8s\.io\/).*\//;

export function toolOf(file: string, apiVersion?: unknown): keyof typeof toolSchemas | undefined {
  const name = originalName(file);
  if (/(^|\/)Chart\.yaml$/.test(name)) return 'Chart';
  // Flux has a custom resource named Kustomization, which is often stored under the same file name.
  const isCustom = typeof apiVersion === 'string' && nonKustomizeGroup.test(apiVersion);
  return !isCustom && isKustomizationName(name) ? 'Kustomization' : undefined;
}
