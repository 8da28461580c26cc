// The fewest steps that recreate a cluster's present state.
//
// Invariant: the content of every object comes from the present. The history decides only which of them existed when
// an active fault began, and how many replicas they had then.

import { elapsedSince } from '../../base/lib/async/date-steps.ts';
import { deepEqual } from '../../base/lib/deep-equal.ts';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { fetchAt } from '../../kubernetes/client/rest/at-revision.ts';
import { idOf, type State, StateDiffer } from '../../tools/kubectl/export/changes.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';
import { addonHistory } from './addons.ts';
import { deletedAddonObjects, withoutTerminating } from './deletions.ts';
import { activeFaultChanges } from './faults.ts';
import { isWorkload, unfinishedRollouts } from './rollouts.ts';
import { readyPods } from './run-recipe.ts';
import { emptyStep, type HistorySource, hasEffect, readState, type Step } from './steps.ts';

/** The delay of a step that needs running pods, in cluster ms. It ends when they are ready (run-recipe.ts). */
const podStartupMs = 40_000;
const atOnce = { after: 0, ready: 0 };

/** The earlier versions of objects, oldest first, by ID. */
type Versions = ReadonlyMap<string, KubeObject[]>;

/** The present objects that existed in an earlier state. A workload has the scale and template that it had then. */
function asEarlier(objects: readonly KubeObject[], earlier: State, versions: Versions): KubeObject[] {
  const existed = new Map(earlier.objects.map((object) => [idOf(object), object]));
  return objects.flatMap((object) => {
    const then = existed.get(idOf(object));
    if (!then) return [];
    if (!isWorkload(object)) return object;
    const { replicas, template } = then.spec ?? {};
    const version = versions.get(idOf(object))?.find(({ spec }) => deepEqual(spec?.['template'], template)) ?? object;
    const { replicas: _, ...spec } = version.spec ?? {};
    return { ...version, spec: { ...spec, ...(replicas !== undefined && { replicas }) } };
  });
}

const podsIn = ({ all }: State) => all.filter(({ kind }) => kind === 'Pod') as unknown as Pod[];

/** The pods of an earlier state that the other cluster will have too. */
function survivingPods(earlier: State, present: State): Pod[] {
  const live = new Set(present.all.filter(({ spec }) => spec?.['replicas'] !== 0).map(({ metadata }) => metadata.uid));
  return podsIn(earlier).filter(({ metadata }) => live.has(metadata.ownerReferences?.[0]?.uid ?? metadata.uid));
}

/** `differ` is left at the present state. */
export async function presentSteps(source: HistorySource, differ = new StateDiffer()): Promise<Step[]> {
  const { fetch } = source.io;
  const present = await readState(source);
  const { objects, held } = withoutTerminating(present);
  const rollouts = await unfinishedRollouts({ ...present, objects }, fetch);
  const addons = await addonHistory(objects, fetch);
  const missing = await deletedAddonObjects(present, fetch);
  const histories = [...addons.versions, ...rollouts.map(({ workload, versions }) => [workload, versions] as const)];
  const versions: Versions = new Map(histories.map(([object, earlier]) => [idOf(object), earlier]));
  const updatedPods = new Set(rollouts.flatMap((rollout) => rollout.updatedPods));

  const steps: Step[] = [];
  const created = new Set<string>();
  const add = (step: Step) => (steps.length === 0 || hasEffect(step)) && steps.push(step);
  /** Objects that are new in `state` go through their earlier versions first. */
  function addState(state: KubeObject[], pods: Pod[]): void {
    const versionsOf = (object: KubeObject) => (created.has(idOf(object)) ? [] : (versions.get(idOf(object)) ?? []));
    const ready = readyPods(pods.filter(({ metadata }) => !updatedPods.has(metadata.uid ?? '')));
    const update = rollouts.length > 0 ? { after: podStartupMs, ready } : atOnce;
    const updates = Math.max(0, ...state.map((object) => versionsOf(object).length));
    for (let i = 0; i <= updates; i++) {
      const changes = differ.to(state.map((object) => versionsOf(object)[i] ?? object));
      add({ ...(i === 0 ? atOnce : update), ...changes });
    }
    for (const object of state) created.add(idOf(object));
  }

  let lastFaultTime: number | undefined;
  /** Lets the active faults take effect, as they had by `date`. */
  function addWait(date: number): void {
    if (lastFaultTime === undefined) return;
    steps.push({ ...emptyStep, after: Math.round(elapsedSince(lastFaultTime, { date, steps: source.steps })) });
  }

  for (const { time, faults } of activeFaultChanges(source)) {
    const moment = source.history.before(time);
    // etcd may have compacted that revision.
    const earlier = moment && (await readState(source, fetchAt(source.fetch, moment)).catch(() => undefined));
    const pods = survivingPods(earlier ?? present, present);
    addWait(time);
    addState(earlier ? asEarlier(objects, earlier, versions) : objects, pods);
    steps.push({ ...emptyStep, after: podStartupMs, ready: readyPods(pods), faults });
    lastFaultTime = time;
  }
  addWait(source.until);
  addState(objects, podsIn(present));

  const deleted = [...held, ...missing, ...addons.placeholders].map(({ apiVersion, kind, metadata }) => ({
    apiVersion,
    kind,
    name: metadata.name ?? '',
    namespace: metadata.namespace ?? '',
  }));
  const wait = held.length > 0 ? { after: podStartupMs, ready: readyPods(podsIn(present)) } : atOnce;
  add({ ...wait, ...differ.to(objects, { created: [], deleted }) });
  return steps;
}
