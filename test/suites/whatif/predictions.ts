// What each application in applications/ should do in the cluster with two racks. A model made these predictions from
// the manifests, before it had run anything and without seeing the code of `whatif`. Do not adjust them to fit a result.
//
// A cell is the worst outcome over all targets of that kind of disruption, and over the likely placements.

import type { Column, DisruptionKind, Outcome } from './outcome.ts';

type Row = Record<DisruptionKind, Outcome>;

interface Prediction {
  sound: boolean;
  columns: Record<Column, Row>;
}

/** The node monitor grace period, until which a lost node's pods stay endpoints. */
const detection = 50;
/** The default tolerationSeconds. */
const eviction = 300;
/** How long the attach-detach controller waits for a lost node to unmount a disk. */
const forcedDetach = 360;
const forever = Number.POSITIVE_INFINITY;

const unaffected: Outcome = { verdict: 'unaffected' };
const reduced: Outcome = { verdict: 'reduced' };
const stuck: Outcome = { verdict: 'stuck' };
const down = (downSeconds: number): Outcome => ({ verdict: 'down', downSeconds });
const withDeadTraffic = (outcome: Outcome): Outcome => ({ ...outcome, deadTrafficSeconds: detection });
const onLoss = (outcome: Outcome) => ({ 'lose-node': outcome, 'lose-zone': outcome });

/** Several replicas in both zones, with a rollout that surges. */
const workload: Row = {
  'delete-pod': reduced,
  drain: reduced,
  ...onLoss(reduced),
  rollout: unaffected,
  'bad-rollout': unaffected,
  'lose-control-plane': unaffected,
};
const service: Row = { ...workload, ...onLoss(withDeadTraffic(reduced)) };
const withoutSurge = { rollout: reduced, 'bad-rollout': reduced };

const wikiMoves = { 'delete-pod': down(13), drain: down(13) };
const wikiLost = down(detection + eviction + forcedDetach + 13);
const catalogLost = down(detection + eviction + 17);

export const predictions = {
  storefront: { sound: true, columns: { 'Service/storefront': service, 'Deployment/storefront': workload } },
  search: { sound: true, columns: { 'Service/search': service, 'Deployment/search': workload } },
  'node-metrics': {
    sound: true,
    columns: {
      'Service/node-metrics': { ...service, drain: unaffected },
      'DaemonSet/node-metrics': { ...workload, drain: unaffected },
    },
  },
  sessions: {
    sound: true,
    columns: {
      'Service/sessions': { ...service, ...withoutSurge },
      'StatefulSet/sessions': { ...workload, ...withoutSurge, ...onLoss(stuck) },
    },
  },
  media: {
    sound: true,
    columns: {
      'Service/media': service,
      'Deployment/media': { ...workload, 'delete-pod': unaffected, drain: unaffected },
    },
  },
  checkout: {
    sound: true,
    columns: {
      'Service/checkout-gateway': service,
      'Deployment/checkout-gateway': workload,
      'Service/checkout-api': { ...service, ...withoutSurge },
      'Deployment/checkout-api': { ...workload, ...withoutSurge },
    },
  },
  invoices: {
    sound: false,
    columns: {
      'Service/invoices': { ...service, ...onLoss(withDeadTraffic(down(forever))) },
      'Deployment/invoices': { ...workload, drain: stuck, ...onLoss(stuck) },
    },
  },
  wiki: {
    sound: false,
    columns: {
      'Service/wiki': { ...service, ...wikiMoves, ...onLoss(withDeadTraffic(wikiLost)) },
      'Deployment/wiki': { ...workload, ...wikiMoves, ...onLoss(wikiLost), rollout: stuck },
    },
  },
  payments: {
    sound: false,
    columns: {
      'Service/payments': service,
      'Deployment/payments': { ...workload, drain: stuck, ...onLoss(stuck), rollout: stuck },
    },
  },
  notifications: {
    sound: false,
    columns: {
      'Service/notifications': { ...service, drain: unaffected },
      'Deployment/notifications': { ...workload, drain: stuck, ...onLoss(stuck) },
    },
  },
  transcoder: {
    sound: false,
    columns: { 'Service/transcoder': service, 'Deployment/transcoder': { ...workload, 'lose-zone': stuck } },
  },
  catalog: {
    sound: false,
    columns: {
      'Service/catalog': {
        ...service,
        'lose-zone': withDeadTraffic(catalogLost),
        rollout: down(17),
        'bad-rollout': down(forever),
      },
      'Deployment/catalog': { ...workload, 'lose-zone': catalogLost, rollout: down(17), 'bad-rollout': stuck },
    },
  },
} satisfies Record<string, Prediction>;

export type Application = keyof typeof predictions;
