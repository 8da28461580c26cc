// The API for lesson checks. A check only reads the cluster, and may run at any time and any number of times.

import { type Instant, instantOf } from '../base/lib/async/date-steps.ts';
import type { UnplacedEvent } from '../base/trace/event.ts';
import { intentOf } from '../base/trace/intents.ts';
import type { TraceLog } from '../base/trace/log.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Report } from '../experiments/explore/report.ts';
import { awaitsSlowStart } from '../kubernetes/api/emulation.ts';
import type { ObjectMeta, Pod } from '../kubernetes/api/generated/types.ts';
import { isReady as hasReadyCondition } from '../kubernetes/api/helpers/readiness.ts';
import type { KubernetesObject } from '../kubernetes/client/index.ts';

/** `true` if the task has passed, otherwise a hint. */
export type Verdict = true | string;

const undecidedPrefix = 'Could not tell: ';

/** The verdict of a check that was prevented by our own slowness. It does not count against the learner. */
export const undecided = (reason: string): string => `${undecidedPrefix}${reason}.`;

export const isUndecided = (verdict: Verdict): boolean => verdict !== true && verdict.startsWith(undecidedPrefix);

/** Names the first of the pods that is starting slowly, if any. */
export function slowStartIn(pods: readonly Pod[], now: Instant): string | undefined {
  const pod = pods.find((each) => awaitsSlowStart(each, now));
  return pod && `pod ${pod.metadata.name} is starting slowly because it is emulated`;
}

export interface ExploredProgram {
  /** Of a search with one fault. It is never inconclusive. */
  report: Report;
  /** What was written in the run without faults, and still exists at its end. A search cannot tell if that is right. */
  objects: KubernetesObject[];
}

/** `manifests` name files in the lesson's files/, which are applied in order as the lesson provides them. */
export type Explore = (manifests: readonly string[], invariants?: string[]) => Promise<ExploredProgram>;

export interface Look {
  /**
   * For requests that reach a pod, such as a Service's proxy or a log. Throws an `undecided` verdict instead of
   * returning a server error that a slow start or a busy computer may have caused.
   */
  fetch(path: string, init?: RequestInit): Promise<Response>;
  /** An object by its path ("/apis/apps/v1/namespaces/default/deployments/web"), or undefined if there is none. */
  get<T>(path: string): Promise<T | undefined>;
  /** The items of a collection; [] if the server does not know it. */
  list<T>(path: string): Promise<T[]>;
  trace: TraceLog;
  /** The newest event when the lesson began: `trace.events({ afterSeq: began })` is what happened since. */
  began: number;
  cluster: Cluster;
  /**
   * Tries every single fault on the text that the lesson's program runs, in a simulated cluster. Throws a hint if it is
   * not running, or an `undecided` verdict while the page is still searching.
   */
  explore: Explore;
  /** The text submitted in the task's answer field, trimmed. The check of such a task does not run without one. */
  answer?: string;
  /** In an exam task, the values of its variation, by name: `ns`, `app`, `fault.image`. */
  values: Readonly<Record<string, string>>;
  /** In an exam task, the text of a file in the terminal's home directory, or undefined if there is none. */
  file(name: string): Promise<string | undefined>;
  /** In an exam task, the files of its folder before `values` are filled in, by path: `start/app.yaml`. */
  templateFiles?: ReadonlyMap<string, string>;
}

export type Check = (context: Look) => Promise<Verdict>;

/** What a lesson's checks.ts exports. */
export interface ChecksModule {
  checks: Record<string, Check>;
}

/** The sequence number of the newest event. */
export const newestEvent = (log: TraceLog): number => log.events({}, 1)[0]?.seq ?? 0;

/** Whether an event records that a process was killed. */
export const isKill = (event: Pick<UnplacedEvent, 'intents'>): boolean => intentOf(event, 'killed') !== undefined;

export const hasOnlyHollowNodes = (cluster: Cluster): boolean =>
  cluster.processes().every(({ role, runtime }) => role !== 'node' || runtime === 'hollow');

const cannotExplore: Explore = () => Promise.reject(new Error('Only a bundled lesson can explore its program.'));

/** Read access to a cluster. */
export function lookAt(cluster: Cluster, began = 0, explore = cannotExplore): Look {
  const read = async (path: string): Promise<unknown> => {
    const response = await cluster.fetch(path);
    if (response.status === 404) {
      await response.body?.cancel();
      return undefined;
    }
    if (response.status === 504) throw new Error(undecided('the API server timed out'));
    if (!response.ok) throw new Error(`the API server returned ${response.status} for ${path}`);
    return response.json();
  };
  const list = async <T>(path: string) => ((await read(path)) as { items?: T[] } | undefined)?.items ?? [];
  const fetch: Look['fetch'] = async (path, init) => {
    const sent = instantOf(cluster.clock);
    const response = await cluster.fetch(path, init);
    if (response.status < 500) return response;
    const text = await response.text();
    const timedOut = response.status === 504 || /timeout|timed out|deadline exceeded/i.test(text);
    const wasBusy = (cluster.clock.slowedAt ?? Number.NEGATIVE_INFINITY) >= sent.date;
    const reason =
      timedOut && wasBusy
        ? 'the request timed out while this computer was busy'
        : slowStartIn(await list<Pod>('/api/v1/pods'), sent);
    if (reason) throw new Error(undecided(reason));
    return new Response(text, { status: response.status, headers: response.headers });
  };
  return {
    fetch,
    get: async <T>(path: string) => (await read(path)) as T | undefined,
    list,
    trace: cluster.trace,
    began,
    cluster,
    explore,
    values: {},
    file: (name) => Promise.reject(new Error(`Only an exam task can check the file ~/${name}.`)),
  };
}

interface Conditioned {
  metadata: ObjectMeta;
  status?: { conditions?: { type: string; status: string }[] };
}

/** Whether a Pod or a Node is Ready and is not being deleted. */
export const isReady = (object: Conditioned | undefined): boolean =>
  !!object && !object.metadata.deletionTimestamp && hasReadyCondition(object);

/** Objects of a collection that carry these labels and are not being deleted. */
export async function labelled<T extends { metadata: ObjectMeta }>(
  context: Look,
  path: string,
  labels: Record<string, string>,
): Promise<T[]> {
  const all = await context.list<T>(path);
  return all.filter(
    ({ metadata }) =>
      !metadata.deletionTimestamp && Object.entries(labels).every(([key, value]) => metadata.labels?.[key] === value),
  );
}

/** How often the learner (kubernetes-admin) changed an object of this kind since the lesson began. */
export const ownWrites = (context: Look, subject: { kind: string; namespace?: string; name?: string }): number =>
  context.trace
    .events({ gates: ['committed'], subject, afterSeq: context.began })
    .filter(({ detail }) => detail.user === 'kubernetes-admin').length;
