// Cases whose weakness is a Service that sends traffic to the wrong pods, or to none.

import { daemonSet, service, statefulSet } from '../scenarios.ts';
import { type CauseCase, deadTraffic, deletePod, impatient, lose, named, on, rollout, slowStart, web } from './case.ts';

export const serviceCases: CauseCase[] = [
  {
    title: 'a selector that matches nothing',
    objects: web({}, { selector: { app: 'wbe' } }),
    disruptions: [],
    column: 'Service/web',
    causes: [{ type: 'serviceSelector', object: named('Service'), value: { app: 'wbe' } }],
  },
  {
    title: 'a workload that is scaled to 0',
    objects: web({ replicas: 0 }),
    disruptions: [],
    column: 'Service/web',
    causes: [{ type: 'scaledToZero', object: named('Deployment'), field: 'spec.replicas', value: 0 }],
  },
  {
    title: 'a named targetPort that no container has',
    objects: web({}, { ports: [{ port: 80, targetPort: 'http' }] }),
    disruptions: [],
    column: 'Service/web',
    causes: [{ type: 'targetPort', field: 'spec.ports[0].targetPort', value: 'http' }],
  },
  {
    title: 'a selector for one pod of a StatefulSet',
    objects: [
      statefulSet('web', { replicas: 2 }),
      service('web', { selector: { 'statefulset.kubernetes.io/pod-name': 'web-0' } }),
    ],
    disruptions: rollout('StatefulSet'),
    column: 'Service/web',
    causes: [{ type: 'narrowSelector', field: 'spec.selector' }],
    hasNoEdit: true,
  },
  {
    title: 'publishNotReadyAddresses',
    objects: web({ replicas: 2 }, { publishNotReadyAddresses: true }),
    options: slowStart,
    disruptions: deletePod(),
    column: 'Service/web',
    causes: [{ type: 'publishNotReadyAddresses', value: true }],
  },
  {
    title: 'a terminating pod under the traffic policy Local',
    objects: [daemonSet('web'), service('web', { internalTrafficPolicy: 'Local' })],
    options: { timing: { shutdownMs: 20_000 } },
    disruptions: deletePod('DaemonSet'),
    column: 'Service/web',
    causes: [{ type: 'localTrafficPolicy' }, { type: 'slowTermination' }],
  },
  {
    title: 'publishNotReadyAddresses on a headless Service',
    objects: web({ replicas: 2 }, { clusterIP: 'None', publishNotReadyAddresses: true }),
    disruptions: deletePod(),
    column: 'Service/web',
    causes: [{ type: 'publishNotReadyAddresses', isForPeers: true }],
    hasNoEdit: true,
  },
  {
    title: 'a Service for peer discovery beside one for clients',
    objects: [
      ...web({ replicas: 2 }),
      service('peers', { selector: { app: 'web' }, clusterIP: 'None', publishNotReadyAddresses: true }),
    ],
    options: slowStart,
    disruptions: deletePod(),
    column: 'Service/peers',
    causes: [{ type: 'publishNotReadyAddresses', isForPeers: true, clientService: named('Service') }],
    hasNoEdit: true,
  },
  {
    title: 'the traffic policy Local',
    objects: [daemonSet('web'), service('web', { internalTrafficPolicy: 'Local' })],
    disruptions: deletePod('DaemonSet'),
    column: 'Service/web',
    causes: [{ type: 'localTrafficPolicy', field: 'spec.internalTrafficPolicy' }],
    hasNoEdit: true,
  },
  {
    title: 'dead traffic until a node is NotReady',
    objects: web({ replicas: 2, pod: impatient }),
    options: on(1, 2),
    disruptions: lose,
    column: 'Service/web',
    causes: [deadTraffic],
    hasNoEdit: true,
  },
];
