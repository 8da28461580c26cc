// Splits a time range into scenes for replay, one per decision or visible change, each with its events and a caption.
// Simultaneous changes to many pods form one scene and later repetitions form a final one, so a rollout of thirty pods
// reads like one of three. Each scene is pinned to the etcd revision that completes what its caption describes.

import { isSystemNamespace } from '../../addons/system-namespaces.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import { significanceOf } from '../../base/trace/decisions.ts';
import { isYours, type TraceEvent } from '../../base/trace/event.ts';
import { observationsOf, verbOf } from '../../base/trace/fields.ts';
import { intentOf, isElected, isForEndpoints, isWriteOf } from '../../base/trace/intents.ts';
import type { TraceLog } from '../../base/trace/log.ts';
import { formatList } from '../explanation.ts';
import { describeAction } from './action-text.ts';
import { type Action, candidateActions, findAction, sortTime } from './actions.ts';
import { CommitIndex, revisionOf } from './commit-index.ts';
import { isForDeletedPod } from './kubelet.ts';
import { describeWriteVerb, objectOf } from './names.ts';

export interface Scene {
  text: string;
  /** Components run concurrently: the parts of later scenes that first appear at this revision, or ''. */
  meanwhile: string;
  revision: number;
  events: readonly TraceEvent[];
  /** The time of the first event, and the time when all their effects are visible, in cluster ms. */
  from: number;
  time: number;
}

/** An event can join one of this many latest scenes, if it follows that scene within `maxGapMs` of cluster time. */
const openScenes = 4;
const maxGapMs = 3000;
/** Cluster ms for which the last scene waits, so that it includes the owners' status updates. */
const settlingMs = 1000;

interface SceneAction extends Action {
  events: TraceEvent[];
  /** The actions merged into this scene, each of which repeats an earlier one for other pods. */
  repetitions?: SceneAction[];
  /** The earlier action that the last repetition repeats. */
  original?: SceneAction;
}

/** The scenes of a stretch of the log, in order of revision. */
export function scenesOf(events: readonly TraceEvent[], log: TraceLog): Scene[] {
  const index = new CommitIndex(log);
  const actions = mergeRepetitions(groupIntoActions(events));
  const visible = [...actions.flatMap((action) => action.events), ...events.filter(writesEmptySlice)];
  const effects = visible.flatMap((event) => index.effectsOf(event).map((commit) => ({ event, commit })));

  const pinned = actions
    .flatMap((action) => (action.key === 'you' ? splitAtReaction(action, effects) : action))
    .map((action) => ({ action, ...pin(action, index) }))
    .sort((a, b) => a.revision - b.revision);
  const last = pinned.at(-1);
  if (last && last.action.key !== 'you') {
    const settled = Math.min(last.time + settlingMs, events.at(-1)?.time ?? 0);
    last.time = Math.max(last.time, settled);
    last.revision = Math.max(last.revision, index.revisionAt(last.time));
  }

  let from = 0;
  let time = 0;
  let unseen = effects;
  return pinned.map(({ action, revision, time: completed }) => {
    from = Math.max(from, action.events[0]?.time ?? 0);
    time = Math.max(time, completed);
    // A status report is not in the span of what it reports, so views could not find it themselves.
    const reported = action.events.filter(({ gate }) => gate === 'container' || gate === 'probe');
    const reports = reported.flatMap((event) => index.effectsOf(event));
    const own = new Set(action.events);
    const early = unseen.filter(({ event, commit }) => revisionOf(commit) <= revision && !own.has(event));
    unseen = unseen.filter(({ commit }) => revisionOf(commit) > revision);
    return {
      text: captionOf(action, log),
      meanwhile: describeEffects(early),
      revision,
      events: [...action.events, ...reports],
      from,
      time,
    };
  });
}

/** Writing an empty EndpointSlice is not worth a scene, but it is visible in the object graph. */
const writesEmptySlice = (event: TraceEvent): boolean =>
  intentOf(event, 'syncEndpointSlices') !== undefined &&
  observationsOf(event)['endpoints'] === 0 &&
  !isSystemNamespace(event.subject?.namespace);

interface Effect {
  event: TraceEvent;
  commit: TraceEvent;
}

/** The revision and time at which an action is complete. */
function pin({ events }: SceneAction, index: CommitIndex): { revision: number; time: number } {
  const commits = events.flatMap((event) => {
    const effects = index.effectsOf(event);
    if (!intentOf(event, 'createReplicaSet')) return effects;
    // The reconcile that creates a ReplicaSet then scales down the old one, by when the new pods may already exist.
    return effects.filter((commit) => isWriteOf(commit, 'create', 'ReplicaSet'));
  });
  const all = [...events, ...commits];
  const time = all.reduce((latest, event) => Math.max(latest, event.time), 0);
  // Without a write, as when kube-proxy syncs, only the time places it.
  const atLeast = commits.length > 0 ? 0 : index.revisionAt(time);
  return { time, revision: all.reduce((latest, event) => Math.max(latest, revisionOf(event)), atLeast) };
}

/** Splits the user's writes at the first reaction: controllers may act before a whole manifest is written. */
function splitAtReaction({ key, events }: SceneAction, effects: readonly Effect[]): SceneAction[] {
  const first = revisionOf(events[0] as TraceEvent);
  const reaction = effects
    .filter(({ commit }) => !isYours(commit) && revisionOf(commit) > first)
    .reduce((earliest, { commit }) => Math.min(earliest, revisionOf(commit)), Number.POSITIVE_INFINITY);
  const before = events.filter((event) => revisionOf(event) < reaction);
  const after = events.filter((event) => revisionOf(event) > reaction);
  return [before, after].filter((part) => part.length > 0).map((part) => ({ key, events: part }));
}

function captionOf(action: SceneAction, log: TraceLog): string {
  if (action.key === 'you') return describeUserWrites(action.events);
  return action.repetitions
    ? describeRepetitions(action.repetitions, action.original, log)
    : describeAction(action, log);
}

function changeOf({ event, commit }: Effect): string {
  if (event.gate === 'bind') return 'scheduled';
  if (event.gate === 'container') return intentOf(event, 'containerStarted') ? 'started' : 'stopped';
  if (event.gate === 'probe') return event.detail.verdict === 'success' ? 'ready' : 'not ready';
  const verb = verbOf(commit);
  return verb === 'create' || verb === 'delete' ? `${verb}d` : 'updated';
}

/** "Meanwhile: 2 Pods created, 1 Pod scheduled." */
function describeEffects(effects: readonly Effect[]): string {
  const groups = new Map<string, { kind: string; change: string; objects: Set<string | undefined> }>();
  for (const effect of effects) {
    const { kind = '', uid } = effect.commit.subject ?? {};
    const change = changeOf(effect);
    const group = groups.get(kind + change) ?? { kind, change, objects: new Set() };
    group.objects.add(uid);
    groups.set(kind + change, group);
  }
  const parts = [...groups.values()].map(({ kind, change, objects }) => `${pluralize(objects.size, kind)} ${change}`);
  return parts.length > 0 ? `Meanwhile: ${parts.join(', ')}.` : '';
}

/** Keeps each node's last kube-proxy sync before the user's next action, which may have several writes. */
function withoutEarlySyncs(events: readonly TraceEvent[]): TraceEvent[] {
  const writes = events.filter(isYours);
  const actionStarts = new Set(writes.filter(({ time }, i) => time - (writes[i - 1]?.time ?? 0) >= maxGapMs));
  const synced = new Set<string>();
  const retained: TraceEvent[] = [];
  for (const event of events.toReversed()) {
    if (actionStarts.has(event)) synced.clear();
    if (event.gate === 'sync proxy') {
      if (synced.has(event.component)) continue;
      synced.add(event.component);
    }
    retained.push(event);
  }
  return retained.reverse();
}

function groupIntoActions(events: readonly TraceEvent[]): SceneAction[] {
  const sorted = events.filter(isScene).sort((a, b) => sortTime(a) - sortTime(b));
  const actions: SceneAction[] = [];
  for (const event of withoutEarlySyncs(sorted)) {
    const recent = actions.slice(-openScenes).reverse();
    const action = isYours(event) ? recent.find(({ key }) => key === 'you') : findAction(event, recent);
    const lastTime = action?.events.at(-1)?.time ?? 0;
    if (action && event.time - lastTime < maxGapMs) {
      action.events.push(event);
    } else {
      const key = isYours(event) ? 'you' : (candidateActions(event).at(-1)?.key ?? '');
      actions.push({ key, events: [event] });
    }
  }
  return actions;
}

const podStageKey = /^(create|delete|scale|place|start|stop|probe|slices|end|orphan|unstarted) /;
const podTemplateHash = /-[bcdfghjklmnpqrstvwxz2456789]{7,10}\b/;

/** The lifecycle stage of an action, ignoring its ReplicaSet. Actions without one are never merged. */
function stageOf({ key }: Action): string | undefined {
  if (podStageKey.test(key)) return key.replace(podTemplateHash, '');
  return key.startsWith('sync ') ? 'sync' : undefined;
}

/** Merges stages that repeat since the user's last action into one final scene. */
function mergeRepetitions(actions: readonly SceneAction[]): SceneAction[] {
  const result: SceneAction[] = [];
  const firstOfStage = new Map<string, SceneAction>();
  let merged: SceneAction | undefined;
  for (const action of actions) {
    if (action.key === 'you') {
      firstOfStage.clear();
      merged = undefined;
    }

    const stage = stageOf(action);
    const original = stage ? firstOfStage.get(stage) : undefined;
    if (!original) {
      if (stage) firstOfStage.set(stage, action);
      result.push(action);
      continue;
    }

    // The merged scene moves to the position of its latest repetition.
    if (merged) result.splice(result.lastIndexOf(merged), 1);
    merged ??= { key: 'again', events: [], repetitions: [] };
    for (const event of action.events) merged.events.push(event);
    merged.repetitions?.push(action);
    merged.original = original;
    result.push(merged);
  }
  return result;
}

/** "The other pods follow the same steps: 2 more run now, and 2 were stopped." */
function describeRepetitions(
  actions: readonly SceneAction[],
  original: SceneAction | undefined,
  log?: TraceLog,
): string {
  const last = actions.at(-1) as SceneAction;
  const events = actions.flatMap((action) => action.events);
  const countPods = (fits: (event: TraceEvent) => boolean) =>
    new Set(events.filter(fits).map(({ subject }) => subject?.name)).size;
  const started = countPods((event) => intentOf(event, 'containerStarted') !== undefined);
  const stopped = countPods(isForDeletedPod);
  const isSingleStage = actions.every((action) => stageOf(action) === stageOf(last));
  if (started + stopped === 0 || isSingleStage) {
    const all = original ? [original, ...actions] : actions;
    const similar = all.filter(({ key }) => key === last.key);
    return describeAction({ key: last.key, events: similar.flatMap((action) => action.events) }, log);
  }

  const changes: string[] = [];
  if (started > 0) changes.push(started === 1 ? '1 more runs now' : `${started} more run now`);
  if (stopped > 0) changes.push(stopped === 1 ? '1 was stopped' : `${stopped} were stopped`);
  return `The other pods follow the same steps: ${changes.join(', and ')}.`;
}

/** Whether a user who watches from outside would call it a step. */
function isScene(event: TraceEvent): boolean {
  const { gate, subject } = event;
  if (isSystemNamespace(subject?.namespace) || subject?.kind === 'Lease') return false;
  if (gate === 'committed') return isYours(event);
  if (gate === 'raft') return isElected(event);
  if (significanceOf(event) !== 'main' || intentOf(event, 'running')) return false;
  if (gate !== 'reconcile') return true;
  // Every namespace is given a few objects at first.
  if (subject?.kind === 'Namespace') return intentOf(event, 'deleteContents', 'collect') !== undefined;
  // A Service begins without any pods.
  return !isForEndpoints(event) && observationsOf(event)['endpoints'] !== 0;
}

/** "You created Deployment web and Service web." */
function describeUserWrites(events: readonly TraceEvent[]): string {
  const byVerb = [...Map.groupBy(events, describeWriteVerb)];
  const objectsOf = (writes: readonly TraceEvent[]) => [...new Set(writes.map(({ subject }) => objectOf(subject)))];
  const parts = byVerb.map(([verb, writes]) => `${verb} ${formatList(objectsOf(writes))}`);
  return `You ${formatList(parts)}.`;
}
