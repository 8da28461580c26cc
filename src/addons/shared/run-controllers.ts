// Runs controllers in a pod, as controller-runtime's Manager does: an API client with the pod's token, shared
// informers, leader election, a health port and log lines.

import { rfc3339 } from '../../base/env/clock.ts';
import type { Env } from '../../base/env/env.ts';
import type { Trace } from '../../base/env/trace.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { describeIntents } from '../../base/trace/intent-text.ts';
import type { Controller, Reconcile } from '../../kubernetes/client/controller/controller.ts';
import {
  causeOf,
  type EventRecorder,
  getControllerOf,
  groupResource,
  InformerFactory,
  type KubernetesObject,
  keyOf,
  namespacedKey,
  newController,
  newEventRecorder,
  type Resource,
  type RestClient,
  runLeaderElection,
  type SharedInformer,
  WorkQueue,
} from '../../kubernetes/client/index.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import { podClient } from '../pod-client.ts';
import { healthPort } from './manifests.ts';

interface ControllerOptions {
  workers?: number;
  /** For a controller that is added after setup: it starts at once, in any replica, and runs until this aborts. */
  until?: AbortSignal;
}

export interface ControllerHandle {
  queue: WorkQueue;
  /** Enqueues keys when an object changes, for both its old and new state. Default: the object's own key. */
  watch<T extends KubernetesObject>(
    informer: SharedInformer<T>,
    keys?: (object: T) => readonly string[],
  ): ControllerHandle;
}

export interface AddonContext {
  /** Its trace events are attributed to the pod. */
  env: Env;
  host: ContainerHost;
  client: RestClient;
  /** Request informers during setup. They run in every replica. */
  informers: InformerFactory;
  recorder: EventRecorder;
  log(level: 'info' | 'error', message: string): void;
  /** Registers a controller, such as "route-controller". It runs once the caches have synced, in the leader only. */
  controller(name: string, reconcile: Reconcile, options?: ControllerOptions): ControllerHandle;
  /** Registers other work for the leader, which must end when the signal aborts. */
  whileLeading(run: (signal: AbortSignal) => Promise<void>): void;
  /**
   * Registers a step for every replica, after the caches have synced and before the pod is ready: opening a port, say.
   */
  beforeReady(step: () => Promise<unknown>): void;
}

interface Options {
  /** The user agent, the source of Events and the name of the Lease. */
  name: string;
  /** Default: true if there are controllers or other work for a leader. */
  leaderElection?: boolean;
}

/** For `watch`: the key of the object's controller, if that is of the given kind. */
export const ownerKey =
  (of: Resource) =>
  ({ metadata }: KubernetesObject): string[] => {
    const owner = getControllerOf(metadata);
    if (owner?.kind !== of.kind) return [];
    const ownerGroup = owner.apiVersion.split('/').at(-2) ?? '';
    if (ownerGroup !== of.group) return [];
    return [namespacedKey(of.namespaced ? metadata.namespace : undefined, owner.name)];
  };

/** Longer than the control plane's, for fewer idle writes and to outlast a fast-forward on a busy machine. */
const leaseTimes = { leaseDurationMs: 60_000, renewDeadlineMs: 40_000, retryPeriodMs: 5000 };

const podTrace = (trace: Trace, pod: string): Trace => ({
  span: (parent) => trace.span(parent),
  wants: (gate) => trace.wants(gate),
  record: (record) => trace.record({ ...record, pod }),
  gate: (record) => trace.gate({ ...record, pod }),
});

function handleOf({ queue }: Controller, until?: AbortSignal): ControllerHandle {
  const removers: (() => void)[] = [];
  until?.addEventListener('abort', () => {
    for (const remove of removers) remove();
  });
  const handle: ControllerHandle = {
    queue,
    watch(informer, keys = (object) => [keyOf(object)]) {
      const enqueue = (all: readonly string[], changed: KubernetesObject) => {
        for (const key of new Set(all)) queue.add(key, causeOf(changed));
      };
      const remove = informer.addHandler({
        onAdd: (object) => enqueue(keys(object), object),
        onUpdate: (old, object) => enqueue([...keys(old), ...keys(object)], object),
        onDelete: (object) => enqueue(keys(object), object),
      });
      if (until) removers.push(remove);
      return handle;
    },
  };
  return handle;
}

/** Resolves after `setup`, and continues until the container ends. As upstream, it exits if it loses its Lease. */
export async function runControllers(
  nodeEnv: Env,
  host: ContainerHost,
  apiServer: string,
  { name, leaderElection = true }: Options,
  setup: (context: AddonContext) => Promise<void> | void,
): Promise<void> {
  const { namespace, pod } = host;
  const env: Env = { ...nodeEnv, trace: podTrace(nodeEnv.trace, `${namespace}/${pod.name}`) };
  const log: AddonContext['log'] = (level, message) => host.log(`${rfc3339(env.clock.now())}\t${level}\t${message}`);
  const client = await podClient(env, host, apiServer, name);
  const informers = new InformerFactory(env, client, {
    onError: (of, error) => log('error', `Failed to watch ${groupResource(of)}: ${messageOf(error)}`),
  });
  const tasks: ((signal: AbortSignal) => Promise<void>)[] = [];
  const steps: (() => Promise<unknown>)[] = [];
  const terminating = new AbortController();
  const signal = AbortSignal.any([host.signal, terminating.signal]);
  let election: Promise<void> | undefined;
  // Releases the Lease, so that the next pod need not wait for it to expire.
  host.onTerminate(async () => {
    terminating.abort();
    await election;
  });
  await setup({
    env,
    host,
    client,
    informers,
    log,
    recorder: newEventRecorder(env, client, { component: name }),
    whileLeading: (task) => void tasks.push(task),
    beforeReady: (step) => void steps.push(step),
    controller(controllerName, reconcile, { until, ...options } = {}) {
      const controller = newController({
        env,
        name: controllerName,
        queue: new WorkQueue({ clock: env.clock }),
        reconcile: (key, context) =>
          reconcile(key, {
            ...context,
            async plan(plan) {
              await context.plan(plan);
              // The pod may have been deleted while the cluster was paused at the gate.
              context.signal.throwIfAborted();
              const text = describeIntents({ subject: plan.subject, intents: [plan.intent].flat() });
              log('info', `${controllerName}: ${key}: ${text}`);
            },
          }),
        onError: (key, error) => log('error', `${controllerName}: ${key}: ${messageOf(error)}`),
        ...options,
      });
      if (until) void controller.run(AbortSignal.any([signal, until])).catch(fail);
      else tasks.push(controller.run);
      return handleOf(controller, until);
    },
  });

  function fail(error: unknown): void {
    if (signal.aborted) return;
    log('error', messageOf(error));
    host.exit(1);
  }

  async function lead(term: AbortSignal): Promise<void> {
    log('info', 'Starting controllers');
    term.addEventListener('abort', () => fail(term.reason));
    await Promise.all(tasks.map((task) => task(AbortSignal.any([term])))).catch(fail);
  }

  async function run(): Promise<void> {
    log('info', `Starting ${name}`);
    // Servers need the caches while they drain.
    informers.start(host.signal);
    if (!(await informers.waitForCacheSync(signal))) return;
    for (const step of steps) await step();
    await host.accept(
      healthPort,
      ({ readable, writable }) => void Promise.allSettled([writable.close(), readable.cancel()]),
    );
    if (tasks.length === 0) return;
    if (!leaderElection) return lead(signal);
    log('info', `Attempting to acquire leader lease ${namespace}/${name}`);
    // A restarted container has the same identity, and so resumes at once.
    const identity = `${pod.name}_${pod.uid}`;
    election = runLeaderElection(
      { env, client, namespace, name, identity, ...leaseTimes, onStartedLeading: lead },
      signal,
    );
    await election;
  }
  void run().catch(fail);
}
