// The twenty cells that are tried on Linux nodes. A trial is one cluster, whose applications share the wait.

import type { Column, DisruptionKind } from './outcome.ts';
import type { Application } from './predictions.ts';

export interface Cell {
  application: Application;
  column: Column;
  /** Nodes that are cordoned while the application is scheduled, so that the disruption hits it. */
  avoid?: string[];
}

export interface Trial {
  kind: DisruptionKind;
  /** How long to observe. It must outlast every timer that could still change the outcome. */
  seconds: number;
  cells: Cell[];
}

/** The node that is drained or lost. */
export const targetNode = 'node-1';
/** The rack that is lost. */
export const targetRack = { name: 'rack-a', zone: 'zone-a', nodes: ['node-1', 'node-2'] };
/** The node that sends the requests. No trial disrupts it. */
export const clientNode = 'node-3';
export const controlPlaneOutageSeconds = 300;

const onlyOnTarget = ['node-2', 'node-3'];
const alsoOnTarget = ['node-2'];

export const trials: Trial[] = [
  {
    kind: 'delete-pod',
    seconds: 45,
    cells: [
      { application: 'wiki', column: 'Service/wiki' },
      { application: 'storefront', column: 'Service/storefront' },
      { application: 'media', column: 'Deployment/media' },
    ],
  },
  {
    kind: 'drain',
    seconds: 90,
    cells: [
      { application: 'wiki', column: 'Service/wiki', avoid: onlyOnTarget },
      { application: 'notifications', column: 'Deployment/notifications', avoid: alsoOnTarget },
      { application: 'payments', column: 'Deployment/payments' },
    ],
  },
  {
    kind: 'lose-node',
    seconds: 780,
    cells: [
      { application: 'wiki', column: 'Service/wiki', avoid: onlyOnTarget },
      { application: 'invoices', column: 'Service/invoices', avoid: onlyOnTarget },
      { application: 'storefront', column: 'Service/storefront', avoid: alsoOnTarget },
      { application: 'sessions', column: 'StatefulSet/sessions', avoid: alsoOnTarget },
      { application: 'node-metrics', column: 'DaemonSet/node-metrics' },
    ],
  },
  {
    kind: 'lose-zone',
    seconds: 430,
    cells: [
      { application: 'catalog', column: 'Service/catalog', avoid: [clientNode] },
      { application: 'search', column: 'Service/search' },
      { application: 'transcoder', column: 'Deployment/transcoder' },
    ],
  },
  {
    kind: 'rollout',
    seconds: 90,
    cells: [
      { application: 'storefront', column: 'Service/storefront' },
      { application: 'catalog', column: 'Service/catalog' },
      { application: 'payments', column: 'Deployment/payments' },
    ],
  },
  {
    kind: 'bad-rollout',
    seconds: 90,
    cells: [
      { application: 'catalog', column: 'Service/catalog' },
      { application: 'sessions', column: 'Service/sessions' },
    ],
  },
  {
    kind: 'lose-control-plane',
    seconds: controlPlaneOutageSeconds + 90,
    cells: [{ application: 'storefront', column: 'Service/storefront' }],
  },
];
