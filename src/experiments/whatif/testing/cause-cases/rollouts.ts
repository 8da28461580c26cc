// Cases whose weakness is a rollout strategy that causes an outage or a deadlock.

import { object, service, statefulSet } from '../scenarios.ts';
import {
  antiAffinity,
  type CauseCase,
  deadTraffic,
  impatient,
  lose,
  named,
  on,
  recreate,
  rollout,
  web,
} from './case.ts';

const rolling = (rollingUpdate: object) => ({ strategy: { rollingUpdate } });

export const rolloutCases: CauseCase[] = [
  {
    title: 'Recreate, with a program that ignores SIGTERM',
    objects: web({ replicas: 2, spec: recreate }),
    options: { timing: { shutdownMs: 60_000 } },
    disruptions: rollout(),
    column: 'Service/web',
    causes: [
      { type: 'recreate', field: 'spec.strategy.type', value: 'Recreate' },
      { type: 'slowTermination', defaultValue: 30 },
    ],
  },
  {
    title: 'maxUnavailable in a bad rollout',
    objects: web({ spec: rolling({ maxUnavailable: 1 }) }),
    disruptions: [{ type: 'badRollout', workload: named('Deployment') }],
    column: 'Service/web',
    causes: [{ type: 'maxUnavailable', field: 'spec.strategy.rollingUpdate.maxUnavailable', value: 1 }],
  },
  {
    title: "a StatefulSet's rollout, which has no maxUnavailable, while a node is lost",
    objects: [statefulSet('web', { replicas: 2, pod: impatient }), service('web')],
    options: on(1, 2),
    disruptions: [...lose, ...rollout('StatefulSet')],
    column: 'Service/web',
    causes: [{ type: 'tooFewReplicas', keepsData: true }, deadTraffic],
    hasNoEdit: true,
  },
  {
    title: 'a surge pod that anti-affinity keeps out',
    objects: web({ replicas: 3, pod: antiAffinity }),
    disruptions: rollout(),
    column: 'Deployment/web',
    causes: [
      { type: 'rolloutDeadlock', defaultValue: '25%' },
      { type: 'unschedulable', rule: 'podAntiAffinity' },
    ],
  },
  {
    title: 'a quota without room for the surge pod',
    objects: [object('v1', 'ResourceQuota', 'team', { spec: { hard: { pods: '1' } } }), ...web()],
    disruptions: rollout(),
    column: 'Deployment/web',
    causes: [
      { type: 'rolloutDeadlock' },
      { type: 'quota', object: named('ResourceQuota', 'team'), field: 'spec.hard.pods', value: '1' },
    ],
  },
];
