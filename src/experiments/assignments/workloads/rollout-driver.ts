// The cluster of the rolling update assignment, and the actions from which its test cases are composed.

import type { Deployment } from '../../../kubernetes/api/generated/types.ts';
import {
  deployments,
  InformerFactory,
  ignoreNotFound,
  isControlledBy,
  newController,
  newEventRecorder,
  pods,
  RestClient,
  replicaSets,
} from '../../../kubernetes/client/index.ts';
import { defaultConfig } from '../../../kubernetes/controllers/config.ts';
import { initReplicaSetController } from '../../../kubernetes/controllers/replicaset/replicaset-controller.ts';
import { Rounds, type Script } from '../rounds.ts';
import { managerToken, url } from '../simulation/server.ts';
import type { ScenarioRun } from '../world.ts';
import { merge, OtherControllers } from './other-controllers.ts';
import { completion, RolloutChecker, revisions } from './rollout-checker.ts';

export type Strategy = [replicas: number, maxSurge: number | string, maxUnavailable: number | string];

const namespace = 'default';
const key = { name: 'api', namespace };
const selector = { matchLabels: { app: 'api' } };
const first = { image: 'api:1', level: 'info', team: 'shop', checksum: '5f1c', graceSeconds: 30 };
/** How a template differs from the first one. */
type Version = Partial<typeof first>;
export const broken = { image: 'api:broken' };

function templateOf(version: Version) {
  const { image, level, team, checksum, graceSeconds } = { ...first, ...version };
  const containers = [{ name: 'api', image, env: [{ name: 'LOG_LEVEL', value: level }] }];
  return {
    metadata: { name: '', labels: { ...selector.matchLabels, team }, annotations: { 'checksum/config': checksum } },
    spec: { automountServiceAccountToken: false, terminationGracePeriodSeconds: graceSeconds, containers },
  };
}

/** `lag` returns the ms after which the controller sees a change of a ReplicaSet. */
function runReplicaSetController(world: ScenarioRun, lag: () => number): void {
  const wire = world.wire('component', {
    write: () => undefined,
    watch: (_, path) => (path.endsWith('/replicasets') ? { fault: 'stalledWatch', lag: lag() } : undefined),
  });
  const incarnation = { name: 'kube-controller-manager-1', alive: true, isLeaseBlocked: false, die() {} };
  const fetch = (input: string, init?: RequestInit) => wire.fetch(incarnation, input, init);
  const env = world.env(incarnation.name, fetch);
  const client = new RestClient({ fetch, server: url, token: managerToken, userAgent: 'kube-controller-manager' });
  const informers = new InformerFactory(env, client);
  const controller = initReplicaSetController({
    env,
    client,
    informers,
    config: defaultConfig,
    recorder: (component) => newEventRecorder(env, client, { component }),
    controller: (name, options) => newController({ ...options, env, name }),
    onError: () => () => {},
  });
  informers.start(world.ended);
  void informers.waitForCacheSync(world.ended).then(() => controller.run(world.ended));
}

/** Deletes the pods of deleted ReplicaSets. */
function collectPods(world: ScenarioRun): void {
  const client = world.clientFor('other');
  world.on(replicaSets, ({ object, gone }) => {
    if (!gone) return;
    for (const { metadata } of world.mirror.all(pods))
      if (isControlledBy(metadata, object)) void client.delete(pods, metadata).catch(ignoreNotFound);
  });
}

export type RolloutDriver = Awaited<ReturnType<typeof startRolloutDriver>>;

export async function startRolloutDriver(world: ScenarioRun) {
  const { client, mirror } = world;
  const other = world.clientFor('other');
  const rounds = new Rounds(world);
  const checker = new RolloutChecker(world, rounds);
  const others = new OtherControllers(world, revisions);
  /** By image: how many more pods are scheduled without delay, and what the others wait for. */
  const holds = new Map<string | undefined, { free: number; until: Promise<void> }>();
  let lagMs = 2;
  await world.runPods({
    startMs: 8000,
    succeeds: ({ spec }) => spec.containers[0]?.image !== broken.image,
    hold({ spec }) {
      const hold = holds.get(spec.containers[0]?.image);
      if (!hold) return undefined;
      const mustWait = hold.free <= 0;
      hold.free--;
      return mustWait ? hold.until : undefined;
    },
  });
  runReplicaSetController(world, () => lagMs);
  collectPods(world);
  world.replicas.writable = ['replicasets', 'deployments', 'deployments/status'];
  world.replicas.start();

  const deployment = () => mirror.get(deployments, key.name) as Deployment;

  async function round(script: Script, act: () => Promise<unknown>): Promise<void> {
    await rounds.begin(script);
    await act();
    await rounds.end(completion, () => checker.problem());
  }

  function create([replicas, maxSurge, maxUnavailable]: Strategy, version: Version = {}, name = key.name) {
    const strategy = { rollingUpdate: { maxSurge, maxUnavailable } };
    const spec = { replicas, selector, strategy, template: templateOf(version) };
    return client.create(deployments, { metadata: { name, namespace }, spec });
  }

  /** Changes the template, and lets the rollout run for `ms`. */
  async function update(version: Version, ms = 0): Promise<void> {
    await client.patch(deployments, key, merge, { spec: { template: templateOf(version) } });
    await world.sleep(ms);
  }

  return {
    world,
    rounds,
    others,
    round,
    create,
    update,
    /** The first round, which creates the Deployment. */
    setUp: (strategy: Strategy, script: Script = []) => round(script, () => create(strategy)),
    current: () => checker.current(deployment()),
    /** Causes a reconcile, and raises the Deployment's generation. */
    wake: () => others.annotate(deployments, deployment()),
    /** Acts as an autoscaler. */
    scale: (replicas: number) => other.patch(deployments, key, merge, { spec: { replicas } }),
    /** No garbage collector removes its ReplicaSets. */
    deleteDeployment: () => client.delete(deployments, key),
    /** Creates a ReplicaSet without an owner that matches the Deployment's selector. */
    addForeignSet() {
      const metadata = { name: 'api-legacy', namespace, labels: selector.matchLabels };
      return client.create(replicaSets, { metadata, spec: { replicas: 1, selector, template: templateOf({}) } });
    },
    /** Keeps all but the first `free` pods of an image Pending, for `ms` or for the rest of the run. */
    hold({ image }: { image: string }, { free = 0, ms }: { free?: number; ms?: number }) {
      holds.set(image, { free, until: ms ? world.sleep(ms) : new Promise(() => {}) });
    },
    /** Makes a ReplicaSet's pods and status follow its spec late. */
    delayStatus() {
      lagMs = 2000;
    },
  };
}
