// The plugins of `apiVersion: builtin`, which `transformers` and `generators` configure.

import { messageOf } from '../../../base/lib/errors.ts';
import type { KubeObject } from '../object.ts';
import { generate } from './generators.ts';
import type { Item } from './item.ts';
import type { Loader } from './loader.ts';
import { applyPatch, fileOrInline } from './patches.ts';
import { applyReplacements } from './replacements.ts';
import {
  type Decoded,
  decode,
  fieldSpecs,
  generator,
  header,
  image,
  pairs,
  patch,
  replacement,
  replica,
  strings,
} from './schema.ts';
import { addAffixes, addPairs, setImage, setNamespace, setReplicas } from './transformers.ts';

type Plugin<Config = KubeObject> = (items: Item[], config: Config, loader: Loader) => void | Promise<void>;

/** Makes a plugin that decodes its configuration with the schema `fields`, and then calls `run`. */
const plugin =
  <const Fields extends object>(fields: Fields, run: Plugin<Decoded<Fields> & Pick<KubeObject, 'metadata'>>): Plugin =>
  (items, config, loader) => {
    const decoded = decode({ ...header, ...fields, $: config.kind }, config, { convertsScalars: true });
    return run(items, decoded as Parameters<typeof run>[1], loader);
  };

const dataGenerator = (kind: 'ConfigMap' | 'Secret') =>
  plugin(generator, (items, { metadata: { name, namespace }, ...args }, loader) =>
    generate(items, loader, kind, { name, namespace, ...args }),
  );

const affixes: Plugin<{ prefix?: string; suffix?: string; fieldSpecs?: Decoded<typeof fieldSpecs> }> = (
  items,
  config,
) => {
  if (!config.fieldSpecs) throw new Error('fieldSpecs is not expected to be nil');
  addAffixes(items, config, config.fieldSpecs);
};

const plugins: Record<'generators' | 'transformers', Record<string, Plugin>> = {
  generators: { ConfigMapGenerator: dataGenerator('ConfigMap'), SecretGenerator: dataGenerator('Secret') },
  transformers: {
    AnnotationsTransformer: plugin({ annotations: pairs, fieldSpecs }, (items, config) =>
      addPairs(items, config.annotations, config.fieldSpecs),
    ),
    LabelTransformer: plugin({ labels: pairs, fieldSpecs }, (items, config) =>
      addPairs(items, config.labels, config.fieldSpecs),
    ),
    NamespaceTransformer: plugin({ fieldSpecs, unsetOnly: 'bool', setRoleBindingSubjects: 'string' }, (items, config) =>
      setNamespace(items, config.metadata.namespace, config.fieldSpecs, config),
    ),
    PrefixTransformer: plugin({ prefix: 'string', fieldSpecs }, affixes),
    SuffixTransformer: plugin({ suffix: 'string', fieldSpecs }, affixes),
    PrefixSuffixTransformer: plugin({ prefix: 'string', suffix: 'string', fieldSpecs }, affixes),
    ImageTagTransformer: plugin({ imageTag: image, fieldSpecs }, (items, config, loader) =>
      setImage(items, loader, config.imageTag, config.fieldSpecs),
    ),
    ReplicaCountTransformer: plugin({ replica, fieldSpecs }, (items, config) =>
      setReplicas(items, config.replica, config.fieldSpecs),
    ),
    ReplacementTransformer: plugin({ replacements: [replacement] }, (items, config, loader) =>
      applyReplacements(items, loader, config.replacements),
    ),
    PatchTransformer: plugin(patch, (items, config, loader) => applyPatch(items, loader, config)),
    PatchJson6902Transformer: plugin(
      { target: patch.target, path: 'string', jsonOp: 'string' },
      (items, config, loader) => applyPatch(items, loader, { ...config, patch: config.jsonOp }),
    ),
    PatchStrategicMergeTransformer: plugin({ paths: strings, patches: 'string' }, async (items, config, loader) => {
      for (const path of config.paths ?? []) await applyPatch(items, loader, fileOrInline(path));
      if (config.patches) await applyPatch(items, loader, { patch: config.patches });
    }),
  },
};

export async function runPlugin(
  field: keyof typeof plugins,
  items: Item[],
  config: KubeObject,
  loader: Loader,
): Promise<void> {
  const { apiVersion, kind, metadata } = config;
  const known = Object.keys(plugins[field]);
  if (apiVersion !== 'builtin' || !known.includes(kind))
    throw new Error(
      `${apiVersion} ${kind} is not supported in \`${field}\`. Use apiVersion: builtin with one of ${known.join(', ')}`,
    );
  try {
    await plugins[field][kind]!(items, config, loader);
  } catch (error) {
    throw new Error(`${kind} ${metadata.name}: ${messageOf(error)}`, { cause: error });
  }
}
