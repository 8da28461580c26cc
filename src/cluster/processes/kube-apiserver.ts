// The process of one API server.

import type { Env } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import type { Network } from '../../base/env/network.ts';
import { validationDates } from '../../base/lib/async/date-steps.ts';
import { reloadHost } from '../../kubernetes/apiserver/encryption/rules.ts';
import { startApiServer } from '../../kubernetes/apiserver/index.ts';
import { createEtcdClient } from '../../kubernetes/etcd/client/index.ts';
import { nodeOfProcess, type ProcessRole, processes } from '../config/config.ts';
import { advertiseAddress } from '../config/pki.ts';
import { frontProxyOf } from './front-proxy.ts';
import { onKill, type StartProcess } from './process.ts';

/** The history available for rewinding. Each etcd member retains this much in memory and on disk. */
const history = { age: 3_600_000, bytes: 64 * 1024 ** 2 };

/** Pass `start` to adjust the server's configuration or to get hold of the server. */
export const apiServerProcess =
  (start = startApiServer, externalEtcd?: { endpoints: string[]; fetch: Network['fetch'] }): StartProcess =>
  async (env, plan, _, host = {}) => {
    const named = (role: ProcessRole) =>
      processes(plan.config).flatMap((each) => (each.role === role ? [each.name] : []));
    const settings = plan.launch?.settings['kube-apiserver'];
    // Members that --etcd-servers omits are a fallback, because no load balancer checks this server's health.
    const isListed = (member: string) => settings?.etcdNodes.includes(nodeOfProcess(plan.config, member)?.name ?? '');
    const members = new Set([...named('etcd').filter(isListed), ...named('etcd')]);
    const { endpoints, fetch } = externalEtcd ?? {
      endpoints: [...members].map((name) => `http://${name}:2379`),
      fetch: env.network.fetch,
    };
    // The replica of a component that has this server's number, as on a control-plane node, or else the first.
    const colocated = (role: ProcessRole) =>
      named(role).find((name) => name.endsWith(env.name.replace('kube-apiserver', ''))) ?? `${role}-1`;
    // The client picks its initial endpoint with `random`. A static pod's server always starts with the first one.
    const random = settings ? { next: () => 0 } : env.random;
    const openNetworkClient = () => createEtcdClient({ endpoints, fetch, clock: env.clock, random });
    let etcd = host.connectEtcd?.(env, openNetworkClient) ?? openNetworkClient();
    if (settings?.encryption) {
      const { encryptingClient } = await loadModule(() => import('../../kubernetes/apiserver/encryption/client.ts'));
      const client = encryptingClient(etcd, settings.encryption, env.random);
      const reloads = env.network.serve(reloadHost(env.name), async (request) => {
        client.reload(await request.json());
        return new Response();
      });
      onKill(host, () => reloads.close());
      etcd = client;
    }
    const server = await start(env, {
      host: `${env.name}:${settings?.health.port ?? 6443}`,
      etcd,
      tokens: plan.credentials,
      frontKey: plan.frontKey,
      components: [
        ...endpoints.map((url, i) => ({ name: `etcd-${i}`, url: `${url}/health`, fetch })),
        { name: 'controller-manager', url: `http://${colocated('kube-controller-manager')}:10257/healthz` },
        { name: 'scheduler', url: `http://${colocated('kube-scheduler')}:10259/healthz` },
      ],
      history,
      faults: host.requestFaults,
      serviceCidr: plan.config.networking.serviceSubnet,
      advertiseAddress: advertiseAddress.address,
      advertisePort: advertiseAddress.port,
      ...(plan.pki ? trusting(env, plan.pki.authority.certificate) : {}),
      ...(plan.pki && { frontProxy: frontProxyOf(env.clock, plan.pki) }),
      storageGeneration: plan.launch?.generation,
      writeAudit: (lines) => host.log?.('audit', lines),
      ...settings?.options,
    });
    onKill(host, () => void server.stop());
    const failure = server.decryptionFailure();
    if (failure) host.log?.('error', failure);
    return settings
      ? { ...server, inspect: () => ({ decryptionFailure: server.decryptionFailure() ?? null }) }
      : server;
  };

const trusting = ({ clock }: Env, caBundle: string) => ({
  caBundle,
  async verifyCertificate(token: string, hasKey?: boolean) {
    const { userOfProof } = await loadModule(() => import('../../kubernetes/controllers/certificates/client-proof.ts'));
    return userOfProof(token, caBundle, validationDates(clock), hasKey);
  },
});
