// Cases whose weakness is too few replicas, or replicas that are not spread.

import type { PodSpec } from '../../../../kubernetes/api/generated/types.ts';
import { barePod, claim, daemonSet, node, service } from '../scenarios.ts';
import {
  antiAffinity,
  type CauseCase,
  deadTraffic,
  deletePod,
  drain,
  honorTaints,
  hostname,
  impatient,
  inPod,
  lose,
  named,
  on,
  required,
  spread,
  term,
  web,
  withData,
  zone,
} from './case.ts';

/** Two replicas on node-1, which the scheduler separates once they have a required constraint. */
function together(title: string, pod: Partial<PodSpec>, cause: CauseCase['causes'][number]): CauseCase {
  return {
    title,
    objects: web({ replicas: 2, pod: { ...impatient, ...pod } }),
    options: on(1, 1),
    disruptions: lose,
    column: 'Service/web',
    causes: [cause, deadTraffic],
  };
}

const zoned = ['a', 'a', 'b'].map((name, i) => node(`node-${i + 1}`, { labels: { [zone]: name } }));

export const placementCases: CauseCase[] = [
  {
    title: 'one replica',
    objects: web(),
    disruptions: deletePod(),
    column: 'Service/web',
    causes: [
      { type: 'singleReplica', keepsData: false, object: named('Deployment'), field: 'spec.replicas', value: 1 },
    ],
  },
  {
    title: 'a bare pod',
    objects: [barePod('web')],
    disruptions: deletePod('Pod'),
    column: 'Pod/web',
    causes: [{ type: 'barePod', object: named('Pod') }],
    hasNoEdit: true,
  },
  together('no spreading', {}, { type: 'notSpread', flaw: 'missing', field: inPod('topologySpreadConstraints') }),
  together('preferred spreading', spread({ whenUnsatisfiable: 'ScheduleAnyway' }), {
    type: 'notSpread',
    flaw: 'preferred',
    value: 'ScheduleAnyway',
  }),
  together('a constraint that selects nothing', spread(term('wbe')), {
    type: 'notSpread',
    flaw: 'selectsOtherPods',
    field: inPod('topologySpreadConstraints[0].labelSelector'),
  }),
  together('a large maxSkew', spread({ maxSkew: 2 }), { type: 'notSpread', flaw: 'allowsSkew', value: 2 }),
  together('pod affinity', { affinity: { podAffinity: { [required]: [term('web')] } } }, { type: 'drawnTogether' }),
  together(
    'a nodeSelector for one node',
    { nodeSelector: { [hostname]: 'node-1' } },
    { type: 'confinedToNodes', field: inPod('nodeSelector') },
  ),
  {
    title: 'pod affinity that allows the surviving nodes too',
    objects: web({
      replicas: 2,
      pod: { ...impatient, affinity: { podAffinity: { [required]: [{ ...term('web'), topologyKey: zone }] } } },
    }),
    options: { nodes: zoned, ...on(1, 1) },
    disruptions: lose,
    column: 'Service/web',
    causes: [{ type: 'notSpread', flaw: 'missing' }, deadTraffic],
  },
  together('a constraint that the placement no longer meets', spread(honorTaints), {
    type: 'notSpread',
    flaw: 'appliedEarlier',
  }),
  {
    title: 'replicas that share a volume on a drained node',
    objects: [claim('data'), ...withData({ replicas: 2 })],
    options: { nodes: 2, ...on(1, 1) },
    disruptions: drain,
    column: 'Service/web',
    causes: [{ type: 'noBudget' }, { type: 'sharedVolume', value: ['ReadWriteOnce'] }],
  },
  {
    title: 'two replicas on two lost nodes',
    objects: web({ replicas: 2, pod: { ...impatient, ...spread(honorTaints) } }),
    options: on(1, 2),
    disruptions: [...lose, { type: 'loseNode', node: 'node-2' }],
    column: 'Service/web',
    causes: [{ type: 'tooFewReplicas', value: 2 }, deadTraffic],
  },
  {
    title: 'a DaemonSet with one node',
    objects: [daemonSet('web'), service('web')],
    options: { nodes: 1 },
    disruptions: deletePod('DaemonSet'),
    column: 'Service/web',
    causes: [{ type: 'fewNodes' }],
  },
  {
    title: 'replicas in one zone',
    objects: web({ replicas: 2, pod: { ...impatient, ...antiAffinity } }),
    options: { nodes: zoned, ...on(1, 2) },
    disruptions: [{ type: 'loseZone', zone: 'a', nodes: ['node-1', 'node-2'] }],
    column: 'Service/web',
    causes: [{ type: 'notSpread', domain: 'zone', flaw: 'otherTopology' }, deadTraffic],
  },
];
