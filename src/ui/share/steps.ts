// The steps that recreate a cluster, while they are still objects that can be listed and left out.

import type { Instant } from '../../base/lib/async/date-steps.ts';
import type { History } from '../../base/trace/history.ts';
import type { Action, RecipeSteps } from '../../cluster/sandbox/sandbox-recipe.ts';
import { type Changes, stateOf } from '../../tools/kubectl/export/changes.ts';
import { textOf } from '../../tools/kubectl/export/objects.ts';
import type { KubectlIo } from '../../tools/kubectl/io.ts';

export type Step = Omit<Action, 'apply' | 'remove'> & Changes;

export interface HistorySource {
  /** Its fetch reads the final state. */
  io: KubectlIo;
  /** Reads the present, and so any revision. */
  fetch: KubectlIo['fetch'];
  history: History;
  /** The end time, in cluster ms. */
  until: number;
  steps?: Instant['steps'];
  /** The processes and racks that the other cluster will have. */
  processes: ReadonlySet<string>;
  /** The zone label that the other cluster's configuration gives a node. */
  zoneOf?: (node: string) => string | undefined;
  /** Killing such a process would not reproduce why it was down, because its kubelet restarts it. */
  isStaticPod?: (process: string) => boolean;
}

export const readState = ({ io, processes, zoneOf }: HistorySource, fetch = io.fetch) =>
  stateOf({ ...io, fetch }, (node) => processes.has(node), zoneOf);

export const emptyStep: Step = { after: 0, ready: 0, apply: [], remove: [] };

/** A step without an effect only waits. */
export const hasEffect = ({ apply, remove, faults }: Step): boolean =>
  apply.length + remove.length > 0 || faults !== undefined;

/** The first step only applies objects, and becomes the recipe's manifests. */
export function recipeStepsOf([first = emptyStep, ...rest]: readonly Step[]): RecipeSteps {
  const actions = rest.map(({ apply, remove, ...action }) => ({
    ...action,
    ...(apply.length > 0 && { apply: textOf(apply) }),
    ...(remove.length > 0 && { remove: textOf(remove) }),
  }));
  return { manifests: textOf(first.apply), faults: { killed: [], cuts: [] }, ...(actions.length > 0 && { actions }) };
}
