// Test harness: an API server on an in-memory etcd, called without a network.

import type { Env } from '../../../base/env/env.ts';
import type { Random } from '../../../base/env/random.ts';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { type Answer, type Call, callOver } from '../../api/testing/call.ts';
import { type StandaloneEtcd, startStandaloneEtcd } from '../../etcd/standalone.ts';
import type { ApiServerConfig } from '../config.ts';
import { type ApiServer, createApiServer } from '../index.ts';
import { adminToken, standaloneConfig } from './standalone.ts';

export type { Answer };
export { adminToken };

export interface Harness {
  server: ApiServer;
  etcd: StandaloneEtcd;
  simulation: Simulation;
  call: Call;
  raw(method: string, path: string, init?: RequestInit): Promise<Response>;
}

/** `random` derives the server's random source from the simulation's. */
export async function startHarness(
  config: Partial<ApiServerConfig> = {},
  random: (given: Random) => Random = (given) => given,
): Promise<Harness> {
  const simulation = new Simulation({ seed: 1 });
  const env = simulation.env('kube-apiserver-1');
  const etcd = startStandaloneEtcd(env);
  // Inherit instead of copying, so that the environment's lazy members (the disk) stay lazy and shared.
  const own = Object.create(env, { random: { value: random(env.random) } }) as Env;
  const server = await createApiServer(own, { ...standaloneConfig(etcd.client), ...config });
  const raw = (method: string, path: string, init: RequestInit = {}) =>
    server.handle(
      new Request(`http://kube-apiserver:6443${path}`, {
        method,
        ...init,
        headers: { authorization: `Bearer ${adminToken}`, ...(init.headers as Record<string, string>) },
      }),
    );
  const harness: Harness = {
    server,
    etcd,
    simulation,
    raw,
    call: callOver(raw),
  };
  // Normally created by the controller manager.
  for (const namespace of ['default', 'kube-system'])
    await harness.call('POST', `/api/v1/namespaces/${namespace}/serviceaccounts`, {
      apiVersion: 'v1',
      kind: 'ServiceAccount',
      metadata: { name: 'default' },
    });
  return harness;
}
