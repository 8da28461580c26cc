// The page's node process: an emulated Linux machine if the image is available, unless it is hollow or a Docker host.

import { every } from '../../base/env/clock.ts';
import { reportDownload } from '../../base/env/download-status.ts';
import type { Env } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { openIndexedDbDisk } from '../../base/env/worker/indexeddb-disk.ts';
import { lazyDockerd } from '../../nodes/dockerd/lazy.ts';
import { outboundFetchVia } from '../../nodes/image-store/outbound-fetch.ts';
import { remoteEmulator } from '../../nodes/machine/emulator/remote-emulator.ts';
import { createV86Node, type V86NodeOptions } from '../../nodes/v86/index.ts';
import { nodePackages } from '../../package-managers/node-packages.ts';
import { allNodes } from '../config/config.ts';
import { advertiseAddress, apiServerNames, type ClusterPki } from '../config/pki.ts';
import { apiServerUrl, type ClusterPlan, tokenOf } from '../config/plan.ts';
import { underlayOf } from '../config/underlay.ts';
import { imageDiskOf, layerDisk, packageDisk } from '../storage/names.ts';
import { bindPrograms } from './bind-programs.ts';
import { emulationSetting } from './emulation-setting.ts';
import { hollowMachine, type Machine, type MachineConfig, nodeProcess } from './node.ts';

const certificateValidityYears = 10;
const announceIntervalMs = 10_000;

export const startLinuxNode = nodeProcess(async (env, plan, node, progress, { openEmulator, egress }) => {
  if (node.runtime === 'docker') return (await import('./docker/connection.ts')).openDockerMachine(env, plan, node);
  if (plan.assets === undefined || node.runtime === 'hollow') return hollowMachine(env, plan, node);
  // The emulator's thread starts while the image is fetched.
  const emulatorPort = openEmulator?.();
  return linuxMachine(env, plan, node, {
    assets: plan.assets,
    progress,
    egress,
    ...(emulatorPort ? { createEmulator: remoteEmulator(() => emulatorPort), deferPages: true } : {}),
    blobs: openIndexedDbDisk(imageDiskOf(plan.config.name)),
    bundledBlobs: openIndexedDbDisk((plan.sitePrefix ?? '') + layerDisk),
    packages: nodePackages({
      fetch: plan.isolated ? undefined : outboundFetchVia(plan.assets, 'packages'),
      cache: openIndexedDbDisk((plan.sitePrefix ?? '') + packageDisk),
      onContact: (registry) => reportDownload({ registry }),
    }),
  });
});

/** `options` are the parts that differ between a browser and Node.js. */
export async function linuxMachine(
  env: Env,
  plan: ClusterPlan,
  node: MachineConfig,
  options: Pick<
    V86NodeOptions,
    'assets' | 'progress' | 'createEmulator' | 'deferPages' | 'blobs' | 'bundledBlobs' | 'packages' | 'egress'
  >,
): Promise<Machine> {
  const router = node.rack
    ? new (await loadModule(() => import('../../nodes/network/router.ts'))).Router(node.rack, underlayOf(plan.config))
    : undefined;
  const stopping = new AbortController();
  const emulation = emulationSetting(env, plan, stopping.signal);
  const fetchApi = (path: string, signal?: AbortSignal) =>
    env.network.fetch(apiServerUrl + path, {
      headers: { authorization: `Bearer ${tokenOf(plan, `system:node:${node.name}`)}` },
      signal: signal ?? null,
    });
  /** `kubeadm init` may have chosen another Service CIDR than the stored certificate covers. */
  async function servingKeyPair(pki: ClusterPki): Promise<ClusterPki['apiServer']> {
    if (!plan.config.kubeadm) return pki.apiServer;
    const { spec } = await (await fetchApi('/api/v1/namespaces/default/services/kubernetes')).json();
    const { dnsNames, ipAddresses } = apiServerNames(plan.config.networking);
    if (!spec || ipAddresses.includes(spec.clusterIP)) return pki.apiServer;
    const { openAuthority } = await import('../../kubernetes/controllers/certificates/authority.ts');
    const authority = await openAuthority(env.clock.now(), pki.authority);
    return authority.issueServer(dnsNames, [...ipAddresses, spec.clusterIP], certificateValidityYears);
  }
  const { pki } = plan;
  const { runtime, os, machine, ethernet, internals, capture } = await createV86Node(env, {
    ...options,
    node: {
      ip: node.ip,
      fetchApi,
    },
    canEmulate: emulation.isEnabled,
    peers: allNodes(plan.config).map(({ name }) => name),
    router,
    programs: bindPrograms(env, node.programs),
    ...(pki && { apiServer: { ...advertiseAddress, keyPair: () => servingKeyPair(pki), server: apiServerUrl } }),
    ...(node.memory ? { memory: node.memory } : {}),
  });
  ethernet.announce();
  // The announcement is repeated, because a peer may have been cut off or still starting.
  const endAnnouncing = every(env.clock, announceIntervalMs, () => ethernet.announce());
  return {
    runtime,
    os,
    kind: 'linux',
    dockerd: lazyDockerd(internals, plan.config.imageMap),
    capture,
    kubelet: { onEmulationEnabled: emulation.onEnabled },
    setPaused: (paused) => (paused ? machine.pause() : machine.resume()),
    ...(router && { setUnderlay: router.update.bind(router) }),
    stop() {
      endAnnouncing();
      stopping.abort();
      return machine.stop();
    },
  };
}
