// Builds a kustomization, with its steps in upstream's order.
//
// Invariant: hashes, name references and vars are resolved once, after the outermost overlay.

import { plainLines } from '../../../base/lib/encoding/text.ts';
import { requireUnicode } from '../../../base/lib/encoding/unicode.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { KubectlIo } from '../io.ts';
import type { KubeObject } from '../object.ts';
import { runPlugin } from './builtins.ts';
import { readConfig, readResources } from './documents.ts';
import { defaultConfiguration, mergeConfigurations } from './field-specs.ts';
import { generate } from './generators.ts';
import { generatedHash } from './hash.ts';
import { checkUnique, type Item, idOf, idText, itemOf, saveId } from './item.ts';
import { readKustomization } from './kustomization.ts';
import { createLoader, type Loader } from './loader.ts';
import { sortObjects } from './order.ts';
import { applyPatch, fileOrInline } from './patches.ts';
import { followNames } from './references.ts';
import { applyReplacements } from './replacements.ts';
import { type Configuration, configuration, decode, type Kustomization } from './schema.ts';
import { addAffixes, addPairs, setImage, setNamespace, setReplicas } from './transformers.ts';
import { type BoundVar, bindVar, resolveVars } from './vars.ts';

/** Bounds bases that include each other repeatedly, or through symbolic links. */
const maxLayers = 2000;

/** What a kustomization passes to its overlay. A component modifies its parent's accumulator instead. */
interface Accumulator {
  items: Item[];
  vars: BoundVar[];
  fields: Required<Configuration>;
}

interface Layer {
  loader: Loader;
  ancestors: string[];
  budget: { layers: number };
}

const emptyAccumulator = (): Accumulator => ({ items: [], vars: [], fields: defaultConfiguration });

async function addResource(into: Accumulator, layer: Layer, name: string): Promise<void> {
  try {
    const content = await layer.loader.find(name);
    if (content) {
      const text = plainLines(requireUnicode(content, name));
      into.items.push(...readResources(text, name).map((object) => itemOf(object)));
    } else {
      const base = emptyAccumulator();
      await addDirectory(base, layer, name, 'Kustomization');
      into.items.push(...base.items);
      into.vars.push(...base.vars);
      into.fields = mergeConfigurations(into.fields, base.fields);
    }
    checkUnique(into.items);
  } catch (error) {
    throw new Error(`accumulating resources from '${name}': ${messageOf(error)}`, { cause: error });
  }
}

/** An entry is a file, a kustomization that builds plugin configurations, or the configuration itself. */
async function runPlugins(items: Item[], layer: Layer, given: Kustomization, field: 'generators' | 'transformers') {
  const configs = emptyAccumulator();
  const entries = (given[field] ?? []).map(fileOrInline);
  for (const { patch } of entries)
    if (patch) configs.items.push(...readResources(patch, field).map((object) => itemOf(object)));
  for (const { path } of entries) if (path) await addResource(configs, layer, path);
  for (const { object } of configs.items) await runPlugin(field, items, object, layer.loader);
}

async function transform({ items, fields }: Accumulator, loader: Loader, given: Kustomization): Promise<void> {
  for (const entry of given.patchesStrategicMerge ?? []) await applyPatch(items, loader, fileOrInline(entry));
  for (const patch of given.patches ?? []) await applyPatch(items, loader, patch);
  setNamespace(items, given.namespace, fields.namespace);
  addAffixes(items, { prefix: given.namePrefix }, fields.namePrefix);
  addAffixes(items, { suffix: given.nameSuffix }, fields.nameSuffix);
  for (const { pairs, includeSelectors, includeTemplates, fields: own = [] } of given.labels ?? []) {
    const templateFields = includeTemplates ? fields.templateLabels : [];
    const included = includeSelectors ? fields.commonLabels : templateFields;
    addPairs(items, pairs, [{ path: 'metadata/labels', create: true }, ...included, ...own]);
  }
  addPairs(items, given.commonLabels, fields.commonLabels);
  addPairs(items, given.commonAnnotations, fields.commonAnnotations);
  for (const patch of given.patchesJson6902 ?? []) await applyPatch(items, loader, patch);
  for (const replica of given.replicas ?? []) setReplicas(items, replica, fields.replicas);
  for (const image of [...(given.images ?? []), ...(given.imageTags ?? [])])
    setImage(items, loader, image, fields.images);
  await applyReplacements(items, loader, given.replacements);
}

async function addDirectory(into: Accumulator, parent: Layer, name: string, kind?: string): Promise<Kustomization> {
  const loader = await parent.loader.enter(name);
  const { root } = loader;
  if (parent.ancestors.includes(root))
    throw new Error(`cycle detected: candidate root '${root}' contains visited root '${root}'`);
  if (--parent.budget.layers < 0) throw new Error(`a build is limited to ${maxLayers} kustomizations`);
  const layer = { ...parent, loader, ancestors: [...parent.ancestors, root] };
  const given = await readKustomization(loader, kind);
  const { items } = into;
  for (const each of [...(given.resources ?? []), ...(given.bases ?? [])]) await addResource(into, layer, each);
  for (const file of given.configurations ?? []) {
    const added = decode(configuration, readConfig(await loader.text(file), file) ?? {});
    into.fields = mergeConfigurations(into.fields, added);
  }
  for (const args of given.configMapGenerator ?? [])
    await generate(items, loader, 'ConfigMap', args, given.generatorOptions);
  for (const args of given.secretGenerator ?? []) await generate(items, loader, 'Secret', args, given.generatorOptions);
  await runPlugins(items, layer, given, 'generators');
  for (const each of given.components ?? []) await addDirectory(into, layer, each, 'Component');
  await transform(into, loader, given);
  await runPlugins(items, layer, given, 'transformers');
  for (const each of given.vars ?? []) into.vars.push(bindVar(items, each));
  return given;
}

/** Drops objects that only configure the build, and normalizes annotations. */
function finish({ object }: Item): KubeObject[] {
  const { annotations, ...metadata } = object.metadata;
  const entries = Object.entries(annotations ?? {}).map(([key, value]) => [key, String(value)]);
  if (entries.some(([key, value]) => key === 'config.kubernetes.io/local-config' && value !== 'false')) return [];
  return [
    { ...object, metadata: entries.length > 0 ? { ...metadata, annotations: Object.fromEntries(entries) } : metadata },
  ];
}

function hasLargeInteger(value: unknown): boolean {
  if (typeof value === 'object') return Object.values(value ?? {}).some(hasLargeInteger);
  return Number.isInteger(value) && !Number.isSafeInteger(value);
}

/** The objects of a directory or GitHub URL, in the order in which they are applied. */
export async function buildKustomization(
  io: KubectlIo,
  target: string,
  { rootOnly = true, order = 'legacy' } = {},
): Promise<KubeObject[]> {
  const result = emptyAccumulator();
  const layer = { loader: createLoader(io, rootOnly), ancestors: [], budget: { layers: maxLayers } };
  const { sortOptions = { order } } = await addDirectory(result, layer, target);
  const { items, vars, fields } = result;
  for (const item of items.filter(({ hashed }) => hashed)) {
    saveId(item);
    item.object.metadata.name += `-${await generatedHash(item.object)}`;
  }
  checkUnique(items);
  followNames(items, fields);
  const unused = resolveVars(items, vars, fields.varReference);
  if (unused.length > 0) io.stderr(`well-defined vars that were never replaced: ${unused.join(',')}\n`);
  for (const { object } of items)
    if (hasLargeInteger(object))
      layer.loader.warn(`${idText(idOf(object))}: integers above 2^53 are rounded. Real kustomize keeps all 64 bits.`);
  return sortObjects(items.flatMap(finish), sortOptions);
}
