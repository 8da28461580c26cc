// An in-process API server and etcd, for benchmarks that start and kill their own components.

import type { Env, Running } from '../../src/base/env/env.ts';
import { LocalNetwork } from '../../src/base/env/node/local-network.ts';
import { createNodeEnv } from '../../src/base/env/node/node-env.ts';
import { nullDisk } from '../../src/base/env/null-disk.ts';
import { ScaledClock } from '../../src/base/env/scaled-clock.ts';
import { silentTrace } from '../../src/base/env/trace.ts';
import { startHeadless } from '../../src/cli/bridge/headless/headless.ts';
import { plainCluster } from '../conformance/support/plain-cluster.ts';

export const server = 'http://kube-apiserver:6443';

export interface Inside extends Running {
  /** The administrator's. */
  token: string;
  envOf(name: string): Env;
  /** Kills a process without graceful shutdown. */
  kill(name: string): void;
  /** Rejects on an error response. */
  ask(method: string, path: string, body?: unknown, type?: string): Promise<unknown>;
  /** Called after each component request completes. */
  answered: (method: string, url: string, status: number) => void;
}

const options = { ...plainCluster, hollowNodes: 0, controllers: false };

export async function startInside(): Promise<Inside> {
  const headless = await startHeadless(options);
  const network = new LocalNetwork();
  const clock = new ScaledClock();
  const inside: Inside = {
    token: headless.adminToken,
    envOf: (name) => ({ ...createNodeEnv(name, { network, clock, disk: nullDisk() }), trace: silentTrace() }),
    kill: (name) => network.takeDown(name),
    async ask(method, path, body, type = 'application/json') {
      const headers = { authorization: `Bearer ${headless.adminToken}`, 'content-type': type };
      const response = await headless.handle(
        new Request(`${server}${path}`, { method, headers, ...(body !== undefined && { body: JSON.stringify(body) }) }),
      );
      if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`);
      return response.json();
    },
    answered: () => {},
    async stop() {
      clock.close();
      await headless.stop();
    },
  };
  network.for('kube-apiserver-1').serve('kube-apiserver:6443', async (request) => {
    const response = await headless.handle(request);
    inside.answered(request.method, request.url, response.status);
    return response;
  });
  return inside;
}
