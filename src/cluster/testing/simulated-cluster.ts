// A whole cluster in virtual time, shared by the tests of one file.

import { afterAll, beforeAll } from 'vitest';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { createClusterReader } from '../../explain/create-reader.ts';
import { type Call, callOver } from '../../kubernetes/api/testing/call.ts';
import { type ClusterConfig, defaultClusterConfig } from '../config/config.ts';
import { faultStateOf } from '../fault-state.ts';
import { startSimulatedCluster } from '../in-process/in-process-cluster.ts';

export const singleControlPlane = { controlPlane: { etcd: 1, apiServers: 1, controllerManagers: 1, schedulers: 1 } };

/** The cluster is ready for every hook and test that is registered after this call. */
export function useSimulatedCluster(overrides: Partial<ClusterConfig> = {}) {
  const config = { ...defaultClusterConfig, ...overrides };
  const cluster = startSimulatedCluster({ openDisk: createMemoryDisks().open }, { config });
  const { fetch, simulation } = cluster;
  const pass = (seconds: number) => simulation.run(seconds * 1000);
  beforeAll(() => pass(20), 120_000);
  afterAll(() => cluster.stop());

  const request = callOver((method, path, init) => fetch(path, { method, ...init }));
  const call: Call = (...args) => simulation.finish(request(...args));

  /** Resolves with the response body, and rejects on an error status. */
  async function send(method: string, path: string, body?: object, patch = 'application/strategic-merge-patch+json') {
    const response = await call(method, path, body, method === 'PATCH' ? { 'content-type': patch } : {});
    if (response.code >= 300) throw new Error(`${method} ${path}: ${JSON.stringify(response.body)}`);
    return response.body;
  }

  const reader = () =>
    createClusterReader({
      fetch,
      now: cluster.clock.now(),
      processes: cluster.processes(),
      faults: faultStateOf(cluster),
    });
  return { cluster, pass, call, send, reader };
}
