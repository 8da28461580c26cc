// Has a real API server, in an empty simulation, check manifests as `kubectl apply` would.
// Only the objects that others depend on are stored. The rest are dry runs, so no webhook or quota takes effect.

import { Flags } from '../../../base/command/flags.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { resources } from '../../../kubernetes/api/resources.ts';
import { AggregateCliError, isReason, renderError, sourced } from '../../../tools/kubectl/cli/errors.ts';
import { globalFlags, Kube } from '../../../tools/kubectl/kube.ts';
import { at, groupVersion, type KubeObject } from '../../../tools/kubectl/object.ts';
import { mappingFor } from '../../../tools/kubectl/resource/builder.ts';
import type { FileObject } from '../../../tools/kubectl/resource/files.ts';
import { collectionPathOf } from '../../../tools/kubectl/rest/discovery.ts';
import { openEmptyWorld } from '../simulation/empty-world.ts';
import { apiIo } from './api-io.ts';
import { dependenciesOf, namespaceObject, placeholderFor } from './dependencies.ts';
import { hasKind, ofKind } from './workloads.ts';

/** Services are stored so that two cannot take the same node port. */
const storedKinds = ['Namespace', 'CustomResourceDefinition', 'PriorityClass', 'RuntimeClass', 'Service'];
/** Admission rejects a Pod without these. */
const podPrerequisites = ['ServiceAccount', 'PriorityClass', 'RuntimeClass'];

/** For the controllers to give a namespace its ServiceAccount, and the API server to serve a new kind. */
const reactionMs = 200;

const builtInGroups = new Set(resources.map(({ group }) => group));

/** The group of a custom resource has a dot. Without its CustomResourceDefinition, nothing can be said about it. */
function canBeChecked({ apiVersion, kind }: KubeObject, definitions: readonly KubeObject[]): boolean {
  const { group } = groupVersion(apiVersion);
  const definesIt = (definition: KubeObject) =>
    at(definition, 'spec', 'group') === group && at(definition, 'spec', 'names', 'kind') === kind;
  return builtInGroups.has(group) || !group.includes('.') || definitions.some(definesIt);
}

async function create(kube: Kube, { object, source }: FileObject, isStored: boolean): Promise<void> {
  const resource = await mappingFor(kube, object, source);
  const path = collectionPathOf(resource, object.metadata.namespace);
  const query = { fieldValidation: 'Strict', dryRun: isStored ? undefined : 'All' };
  try {
    await sourced('creating', source, () => kube.client.json(path, { method: 'POST', query, body: object }));
  } catch (error) {
    // kubectl would update it. The API server reports a conflict only for an object that is valid.
    if (!isReason(error, 'AlreadyExists')) throw error;
  }
}

/** What a valid object may still lack. Errors are left to the object's own validation. */
function prerequisitesOf(object: KubeObject): KubeObject[] {
  const dependencies = hasKind(object, 'Pod') ? (attempt(() => dependenciesOf(object)) ?? []) : [];
  return dependencies.filter(({ kind }) => podPrerequisites.includes(kind)).map(placeholderFor);
}

/** A manifest for each namespace in use, with the file that first names it. */
function namespacesOf(manifests: readonly FileObject[]): FileObject[] {
  return [...Map.groupBy(manifests, ({ object }) => object.metadata.namespace)].flatMap(([name, [first]]) =>
    typeof name === 'string' && first ? [{ object: namespaceObject(name), source: first.source }] : [],
  );
}

/** Returns every error, in the order of the manifests. Namespaced objects must have their namespace. */
export async function validateManifests(manifests: readonly FileObject[]): Promise<string[]> {
  const objects = manifests.map(({ object }) => object);
  const definitions = ofKind(objects, 'CustomResourceDefinition');
  const given = manifests.filter(({ object }) => canBeChecked(object, definitions));
  const checked = [...given, ...namespacesOf(given)];
  const isStored = ({ object }: FileObject) => hasKind(object, ...storedKinds);
  const isEarly = (manifest: FileObject) => isStored(manifest) && !manifest.object.metadata.namespace;

  const world = await openEmptyWorld();
  const kube = new Kube(apiIo(world), new Flags(globalFlags));
  const errors = new Map<FileObject, unknown>();
  const check = (manifest: FileObject) =>
    world.simulation.finish(create(kube, manifest, isStored(manifest))).catch((error) => errors.set(manifest, error));
  const provide = (object: KubeObject) =>
    world.simulation.finish(create(kube, { object, source: '' }, true)).catch(() => {});
  try {
    for (const manifest of checked.filter(isEarly)) await check(manifest);
    await world.simulation.run(reactionMs);
    for (const manifest of checked.filter((each) => !isEarly(each))) {
      for (const object of prerequisitesOf(manifest.object)) await provide(object);
      await check(manifest);
    }
  } finally {
    await world.stop();
  }
  // As one of several errors, "Invalid" keeps the name of its file.
  const textOf = (error: unknown) => renderError(new AggregateCliError([error])).text.trimEnd();
  return checked.filter((manifest) => errors.has(manifest)).map((manifest) => textOf(errors.get(manifest)));
}
