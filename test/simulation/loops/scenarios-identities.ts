// Scenarios for pods with identities: StatefulSet ordinals and their volumes, DaemonSet pods and Job indexes.

import { pick, randomInt } from '../../../src/base/env/random.ts';
import type { Pod } from '../../../src/kubernetes/api/generated/types.ts';
import {
  daemonSets,
  deployments,
  jobs,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  statefulSets,
  volumeAttachments,
} from '../../../src/kubernetes/client/index.ts';
import {
  change,
  describePods,
  inDefault,
  isServing,
  newImage,
  type Scenario,
  selector,
  serving,
  template,
  times,
} from './scenario.ts';

const metadata = inDefault('it');
const claimSpec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };

export const ordinals: Scenario = (stage) => {
  const { client, mirror, random, until, violation } = stage;
  const [first, last] = pick(random, [
    [2, 2],
    [1, 2],
    [3, 1],
  ] as const);
  const everCreated = new Set<string>();
  mirror.on(pods, ({ metadata: { name } }, old) => {
    const ordinal = Number(name.slice('it-'.length));
    if (!old && ordinal > 0 && !everCreated.has(`it-${ordinal - 1}`)) violation(`${name} came before its predecessor`);
    if (!old && ordinal >= Math.max(first, last)) violation(`${name} was never asked for`);
    everCreated.add(name);
    const going = mirror.all(pods).filter((pod) => pod.metadata.deletionTimestamp);
    if (going.length > 1 && !stage.splitBrain)
      violation(`${going.map((pod) => pod.metadata.name).join(' and ')} go at once`);
  });
  return {
    controllers: ['statefulset-controller'],
    writes: 25,
    async user() {
      await client.create(statefulSets, {
        metadata,
        spec: { replicas: first, selector, serviceName: 'it', template: template('old') },
      });
      await until(() => serving(stage).length === first);
      await change(stage, statefulSets, { replicas: last, ...newImage });
    },
    state() {
      const { readyReplicas, currentRevision, updateRevision } = mirror.get(statefulSets, 'it')?.status ?? {};
      return {
        pods: describePods(stage, (pod) => pod.metadata.name),
        readyReplicas,
        settled: currentRevision === updateRevision,
      };
    },
    expected: { pods: times(last, (i) => `it-${i} new ready`), readyReplicas: last, settled: true },
  };
};

export const daemons: Scenario = (stage) => {
  const { client, mirror, random, wait } = stage;
  const rollingUpdate = pick(random, [{ maxUnavailable: 1 }, { maxSurge: 1, maxUnavailable: 0 }]);
  return {
    controllers: ['daemonset-controller', 'pod-garbage-collector-controller'],
    writes: 25,
    async user() {
      await client.create(daemonSets, {
        metadata,
        spec: { selector, updateStrategy: { rollingUpdate }, template: template('old') },
      });
      await wait(8000);
      await client.delete(nodes, { name: 'a' });
      await change(stage, daemonSets, newImage);
      await wait(4000);
      await stage.addNode('c');
    },
    state() {
      const { desiredNumberScheduled, updatedNumberScheduled, numberReady } =
        mirror.get(daemonSets, 'it')?.status ?? {};
      return {
        pods: describePods(stage, ({ spec }) => spec.nodeName),
        counts: [desiredNumberScheduled, updatedNumberScheduled, numberReady],
      };
    },
    expected: { pods: ['b new ready', 'c new ready'], counts: [2, 2, 2] },
  };
};

export const completions: Scenario = (stage) => {
  const { client, mirror, random, violation } = stage;
  const completionMode = pick(random, ['Indexed', 'NonIndexed']);
  const wanted = 2 + randomInt(random, 2);
  let failuresLeft = randomInt(random, 3);
  /** Pods, or indexes, that have truly succeeded. */
  const succeeded = new Set<string>();
  const workOf = ({ metadata }: Pod) =>
    metadata.annotations?.['batch.kubernetes.io/job-completion-index'] ?? metadata.name;
  mirror.on(pods, (pod) => pod.status?.phase === 'Succeeded' && succeeded.add(workOf(pod)));
  mirror.on(jobs, ({ status: { succeeded: counted = 0, conditions = [] } = {} }) => {
    if (counted > succeeded.size) violation(`${counted} successes are counted of ${succeeded.size}`);
    if (conditions.some(({ type }) => type === 'Complete') && counted < wanted) violation(`complete after ${counted}`);
  });
  return {
    controllers: ['job-controller'],
    writes: 20,
    succeeds: () => failuresLeft-- <= 0,
    async user() {
      const spec = { completionMode, completions: wanted, parallelism: 2, backoffLimit: 20 };
      await client.create(jobs, { metadata, spec: { ...spec, template: template('old', { restartPolicy: 'Never' }) } });
    },
    state() {
      const { succeeded: counted = 0, conditions = [], uncountedTerminatedPods } = mirror.get(jobs, 'it')?.status ?? {};
      return {
        // Two managers may each make the last pod.
        enough: stage.splitBrain && completionMode !== 'Indexed' ? counted >= wanted : counted === wanted,
        conditionTypes: conditions.map(({ type }) => type),
        uncounted: uncountedTerminatedPods,
        heldOrRunning: mirror
          .all(pods)
          .filter(({ metadata, status }) => metadata.finalizers || status?.phase === 'Pending').length,
      };
    },
    expected: { enough: true, conditionTypes: ['SuccessCriteriaMet', 'Complete'], uncounted: {}, heldOrRunning: 0 },
  };
};

export const disks: Scenario = (stage) => {
  const { client, mirror, until, violation } = stage;
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'it' } }];
  mirror.on(volumeAttachments, () => {
    if (mirror.all(volumeAttachments).length > 1 && !stage.splitBrain) violation('the disk is attached twice');
  });
  mirror.on(
    persistentVolumes,
    () => mirror.all(persistentVolumes).length > 1 && violation('the claim has two volumes'),
  );
  mirror.on(pods, () => {
    const writers = new Set(
      mirror
        .all(pods)
        .filter(isServing)
        .map(({ spec }) => spec.nodeName),
    );
    if (writers.size > 1 && !stage.splitBrain) violation('two nodes write to the disk');
  });
  return {
    controllers: [
      'deployment-controller',
      'replicaset-controller',
      'persistentvolume-binder-controller',
      'persistentvolume-attach-detach-controller',
      'disk-driver-controller',
    ],
    writes: 45,
    async user() {
      await client.create(persistentVolumeClaims, { metadata, spec: { ...claimSpec, storageClassName: 'standard' } });
      const spec = { replicas: 1, selector, strategy: { type: 'Recreate' }, template: template('old', { volumes }) };
      await client.create(deployments, { metadata, spec });
      await until(() => serving(stage).length > 0);
      await change(stage, deployments, newImage);
    },
    state() {
      const node = serving(stage)[0]?.spec.nodeName;
      const isThere = (name: string) => name === node;
      return {
        pods: describePods(stage),
        phases: [...mirror.all(persistentVolumeClaims), ...mirror.all(persistentVolumes)].map(
          ({ status }) => status?.phase,
        ),
        attached: mirror.all(volumeAttachments).map(({ spec }) => isThere(spec.nodeName)),
        attachedInNodeStatus: mirror
          .all(nodes)
          .flatMap(({ metadata, status }) => (status?.volumesAttached ?? []).map(() => isThere(metadata.name))),
      };
    },
    expected: { pods: ['pod new ready'], phases: ['Bound', 'Bound'], attached: [true], attachedInNodeStatus: [true] },
  };
};
