// kube-scheduler assigns pods to nodes. Replicas elect a leader with a Lease. Upstream: cmd/kube-scheduler.

import type { Env, Running } from '../../base/env/env.ts';
import { pollEvery } from '../../base/env/heartbeat.ts';
import { loadModule } from '../../base/env/load-module.ts';
import type { TraceContext } from '../../base/env/trace.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { ConfigMap, Pod } from '../api/generated/types.ts';
import { type ComponentOptions, startComponent } from '../client/controller/component.ts';
import { InformerFactory, newEventRecorder, newSeriesRecorder, pods, type RestClient } from '../client/index.ts';
import { SchedulerCache } from './cache/cache.ts';
import { defaultConfiguration, type SchedulerConfiguration } from './config/configuration.ts';
import { configurationText, followConfiguration } from './config/follow.ts';
import { addEventHandlers } from './event-handlers.ts';
import { Nominator } from './framework/nominator.ts';
import { makeHandle } from './handle.ts';
import { SchedulingQueue } from './queue/scheduling-queue.ts';
import { newFramework, type ProfileActions } from './registry.ts';
import { Algorithm, type SelectNode } from './scheduling/algorithm.ts';
import { type FindImageOrigin, ImagePlacement, type Placement } from './scheduling/image-placement.ts';
import { runScheduler, type SchedulerActions } from './scheduling/scheduler.ts';
import { profileWrites } from './writes.ts';

export interface SchedulerOptions extends ComponentOptions {
  /** Default: read from a ConfigMap (config/follow.ts). */
  configuration?: SchedulerConfiguration;
  /** Needed in a cluster that can have both Linux and Docker nodes. */
  findImageOrigin?: FindImageOrigin;
  /** Replaces the placement that follows from `findImageOrigin`. */
  placement?: Placement | undefined;
  /** Default: the node with the highest score, with ties broken at random. */
  selectNode?: SelectNode | undefined;
  onError?: (where: string, error: unknown) => void;
  /** Freezes cached objects. For tests. */
  detectMutation?: boolean;
}

const securePort = 10259;
const cleanUpIntervalMs = 1000;

/** Resolves immediately, even if the API server is not up yet. */
export async function startScheduler(env: Env, options: SchedulerOptions): Promise<Running> {
  return startComponent(env, { name: 'kube-scheduler', port: securePort }, options, (client, signal) =>
    options.configuration
      ? schedule(env, client, options, options.configuration, signal)
      : followCluster(env, client, options, signal),
  );
}

/** Restarts scheduling when the ConfigMap changes. As upstream, an invalid configuration schedules nothing. */
async function followCluster(env: Env, client: RestClient, options: SchedulerOptions, signal: AbortSignal) {
  const recorder = newEventRecorder(env, client, { component: 'kube-scheduler' });
  let term = new AbortController();
  let work = Promise.resolve();
  const begin = async (map: ConfigMap | undefined, ended: AbortSignal) => {
    const text = configurationText(map);
    try {
      const configuration = text === undefined ? defaultConfiguration : await readConfiguration(text);
      if (!ended.aborted) await schedule(env, client, options, configuration, ended);
    } catch (error) {
      if (map) recorder.event(map, 'Warning', 'InvalidConfiguration', messageOf(error));
      options.onError?.('configuration', error);
    }
  };
  const onChange = (map: ConfigMap | undefined) => {
    term.abort(new Error('the configuration has changed'));
    term = new AbortController();
    const ended = AbortSignal.any([signal, term.signal]);
    work = work.then(() => begin(map, ended));
  };
  await followConfiguration(client, env.clock, onChange, signal);
  await work;
}

async function readConfiguration(text: string): Promise<SchedulerConfiguration> {
  const { readSchedulerConfiguration } = await loadModule(() => import('./config/read.ts'));
  return readSchedulerConfiguration(text);
}

/** Schedules until the signal aborts, on fresh caches. */
async function schedule(
  env: Env,
  client: RestClient,
  options: SchedulerOptions,
  configuration: SchedulerConfiguration,
  signal: AbortSignal,
): Promise<void> {
  const { onError = () => {} } = options;
  const { clock, random } = env;
  const informers = new InformerFactory(env, client, {
    detectMutation: options.detectMutation,
    onError: (resource, error) => onError(`watch ${resource.resource}`, error),
  });
  const cache = new SchedulerCache(clock);
  const nominator = new Nominator();
  const spans = new Map<string, TraceContext>();
  const handle = makeHandle(env, cache, nominator, informers);
  const onFailure = (pod: Pod, error: unknown) => {
    onError(`preemption for ${pod.metadata.namespace}/${pod.metadata.name}`, error);
    queue.activate(pod.metadata.uid ?? '');
  };
  const extenderModule =
    configuration.extenders.length > 0 ? await loadModule(() => import('./scheduling/extenders.ts')) : undefined;
  const extenders = extenderModule && new extenderModule.Extenders(configuration.extenders, client, env);
  const podsOn = (node: string) => [...(cache.node(node)?.pods.values() ?? [])].map(({ pod }) => pod);
  const consultExtenders: ProfileActions['consultExtenders'] =
    extenders && ((pod, candidates) => extenders.preempt(pod, candidates, podsOn));
  const images =
    options.placement ?? (options.findImageOrigin && new ImagePlacement(handle.nodes, options.findImageOrigin));
  const profiles = new Map(
    configuration.profiles.map((profile) => {
      const { schedulerName, percentageOfNodesToScore } = profile;
      const recorder = newSeriesRecorder(env, client, schedulerName, signal);
      const writes = profileWrites({ client, clock, recorder, schedulerName, spans });
      const framework = newFramework(profile, handle, { ...writes, onFailure, consultExtenders });
      const algorithm = new Algorithm(framework, handle, random, percentageOfNodesToScore, images, options.selectNode);
      return [schedulerName, { recorder, framework, algorithm }];
    }),
  );
  const findProfile = (pod: Pod) => profiles.get(pod.spec.schedulerName ?? 'default-scheduler');
  const profileOf = (pod: Pod) => findProfile(pod) as NonNullable<ReturnType<typeof findProfile>>;
  const frameworks = [...profiles.values()].map(({ framework }) => framework);
  const eventsOf = new Map(frameworks.flatMap(({ plugins }) => plugins.map(({ name, events }) => [name, events])));
  const queue: SchedulingQueue = new SchedulingQueue({
    clock,
    initialBackoff: configuration.initialBackoff,
    maxBackoff: configuration.maxBackoff,
    // All profiles share one queue, and therefore one QueueSort plugin.
    less: (a, b) => frameworks[0]?.at('queueSort')[0]?.less(a, b) ?? false,
    gatedBy: (pod) => profileOf(pod).framework.preEnqueue(pod)?.plugin,
    // Any event may help a pod whose rejecter registers no events, such as an extender.
    helps: (event, rejectedBy) =>
      event === 'all' || [...rejectedBy].some((plugin) => eventsOf.get(plugin)?.includes(event) ?? true),
  });
  addEventHandlers(informers, (pod) => findProfile(pod) !== undefined, cache, queue, nominator);
  informers.start(signal);
  if (!(await informers.waitForCacheSync(signal))) return;

  const cleanUp = pollEvery(clock, cleanUpIntervalMs, signal, () => {
    for (const pod of cache.expire()) queue.set(pod);
    queue.flushStale();
  });
  const lister = informers.of(pods).lister;
  const actions: SchedulerActions = {
    current(pod) {
      const known = lister.get(pod.metadata.namespace, pod.metadata.name);
      return known?.metadata.uid === pod.metadata.uid ? known : undefined;
    },
    event: (pod, type, reason, action, note, trace) =>
      profileOf(pod).recorder.event(pod, type, reason, action, note, { trace }),
    async patchStatus(pod, status, trace) {
      const type = 'application/strategic-merge-patch+json';
      await client.patch(pods, pod.metadata, type, { status }, { subresource: 'status', trace });
    },
    onError: (pod, error) => onError(`${pod.metadata.namespace}/${pod.metadata.name}`, error),
  };
  try {
    await runScheduler({ env, cache, queue, profileOf, spans, nominator, actions, extenders, images }, signal);
  } finally {
    cleanUp.cancel();
  }
}
