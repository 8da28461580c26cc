// Replaces a node's static pods one by one, and restores their manifests if one of them does not come back.
// Invariant: a manifest is backed up before it is replaced, and replaced in one write, so an upgrade can be repeated.

import { rfc3339 } from '../../../base/env/clock.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { components } from '../../../cluster/config/config.ts';
import type { ClusterConfiguration } from '../../../cluster/kubeadm-files/configuration.ts';
import { kubernetesDir, manifestsDir } from '../../../cluster/kubeadm-files/layout.ts';
import { manifestFiles } from '../../../cluster/kubeadm-files/manifests.ts';
import type { NodeClient } from '../../../cluster/node-client.ts';
import { describeCause } from '../../../explain/causes/render.ts';
import { inspectStaticPod } from '../../../explain/diagnose/static-pod.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { readTextFile } from '../../../kubernetes/cri/node-files.ts';
import { hashAnnotation } from '../../../kubernetes/kubelet/pods/pod.ts';
import { parseManifest } from '../../../kubernetes/kubelet/static/manifest.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import type { ApiClient } from '../../kubectl/rest/client.ts';
import { renew } from './certs.ts';
import { poll } from './poll.ts';

export interface Upgrade {
  context: CommandContext;
  node: NodeClient;
  client: ApiClient;
  /** The cluster's configuration, with the version to upgrade to. */
  configuration: ClusterConfiguration;
  /** The version of the kubeadm package. */
  kubeadm: string;
}

const certificates = {
  etcd: ['etcd/server', 'etcd/peer', 'etcd/healthcheck-client'],
  'kube-apiserver': ['apiserver', 'apiserver-kubelet-client', 'front-proxy-client', 'apiserver-etcd-client'],
  'kube-controller-manager': ['controller-manager.conf'],
  'kube-scheduler': ['scheduler.conf'],
};

const maxCrashes = 3;
const podTimeoutSeconds = 300;
const initialClusterEntry = /(?<name>[^=,]+)=https:\/\/(?<ip>[\d.]+)/g;

export function backupPath({ kube }: CommandContext, name: string): string {
  const timestamp = rfc3339(kube.io.clock.now()).replace(/[T:]/g, '-').replace('Z', '');
  return `${kubernetesDir}/tmp/kubeadm-${name}-${timestamp}`;
}

/** A pod's command-line words and host paths. */
function settingsOf({ spec }: Pod): string[] {
  const settings = spec.containers.flatMap(({ command = [], args = [] }) => [...command, ...args]);
  for (const { hostPath } of spec.volumes ?? []) {
    if (hostPath) settings.push(`hostPath ${hostPath.path}`);
  }
  return settings;
}

function initialMembers(settings: string[]) {
  const flag = settings.find((setting) => setting.startsWith('--initial-cluster=')) ?? '';
  return [...flag.matchAll(initialClusterEntry)].map((match) => {
    const { name = '', ip = '' } = match.groups ?? {};
    return { name, ip };
  });
}

/** Each component's manifest on the node, and the one that the configuration generates. */
export async function planManifests({ context: { flags }, node, configuration }: Upgrade) {
  const current = [];
  for (const name of components) {
    if (name === 'etcd' && flags.has('etcd-upgrade') && !flags.bool('etcd-upgrade')) continue;
    const path = `${manifestsDir}/${name}.yaml`;
    const text = await readTextFile(node.files, path);
    current.push({ name, path, text, pod: parseManifest(path, toBytes(text), node.name) });
  }
  // etcd ignores the initial cluster once it has data, so it is kept, and etcd need not restart.
  const settings = current.flatMap(({ pod }) => settingsOf(pod));
  const members = initialMembers(settings);
  const joinsEtcd = settings.includes('--initial-cluster-state=existing');
  const etcdMembers = members.length > 0 ? members : [node];
  const generated = manifestFiles({ node, configuration, etcdMembers, joinsEtcd });

  return current.map(({ pod, ...manifest }) => {
    const newText = generated[manifest.path]!;
    const newPod = parseManifest(manifest.path, toBytes(newText), node.name);
    const dropped = settingsOf(pod).filter((setting) => !settingsOf(newPod).includes(setting));
    const { uid } = newPod.metadata;
    return { ...manifest, newText, uid, changes: uid !== pod.metadata.uid, dropped };
  });
}

function consequenceOfLoss(component: string, dropped: string[]): string {
  if (dropped.some((flag) => flag.startsWith('--encryption-provider-config'))) {
    return ' Without its encryption configuration, the API server CANNOT READ the objects that it has encrypted.';
  }
  if (component === 'etcd') {
    return ' With another data directory, etcd serves OTHER DATA. --etcd-upgrade=false leaves it alone.';
  }
  return '';
}

export async function warnOfLosses(upgrade: Upgrade): Promise<void> {
  for (const { name, path, dropped } of await planManifests(upgrade)) {
    if (dropped.length === 0) continue;
    const consequence = consequenceOfLoss(name, dropped);
    upgrade.context.kube.err(
      `[upgrade] WARNING: ${path} is regenerated from the kubeadm-config ConfigMap, which drops:\n\t${dropped.join('\n\t')}\nTo keep them, add them there as extraArgs and extraVolumes.${consequence}\n`,
    );
  }
}

/** Waits until the mirror pod is that of the manifest with this UID, and is ready. */
async function waitForPod({ context: { kube }, node, client }: Upgrade, name: string, uid: string | undefined) {
  const podName = `${name}-${node.name}`;
  const path = apiPath`/api/v1/namespaces/kube-system/pods/${podName}`;
  const start = kube.io.clock.now();
  const crashes = new Set<string>();
  // Upstream waits for the whole five minutes, however often the container crashes.
  const outcome = await poll(kube, podTimeoutSeconds, async () => {
    const pod = await client.json<Pod>(path).catch(() => undefined);
    if (pod && pod.metadata.annotations?.[hashAnnotation] === uid && isReady(pod)) return 'ready';
    for (const { id, labels, finishedAt } of await node.runtime.listContainers()) {
      if (labels['io.kubernetes.pod.uid'] === uid && finishedAt >= start) crashes.add(id);
    }
    return crashes.size >= maxCrashes ? 'crashing' : undefined;
  });
  if (outcome !== 'ready') throw new Error(describeCause(await inspectStaticPod(node, name)).text);
}

export async function upgradeStaticPods(upgrade: Upgrade): Promise<void> {
  const { context, node, configuration } = upgrade;
  const { kube, flags } = context;
  const log = (line: string) => kube.out(`[upgrade/staticpods] ${line}\n`);
  const renewAll = async (names: string[]) => {
    if (!flags.bool('certificate-renewal')) return;
    for (const name of names) {
      kube.out('[upgrade/staticpods] ');
      await renew(context, name);
    }
  };
  kube.out(`[upgrade/control-plane] Upgrading your static Pod-hosted control plane to version "${configuration.kubernetesVersion}" (timeout: 5m0s)...
[upgrade/control-plane] In Drydock, the components are the same code at every version. Only the version that they report changes.\n`);
  const manifests = await planManifests(upgrade);
  if (flags.bool('dry-run')) {
    for (const { path, newText, changes } of manifests) {
      if (changes) kube.out(`[dryrun] Would write file "${path}" with content:\n${newText}`);
    }
    return;
  }

  const anyChanges = manifests.some(({ changes }) => changes);
  const backups = backupPath(context, 'backup-manifests');
  const replaced: typeof manifests = [];
  try {
    for (const manifest of manifests) {
      const { name, path, text, newText, changes, uid } = manifest;
      log(`Preparing for "${name}" upgrade`);
      if (changes || (name === 'etcd' && anyChanges)) await renewAll(certificates[name]);
      kube.signal?.throwIfAborted();
      if (changes) {
        log(`Moving new manifest to "${path}" and backing up old manifest to "${backups}/${name}.yaml"`);
        await node.files.write(`${backups}/${name}.yaml`, text, 0o600);
        replaced.push(manifest);
        await node.files.write(path, newText);
        log('Waiting for the kubelet to restart the component');
      } else {
        log(`Current and new manifests of ${name} are equal, skipping upgrade`);
      }
      // Wait even if the manifest is unchanged, because an interrupted upgrade may have replaced it.
      await waitForPod(upgrade, name, uid);
      if (changes) log(`Component "${name}" upgraded successfully!`);
    }
    await renewAll(['admin.conf']);
    if (await node.files.stat(`${kubernetesDir}/super-admin.conf`)) await renewAll(['super-admin.conf']);
  } catch (error) {
    kube.signal?.throwIfAborted();
    for (const { path, text } of replaced) await node.files.write(path, text);
    const summary = "couldn't upgrade control plane. kubeadm has tried to recover everything into the earlier state";
    throw new Error(`${summary}. Errors faced: ${messageOf(error)}`);
  }
}
