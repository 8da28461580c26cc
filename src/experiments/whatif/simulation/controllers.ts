// Chooses the controllers that can affect a scenario. Each one lists and watches its resources in every experiment.

import { controllersByKind, volumeControllers } from '../../../kubernetes/controllers/by-kind.ts';
import type { Scenario } from '../scenario.ts';
import { podSpecOf } from './objects.ts';
import { controllersOfTask } from './task-runs.ts';

const always = [
  'endpointslice-controller',
  'node-ipam-controller',
  'node-lifecycle-controller',
  'pod-garbage-collector-controller',
  'taint-eviction-controller',
];

/** These only create the objects that a new cluster or namespace has. */
export const setUpControllers = [
  'disk-driver-controller',
  'root-ca-certificate-publisher-controller',
  'serviceaccount-controller',
];

/** The claims of ephemeral volumes are the only dependents that an experiment leaves to the garbage collector. */
const ephemeralVolumeControllers = [
  ...volumeControllers,
  'ephemeral-volume-controller',
  'garbage-collector-controller',
];

export function controllersFor({ objects, tasks = [] }: Pick<Scenario, 'objects' | 'tasks'>): string[] {
  const needed = [...objects, ...tasks.map(({ object }) => object)].flatMap((object) => [
    ...(controllersByKind[object.kind] ?? []),
    ...(object.spec?.['volumeClaimTemplates'] ? volumeControllers : []),
    ...(podSpecOf(object)?.volumes?.some(({ ephemeral }) => ephemeral) ? ephemeralVolumeControllers : []),
  ]);
  return [...new Set([...always, ...needed, ...tasks.flatMap(controllersOfTask)])];
}
