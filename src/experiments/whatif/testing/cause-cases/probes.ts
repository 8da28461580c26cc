// Cases whose weakness is a missing or mistimed probe.

import { type CauseCase, deletePod, inPod, rollout, slowStart, web } from './case.ts';

const httpGet = { path: '/', port: 80 };

export const probeCases: CauseCase[] = [
  {
    title: 'no readiness probe',
    objects: web({ replicas: 2, container: { readinessProbe: undefined } }),
    options: slowStart,
    disruptions: rollout(),
    column: 'Service/web',
    causes: [{ type: 'noReadinessProbe', field: inPod('containers[0].readinessProbe') }],
  },
  {
    title: 'a liveness probe that fails during start-up',
    objects: web({ container: { livenessProbe: { httpGet } } }),
    options: slowStart,
    disruptions: [],
    column: 'Service/web',
    causes: [{ type: 'livenessKills', field: inPod('containers[0].livenessProbe') }],
  },
  {
    title: 'a long initial delay',
    objects: web({ container: { readinessProbe: { httpGet, initialDelaySeconds: 60 } } }),
    disruptions: deletePod(),
    column: 'Service/web',
    causes: [{ type: 'singleReplica' }, { type: 'lateProbe', value: 60 }],
  },
];
