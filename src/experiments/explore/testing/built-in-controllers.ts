// Drydock's own controllers as subjects, each with a few changes of the user.

import { messageOf } from '../../../base/lib/errors.ts';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import { startControllerManager } from '../../../kubernetes/controllers/index.ts';
import { url } from '../../assignments/simulation/server.ts';
import type { Explorer } from '../explorer.ts';
import type { Change, Delete, Scenario } from '../scenario.ts';
import { createExplorer } from '../simulation/create-explorer.ts';
import type { Subject } from '../simulation/subject.ts';

export interface BuiltInScenario extends Scenario {
  /** The one that has faults. */
  controller: string;
}

/** Watching every kind would only make a run slower. */
const gcKinds = ['ReplicaSet', 'Pod'];

const subjectOf = ({ controller }: BuiltInScenario): Subject => ({
  open: async (host) => ({
    start({ env }) {
      const running = startControllerManager(env, {
        server: url,
        token: 'program',
        leaderElect: false,
        controllers: [controller],
        gcKinds,
        onError: (where, error) => host.onError(`${where}: ${messageOf(error)}`),
      });
      return () => void running.then(({ stop }) => stop());
    },
  }),
});

export const createBuiltInExplorer = (): Explorer<BuiltInScenario> => createExplorer(subjectOf);

const scenario = (controller: string, changes: Change[], ...invariants: string[]): BuiltInScenario => ({
  controller,
  controllers: [`-${controller}`],
  changes,
  invariants,
});

const labels = { app: 'web' };
const podSpec = (image: string) => ({ automountServiceAccountToken: false, containers: [{ name: 'web', image }] });

function apply(source: string, apiVersion: string, kind: string, spec: object): Change {
  return { source, apply: [{ apiVersion, kind, metadata: { name: 'web' }, spec } as KubernetesObject] };
}

function workload(kind: string, replicas: number | undefined, image = 'web:1', more: object = {}): Change {
  const template = { metadata: { labels }, spec: podSpec(image) };
  const spec = { ...(replicas !== undefined && { replicas }), selector: { matchLabels: labels }, template, ...more };
  return apply(`${kind} of ${replicas ?? 'all'} ${image}`, 'apps/v1', kind, spec);
}

const replicaSet = (replicas: number) => workload('ReplicaSet', replicas);
const deployment = (image: string, strategy: object) => workload('Deployment', 2, image, { strategy });
const rolling = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
const recreate = { type: 'Recreate' };
const statefulSet = (replicas: number, image?: string) => workload('StatefulSet', replicas, image);
const template = { spec: { ...podSpec('web:1'), restartPolicy: 'Never' } };
const job = apply('Job of 2 completions', 'batch/v1', 'Job', { completions: 2, template });
const remove = (cascade: Delete['cascade']): Change => ({ delete: 'replicaset/web', cascade });

const activePods = "pods.filter(p, !has(p.metadata.deletionTimestamp) && p.status.phase in ['Pending', 'Running'])";
/** As upstream, nothing stops a leader that was paused from sending the creation that its successor has already made. */
const atMost = (count: number, pods = activePods) => `'replica' in faults || ${pods}.size() <= ${count}`;
const collector = 'garbage-collector-controller';

export const builtInScenarios = {
  replicaset: scenario('replicaset-controller', [replicaSet(2), replicaSet(1)], atMost(2)),
  'deployment-rolling': scenario(
    'deployment-controller',
    [deployment('web:1', rolling), deployment('web:2', rolling)],
    'replicasets.map(s, int(s.spec.replicas)).sum() <= 3',
  ),
  'deployment-recreate': scenario(
    'deployment-controller',
    [deployment('web:1', recreate), deployment('web:2', recreate)],
    'pods.all(p, p.spec.containers[0].image == pods[0].spec.containers[0].image)',
  ),
  statefulset: scenario(
    'statefulset-controller',
    [statefulSet(2), statefulSet(2, 'web:2'), statefulSet(1, 'web:2')],
    'pods.filter(p, has(p.metadata.deletionTimestamp)).size() <= 1',
  ),
  daemonset: scenario(
    'daemonset-controller',
    [workload('DaemonSet', undefined), workload('DaemonSet', undefined, 'web:2')],
    atMost(1),
  ),
  job: scenario('job-controller', [job, { delete: 'job/web' }], atMost(1), atMost(2, 'pods')),
  'gc-background': scenario(collector, [replicaSet(1), remove('background')]),
  'gc-foreground': scenario(
    collector,
    [replicaSet(1), remove('foreground')],
    'replicasets.size() > 0 || pods.size() == 0',
  ),
  'gc-orphan': scenario(collector, [replicaSet(1), remove('orphan')]),
  'gc-recreated-owner': scenario(collector, [replicaSet(1), remove('background'), replicaSet(1)]),
} satisfies Record<string, BuiltInScenario>;
