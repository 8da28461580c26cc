// Policies are evaluated as the proxies evaluate them, so any set of policies with the right effect passes.

import { authorize } from '../../src/addons/istio/api/security/authorize.ts';
import type { Check, Look, Verdict } from '../../src/lessons/check.ts';
import { hasSidecars, proxyConfigOf } from '../_helpers/mesh.ts';

const namespace = 'shop-security';
const workloads = ['frontend', 'checkout', 'inventory', 'payments', 'billing'];

const operations = {
  frontend: { method: 'POST', path: '/checkout', callers: workloads },
  checkout: { method: 'POST', path: '/orders', callers: ['frontend'] },
  inventory: { method: 'GET', path: '/stock', callers: ['checkout'] },
  payments: { method: 'POST', path: '/charges', callers: ['checkout', 'billing'] },
  // It has no policy of its own, so it shows the namespace's default.
  billing: { method: 'GET', path: '/', callers: [] as string[] },
};

async function allowsOnlyCallers(look: Look, servers: (keyof typeof operations)[]): Promise<Verdict> {
  for (const server of servers) {
    const { method, path, callers } = operations[server];
    const { security } = await proxyConfigOf(look, server, namespace);
    for (const client of workloads.filter((each) => each !== server)) {
      const { allowed } = authorize(security.authorization, {
        principal: `cluster.local/ns/${namespace}/sa/${client}`,
        sourceIp: '',
        destinationIp: '',
        destinationPort: 8080,
        http: { method, path, header: (name) => (name === 'host' ? `${server}:8080` : undefined) },
      });
      if (allowed !== callers.includes(client))
        return `${method} ${path} from ${client} to ${server} is ${allowed ? 'still allowed' : 'denied'}.`;
    }
  }
  return true;
}

async function isStrict(look: Look): Promise<Verdict> {
  for (const server of ['payments', 'inventory', 'checkout', 'frontend']) {
    const { portMtls, mtls } = (await proxyConfigOf(look, server, namespace)).security;
    const { mode } = portMtls[8080] ?? mtls;
    if (mode !== 'STRICT') return `The mode of ${server} is ${mode}, not STRICT.`;
  }
  return true;
}

export const checks: Record<string, Check> = {
  readable: async ({ answer = '' }) =>
    /^(card=)?2222$/.test(answer) || 'Enter the digits after card= in the log of the pod capture.',

  strict: isStrict,

  async migrated(look) {
    const injected = await hasSidecars(look, ['billing'], namespace);
    return injected === true ? isStrict(look) : injected;
  },

  callers: (look) => allowsOnlyCallers(look, ['payments']),

  async 'least-privilege'(look) {
    if ((await allowsOnlyCallers(look, ['billing'])) !== true)
      return 'Workloads without a policy of their own still accept requests. Apply mtls-default-deny.yaml.';
    return allowsOnlyCallers(look, ['frontend', 'checkout', 'inventory', 'payments']);
  },
};
