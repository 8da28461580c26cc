// The process of one controller manager. The Lease holder is active, and the others stand by. The leader also runs
// the add-on manager, and publishes cluster-info.

import { runAddonManager } from '../../addons/manager/manager.ts';
import { withCrypto } from '../../base/env/crypto.ts';
import type { Env } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { RestClient } from '../../kubernetes/client/index.ts';
import type { KeyPairPem } from '../../kubernetes/controllers/certificates/authority.ts';
import type { CertificateSigner } from '../../kubernetes/controllers/certificates/signer-policy.ts';
import { type ControllerManagerOptions, startControllerManager } from '../../kubernetes/controllers/index.ts';
import { apiServerUrl, type ClusterPlan, identityOf, installerUser, tokenOf } from '../config/plan.ts';
import { publishClusterInfo } from './cluster-info.ts';
import { errorLogging, type StartProcess } from './process.ts';

/** Less room for a loop of controllers, where writes are costly: the page draws them, and virtual time waits for them. */
export const tightLimits = { workloadWritesPerSecond: 0.5, terminatedPodGcThreshold: 200 };

export const controllerManagerProcess =
  (overrides: Partial<ControllerManagerOptions> = {}): StartProcess =>
  async (env, plan, _, host) =>
    startControllerManager(env, {
      server: apiServerUrl,
      token: tokenOf(plan, 'system:kube-controller-manager'),
      leaderElect: true,
      ...identityOf(env.name, plan),
      clusterCidr: plan.config.networking.podSubnet,
      hasDockerNodes: plan.config.nodes.some(({ runtime }) => runtime === 'docker'),
      ...(plan.pki
        ? { rootCa: plan.pki.authority.certificate, certificateSigner: signerOf(env, plan.pki.authority) }
        : {}),
      async whileLeading(signal) {
        await Promise.all([manageAddons(env, plan, signal), publishInfo(env, plan, signal)]);
      },
      ...errorLogging(host),
      ...overrides,
      ...plan.launch?.settings['kube-controller-manager']?.options,
    });

function manageAddons(env: Env, plan: ClusterPlan, signal: AbortSignal): Promise<void> {
  const flags = plan.launch?.settings['kube-controller-manager'];
  const networking = { ...plan.config.networking, ...flags?.networking };
  const { addons: enabled, disabledAddons: disabled, addonValues: values } = plan.config;
  const defaults = plan.addons ?? plan.assets !== undefined;
  const token = tokenOf(plan, installerUser);
  const bare = plan.config.kubeadm?.bare;
  return runAddonManager(
    env,
    { server: apiServerUrl, token, networking, bare, defaults, enabled, disabled, values },
    signal,
  );
}

async function publishInfo({ clock, network }: Env, plan: ClusterPlan, signal: AbortSignal): Promise<void> {
  if (!plan.pki || plan.config.kubeadm) return;
  const client = new RestClient({
    fetch: (input, init) => network.fetch(input, init),
    server: apiServerUrl,
    token: tokenOf(plan, installerUser),
    userAgent: 'kubeadm',
    clock,
  });
  await publishClusterInfo(client, clock, plan.pki.authority.certificate, signal).catch(() => {}); // no longer the leader
}

/** Signs certificate requests; its code is loaded with the first of them. */
function signerOf(env: Env, authority: KeyPairPem): CertificateSigner {
  const load = lazy(async () => {
    const { openAuthority } = await loadModule(() => import('../../kubernetes/controllers/certificates/authority.ts'));
    return (await withCrypto(() => openAuthority(env.clock.now(), authority))).signer;
  });
  return {
    read: async (request) => (await load()).read(request),
    sign: async (...order) => (await load()).sign(...order),
  };
}

function lazy<T>(make: () => Promise<T>): () => Promise<T> {
  let cached: Promise<T> | undefined;
  return () => {
    cached ??= make();
    return cached;
  };
}
