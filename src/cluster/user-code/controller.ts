// Runs a user's controller like a built-in one, with informers, a work queue, backoff and gates. Upstream:
// controller-runtime's Builder (For, Owns) and Reconciler.

import { sleep } from '../../base/env/clock.ts';
import type { Env } from '../../base/env/env.ts';
import type { Cause } from '../../base/env/trace.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import { messageOf } from '../../base/lib/errors.ts';
import {
  causeOf,
  type DiscoveredResource,
  getControllerOf,
  InformerFactory,
  type KubernetesObject,
  keyOf,
  namespacedKey,
  newController,
  newEventRecorder,
  type RestClient,
  splitKey,
  WorkQueue,
} from '../../kubernetes/client/index.ts';
import { contextFor, contextPerCall } from './context.ts';
import type { ControllerOptions, KubeObject } from './drydock.ts';
import { findKind, Kinds } from './kinds.ts';

export interface ControllerDependencies {
  env: Env;
  client: RestClient;
  clientForCall?: (() => RestClient) | undefined;
  print: (text: string) => void;
}

/** Polling interval for a kind that is not served yet. */
const kindPollMs = 2000;
/** An object that is reconciled this often within `busySpanMs` is throttled. */
const maxReconciles = 20;
const busySpanMs = 5000;
const throttleMs = 1000;

/** Waits until the cluster serves a kind, and returns its resource. */
async function waitForKind(
  kinds: Kinds,
  kind: string,
  { env, print }: ControllerDependencies,
  signal: AbortSignal,
): Promise<DiscoveredResource> {
  let warned = false;
  while (true) {
    try {
      return await kinds.of(kind);
    } catch (error) {
      if (signal.aborted) throw error;
      if (!warned) print(`Waiting: ${messageOf(error)}`);
      warned = true;
      await sleep(env.clock, kindPollMs, signal);
    }
  }
}

/** Prints the error of a reconcile, unless a retry only repeats it. */
export function errorPrinter(name: string, queue: WorkQueue, print: ControllerDependencies['print']) {
  const last = new Map<string, string>();
  return (key: string, error: unknown): void => {
    const message = messageOf(error);
    if (queue.numRequeues(key) === 0 || last.get(key) !== message) print(`${name}: ${key}: ${message}`);
    last.set(key, message);
  };
}

/** Runs until the signal aborts. */
export async function runController(
  options: ControllerOptions,
  parts: ControllerDependencies,
  signal: AbortSignal,
): Promise<void> {
  const { env, client, clientForCall, print } = parts;
  const { name } = options;
  const kinds = new Kinds(client);
  const informers = new InformerFactory(env, client, {
    onError: (of, error) => print(`${name}: cannot watch ${of.resource}: ${messageOf(error)}`),
  });
  const recorder = newEventRecorder(env, client, { component: name });
  const queue = new WorkQueue({ clock: env.clock });
  const watched = await waitForKind(kinds, options.watches, parts, signal);
  const informer = informers.of(watched);
  const reconcileTimes = new Map<string, number[]>();
  let warned = false;
  const add = (key: string, cause: Cause) => {
    const oldest = reconcileTimes.get(key)?.at(-maxReconciles) ?? 0;
    if (monotonic(env.clock) - oldest > busySpanMs) return queue.add(key, cause);
    if (!warned)
      print(
        `${name}: ${key}: each reconcile makes a change that triggers another. Write only when the current state differs from the desired state.`,
      );
    warned = true;
    queue.addAfter(key, throttleMs);
  };
  const enqueue = (object: KubernetesObject) => add(keyOf(object), causeOf(object));
  informer.addHandler({ onAnyEvent: enqueue });
  const cachedKinds = [watched];
  const cache = (kind: string) => {
    const of = findKind(cachedKinds, kind);
    if (!of) throw new Error(`"${kind}" is not cached: add it to \`owns\`, or read it with list()`);
    return informers.of(of).lister.list();
  };
  for (const kind of options.owns ?? []) {
    const enqueueOwner = (object: KubernetesObject) => {
      const controller = getControllerOf(object.metadata);
      if (controller?.kind !== watched.kind) return;
      add(namespacedKey(watched.namespaced ? object.metadata.namespace : '', controller.name), causeOf(object));
    };
    const owned = await waitForKind(kinds, kind, parts, signal);
    cachedKinds.push(owned);
    informers.of(owned).addHandler({ onAnyEvent: enqueueOwner });
  }
  informers.start(signal);
  if (!(await informers.waitForCacheSync(signal))) return;
  const count = informer.lister.list().length;
  print(`${name}: reconciles ${count} ${count === 1 ? watched.kind.toLowerCase() : watched.resource}`);
  await newController({
    env,
    name,
    queue,
    onError: errorPrinter(name, queue, print),
    async reconcile(key, work) {
      reconcileTimes.set(key, [...(reconcileTimes.get(key) ?? []), monotonic(env.clock)].slice(-maxReconciles));
      const place = splitKey(key);
      const cached = informer.lister.getByKey(key);
      const about = cached ?? { kind: watched.kind, metadata: { name: place.name, namespace: place.namespace } };
      const scope = { client, clock: env.clock, kinds, cache, recorder, name, about, work, print };
      const context = clientForCall ? contextPerCall(scope, clientForCall) : contextFor(scope);
      const result = await options.reconcile(cached as KubeObject | undefined, context, {
        name: place.name,
        ...(place.namespace ? { namespace: place.namespace } : {}),
      });
      return result ? { requeueAfterMs: result.afterSeconds * 1000 } : undefined;
    },
  }).run(signal);
}
