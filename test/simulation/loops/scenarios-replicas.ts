// Scenarios for Deployments and ReplicaSets: a rolling update within maxSurge and maxUnavailable, evictions under a
// PodDisruptionBudget, and cascading deletion.

import { pick, randomInt } from '../../../src/base/env/random.ts';
import type { ApiError } from '../../../src/kubernetes/api/status.ts';
import {
  deployments,
  endpointSlices,
  podDisruptionBudgets,
  pods,
  replicaSets,
  services,
} from '../../../src/kubernetes/client/index.ts';
import {
  change,
  describePods,
  inDefault,
  newImage,
  type Scenario,
  selector,
  serving,
  template,
  times,
} from './scenario.ts';

const metadata = inDefault('it');

export const rollout: Scenario = (stage) => {
  const { client, mirror, random, until, violation } = stage;
  const replicas = 2;
  const [maxSurge, maxUnavailable] = pick(random, [
    [1, 0],
    [0, 1],
    [1, 1],
  ] as const);
  const strategy = { rollingUpdate: { maxSurge, maxUnavailable } };
  let rolling = false;
  mirror.on(replicaSets, () => {
    const desired = mirror.all(replicaSets).reduce((sum, { spec }) => sum + (spec?.replicas ?? 0), 0);
    if (desired > replicas + maxSurge && !stage.splitBrain)
      violation(`${desired} pods are asked for, with maxSurge ${maxSurge}`);
  });
  mirror.on(pods, () => {
    const { length } = serving(stage);
    if (rolling && !stage.splitBrain && length < replicas - maxUnavailable)
      violation(`${length} pods serve, with maxUnavailable ${maxUnavailable}`);
  });
  return {
    controllers: ['deployment-controller', 'replicaset-controller'],
    writes: 30,
    async user() {
      await client.create(deployments, { metadata, spec: { replicas, selector, strategy, template: template('old') } });
      await until(() => mirror.get(deployments, 'it')?.status?.availableReplicas === replicas);
      await until(() => mirror.all(pods).length === replicas && serving(stage).length === replicas);
      rolling = true;
      await change(stage, deployments, newImage);
    },
    state: () => ({
      pods: describePods(stage),
      sets: mirror.all(replicaSets).map(({ spec, status }) => [spec?.replicas, status?.readyReplicas ?? 0]),
      conditionReasons: mirror
        .get(deployments, 'it')
        ?.status?.conditions?.map(({ reason }) => reason)
        .sort(),
    }),
    expected: {
      pods: times(replicas, () => 'pod new ready'),
      sets: [
        [0, 0],
        [replicas, replicas],
      ],
      conditionReasons: ['MinimumReplicasAvailable', 'NewReplicaSetAvailable'],
    },
  };
};

export const budget: Scenario = (stage) => {
  const { client, mirror, random, until, wait, violation } = stage;
  const replicas = 2 + randomInt(random, 2);
  const minAvailable = replicas - 1;

  async function evict(name: string): Promise<void> {
    const path = client.path(pods, 'default', name, 'eviction');
    for (;;) {
      const pending = client.request('POST', path, { body: { metadata: inDefault(name) } });
      const code = await pending.then(
        () => 201,
        (error: ApiError) => error.code,
      );
      if (code === 201 && !stage.splitBrain && serving(stage).length < minAvailable)
        violation(`${name} was evicted beyond the budget`);
      if (code !== 429) return;
      await wait(10_000);
    }
  }
  return {
    controllers: ['replicaset-controller', 'disruption-controller', 'endpointslice-controller'],
    writes: 30,
    async user() {
      await client.create(replicaSets, { metadata, spec: { replicas, selector, template: template('old') } });
      await client.create(services, { metadata, spec: { clusterIP: 'None', selector: selector.matchLabels } });
      await until(() => mirror.all(pods).length === replicas && serving(stage).length === replicas);
      await client.create(podDisruptionBudgets, { metadata, spec: { selector, minAvailable } });
      await Promise.all(
        serving(stage)
          .slice(0, 2)
          .map((pod) => evict(pod.metadata.name)),
      );
    },
    state() {
      const { disruptionsAllowed, currentHealthy, disruptedPods } =
        mirror.get(podDisruptionBudgets, 'it')?.status ?? {};
      const listed = mirror
        .all(endpointSlices)
        .flatMap(({ endpoints }) => (endpoints ?? []).map(({ addresses }) => addresses[0]));
      const addresses = serving(stage).map(({ status }) => status?.podIP);
      const endpointsMatchPods = listed.sort().join() === addresses.sort().join();
      return { pods: describePods(stage), disruptionsAllowed, currentHealthy, disruptedPods, endpointsMatchPods };
    },
    expected: {
      pods: times(replicas, () => 'pod old ready'),
      disruptionsAllowed: 1,
      currentHealthy: replicas,
      endpointsMatchPods: true,
    },
  };
};

export const cascade: Scenario = (stage) => {
  const { client, mirror, random, until, wait } = stage;
  const propagationPolicy = pick(random, ['Background', 'Foreground', 'Orphan']);
  const orphaned = propagationPolicy === 'Orphan';
  return {
    controllers: ['deployment-controller', 'replicaset-controller', 'garbage-collector-controller'],
    writes: 20,
    async user() {
      await client.create(deployments, { metadata, spec: { replicas: 2, selector, template: template('old') } });
      // Upstream's garbage collector also orphans only the dependents it has observed.
      await (orphaned ? until(() => serving(stage).length === 2).then(() => stage.pause(60_000)) : wait(3000));
      await client.delete(deployments, metadata, { propagationPolicy });
    },
    state: () => ({
      deployments: mirror.all(deployments).length,
      owners: mirror.all(replicaSets).map((set) => set.metadata.ownerReferences?.length ?? 0),
      pods: describePods(stage),
    }),
    expected: { deployments: 0, owners: orphaned ? [0] : [], pods: times(orphaned ? 2 : 0, () => 'pod old ready') },
  };
};
