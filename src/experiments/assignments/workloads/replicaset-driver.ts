// The cluster of the ReplicaSet assignment, and the actions from which its test cases are composed.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { ignoreNotFound, pods, replicaSets } from '../../../kubernetes/client/index.ts';
import { Rounds, type Script } from '../rounds.ts';
import type { ScenarioRun } from '../world.ts';
import { merge, OtherControllers } from './other-controllers.ts';
import { activePods, convergence, ownership, ReplicaSetChecker } from './replicaset-checker.ts';

const namespace = 'default';
const selectors = { web: { app: 'web' }, 'web-canary': { app: 'web', track: 'canary' } };
type Name = keyof typeof selectors;

const labelsOf = (name: Name) => ({ ...selectors[name], tier: 'frontend' });
const podSpec = (image: string) => ({
  automountServiceAccountToken: false,
  containers: [{ name: 'web', image, args: ['--port=80'] }],
});

export type ReplicaSetDriver = Awaited<ReturnType<typeof startReplicaSetDriver>>;

export async function startReplicaSetDriver(world: ScenarioRun) {
  const { client, mirror } = world;
  const other = world.clientFor('other');
  const rounds = new Rounds(world);
  const checker = new ReplicaSetChecker(world, rounds);
  const others = new OtherControllers(world, ownership);
  let unschedulable = 0;
  await world.runPods({
    succeeds: () => true,
    hold() {
      const staysPending = unschedulable > 0;
      unschedulable--;
      return staysPending ? new Promise(() => {}) : undefined;
    },
  });
  world.replicas.writable = ['pods', 'replicasets', 'replicasets/status'];
  world.replicas.start();

  const web = () => mirror.get(replicaSets, 'web');

  async function round(script: Script, act: () => Promise<unknown>): Promise<void> {
    checker.beginRound();
    await rounds.begin(script);
    await act();
    await rounds.end(convergence, () => checker.problem());
  }

  function create(name: Name, replicas: number, image = `${name}:1`) {
    const template = { metadata: { name: '', labels: labelsOf(name) }, spec: podSpec(image) };
    const spec = { replicas, selector: { matchLabels: selectors[name] }, template };
    return client.create(replicaSets, { metadata: { name, namespace }, spec });
  }

  return {
    world,
    rounds,
    others,
    round,
    create,
    web,
    /** The first round, which creates both ReplicaSets. */
    setUp: (replicas: number, script: Script = []) =>
      round(script, async () => {
        await create('web', replicas);
        await create('web-canary', 1);
      }),
    /** Creates a Job's pod and a pod without an owner, both with the labels of web. */
    async addForeignPods() {
      const job = { apiVersion: 'batch/v1', kind: 'Job', name: 'web', uid: 'job-web', controller: true };
      const metadata = { namespace, labels: labelsOf('web') };
      const spec = podSpec('web:1');
      await other.create(pods, { metadata: { ...metadata, name: 'web-migrate', ownerReferences: [job] }, spec });
      await client.create(pods, { metadata: { ...metadata, name: 'web-debug' }, spec });
    },
    /** The active pods of web, oldest first. */
    active(): Pod[] {
      const set = web();
      return set ? activePods(world, set) : [];
    },
    /** Acts as an autoscaler. */
    scale: (replicas: number, name: Name = 'web') =>
      other.patch(replicaSets, { name, namespace }, merge, { spec: { replicas } }),
    /** Changes the image and one label, and adds another. */
    changeTemplate() {
      const template = { metadata: { labels: { tier: 'edge', version: 'v2' } }, spec: podSpec('web:2') };
      return client.patch(replicaSets, { name: 'web', namespace }, merge, { spec: { template } });
    },
    /** No garbage collector removes its pods. */
    deleteSet: () => client.delete(replicaSets, { name: 'web', namespace }),
    async deletePod(pod: Pod | undefined, gracePeriodSeconds?: number) {
      if (pod) await client.delete(pods, pod.metadata, { gracePeriodSeconds }).catch(ignoreNotFound);
    },
    keepNextPodPending() {
      unschedulable = 1;
    },
    /** Causes a reconcile of web after each delay, in ms. */
    async wake(...delays: number[]) {
      for (const delay of delays) {
        await world.sleep(delay);
        await others.annotate(replicaSets, web());
      }
    },
  };
}
