// The kubelet runs outside the guest. These sockets serve its ports there, as on a real node.

import type { Env } from '../../base/env/env.ts';
import { type FetchTarget, serveFetch } from '../../base/lib/http/fetch-server.ts';
import { textResponse } from '../../base/lib/http/http-link.ts';
import type { NodePorts } from '../../kubernetes/cri/node-os.ts';
import type { ClusterPlan } from '../config/plan.ts';
import { kubeletHttps } from '../processes/kubelet-https.ts';

const apiPort = 10250;
const healthPort = 10248;
const healthPath = /^\/healthz(\?|$)/;

/** Listens until `signal` aborts. A port that another program has taken is left to it. */
export async function openKubeletSockets(
  env: Env,
  plan: ClusterPlan,
  nodeIp: string,
  ports: NodePorts,
  signal: AbortSignal,
): Promise<void> {
  const health: FetchTarget = async (path) =>
    healthPath.test(path)
      ? env.network.fetch(`http://${env.name}:${apiPort}/healthz`)
      : textResponse(404, '404 page not found');
  await Promise.allSettled([
    ports.accept(apiPort, signal, kubeletHttps(env, plan, nodeIp)),
    ports.accept(healthPort, signal, (connection) => void serveFetch(env.clock, connection, health), '127.0.0.1'),
  ]);
}
