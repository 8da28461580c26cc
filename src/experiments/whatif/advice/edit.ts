// Makes and applies the edits of an application. patch.ts defines their patches.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { Change, Edit } from '../../../explain/causes/edit.ts';
import { pathSteps } from '../../../tools/kubectl/advice/locate.ts';
import { asJson, clone, type KubeObject, put } from '../../../tools/kubectl/object.ts';
import { hostnameLabel } from '../input/nodes.ts';
import { nameOf, objectKey } from '../input/workloads.ts';
import { keyOf, type ObjectName, type Scenario, type ScenarioNode } from '../scenario.ts';
import { applyPatch, createPatch } from './patch.ts';

export type Application = Pick<Scenario, 'objects' | 'nodes' | 'tasks'> & Partial<Pick<Scenario, 'assumptions'>>;

export const findObject = ({ objects }: Application, name: ObjectName): KubeObject | undefined =>
  objects.find((each) => objectKey(each) === keyOf(name));

const patchTo = (from: KubeObject, to: KubeObject): Edit =>
  deepEqual(from, to) ? [] : [{ type: 'patch', object: nameOf(from), patch: asJson(createPatch(from, to)) }];

/** `fields` are by path, such as spec.ports[0].targetPort. Undefined removes one. Empty if nothing would change. */
export function setFields(object: KubeObject, fields: Record<string, unknown>): Edit {
  const edited = clone(object);
  for (const [path, value] of Object.entries(fields)) put(edited, pathSteps(path).map(String), asJson(value));
  return patchTo(object, edited);
}

export const create = (manifest: KubeObject): Edit => [{ type: 'create', object: nameOf(manifest), manifest }];

function withNode(nodes: readonly ScenarioNode[], like: string): ScenarioNode[] {
  const { controlPlane: _, ...model } = nodes.find(({ name }) => name === like)!;
  let number = nodes.length + 1;
  while (nodes.some(({ name }) => name === `node-${number}`)) number++;
  const name = `node-${number}`;
  return [...nodes, { ...model, name, labels: { ...model.labels, [hostnameLabel]: name } }];
}

function applyChange(application: Application, change: Change): Application {
  const { objects, nodes } = application;
  if (change.type === 'addNode') return { ...application, nodes: withNode(nodes, change.like) };
  const isTarget = (object: KubeObject) => objectKey(object) === keyOf(change.object);
  if (change.type === 'patch') {
    const patched = (object: KubeObject) => applyPatch(object, change.patch) as KubeObject;
    return { ...application, objects: objects.map((object) => (isTarget(object) ? patched(object) : object)) };
  }
  const others = objects.filter((object) => !isTarget(object));
  return { ...application, objects: change.type === 'create' ? [...others, change.manifest as KubeObject] : others };
}

/** The argument stays as it is, and shares with the result the objects that the edit leaves alone. */
export const applyEdit = (application: Application, edit: Edit): Application => edit.reduce(applyChange, application);

/** The same edit with one change for each object. */
export function simplifyEdit(application: Application, edit: Edit): Edit {
  const edited = applyEdit(application, edit);
  const changed = edited.objects.flatMap((object) => {
    const original = findObject(application, nameOf(object));
    return original ? patchTo(original, object) : create(object);
  });
  const deleted = application.objects.map(nameOf).filter((object) => !findObject(edited, object));
  return [
    ...changed,
    ...deleted.map((object): Change => ({ type: 'delete', object })),
    ...edit.filter(({ type }) => type === 'addNode'),
  ];
}
