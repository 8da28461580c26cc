// The steps of `kubeadm init` that `join` and `upgrade` share.

import { components, processesOn } from '../../../cluster/config/config.ts';
import {
  authorityFiles,
  includesCertificate,
  issuedCertificates,
  issuedFiles,
  keyPairPaths,
} from '../../../cluster/kubeadm-files/certificates.ts';
import { type ControlPlaneNode, kubernetesDir, manifestsDir } from '../../../cluster/kubeadm-files/layout.ts';
import { manifestFiles } from '../../../cluster/kubeadm-files/manifests.ts';
import { controlPlaneLabels, controlPlaneTaint } from '../../../cluster/kubeadm-files/objects.ts';
import type { Node, Taint } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import type { ApiClient } from '../../kubectl/rest/client.ts';
import { loadAuthority } from './certs.ts';
import { isKubeletRunning, requireNode, requirePreset } from './host.ts';
import { poll, retry } from './poll.ts';

const timeoutSeconds = { kubelet: 40, component: 240, markNode: 60 };

type Step = (context: CommandContext, layout: ControlPlaneNode, names: readonly string[]) => Promise<void>;

async function issueFiles(context: CommandContext, layout: ControlPlaneNode, name: string) {
  const authority = await loadAuthority(context, name);
  if (!authority) throw new Error(`cannot sign "${name}" without the key of its CA`);
  return issuedFiles(name, authority, layout);
}

async function ensureKubeconfig(context: CommandContext, layout: ControlPlaneNode, name: string): Promise<void> {
  const { kube } = context;
  const node = requireNode(kube.io, 'controlplane');
  const path = `${kubernetesDir}/${name}`;
  if (await node.files.read(path)) {
    kube.out(`[kubeconfig] Using existing kubeconfig file: "${path}"\n`);
    return;
  }
  const files = await issueFiles(context, layout, name);
  kube.out(`[kubeconfig] Writing "${name}" kubeconfig file\n`);
  await node.files.write(path, files[path]!, 0o600);
}

async function ensureKeyPair(context: CommandContext, layout: ControlPlaneNode, name: string): Promise<void> {
  const { kube } = context;
  const node = requireNode(kube.io, 'controlplane');
  const paths = keyPairPaths(name);
  const [certificate, key] = await Promise.all([node.files.read(paths.certificate), node.files.read(paths.key)]);
  const what = name === 'sa' ? 'key and public key' : 'certificate and key';

  // The CAs and the service account key are fixed when the cluster is created.
  const isIssued = Object.hasOwn(issuedCertificates, name);
  const fixedFiles = isIssued ? undefined : authorityFiles(name, await node.authorities());
  const isCustom = (path: string, content: Uint8Array) =>
    fixedFiles !== undefined && !includesCertificate(new TextDecoder().decode(content), fixedFiles[path]!);

  // A CA without its key is an external one.
  if (certificate && (key || name.endsWith('ca'))) {
    kube.out(`[certs] Using existing ${name} ${what} on disk\n`);
    if (isCustom(paths.certificate, certificate)) {
      kube.err(
        `[certs] WARNING: Drydock's components do not use a custom ${paths.certificate}. Delete it and its key\n`,
      );
    }
    return;
  }
  if (key && isCustom(paths.key, key)) {
    throw new Error(
      `${paths.key} is a custom key, and ${paths.certificate} is missing. Restore that file, or move the key`,
    );
  }

  const files = fixedFiles ?? (await issueFiles(context, layout, name));
  kube.out(`[certs] Generating "${name}" ${what}\n`);
  if (name === 'ca') {
    kube.out('[certs] Drydock reuses its CA, so nodes of an earlier cluster join this one unless you reset them\n');
  }
  // The key comes first, so that an interrupted CA does not look like an external one.
  for (const path of [paths.key, paths.certificate]) {
    await node.files.write(path, files[path]!, path.endsWith('.crt') ? 0o644 : 0o600);
  }
}

/** Writes the missing files. `names` are `issuedCertificates`, CAs or "sa". The CAs on the node sign them. */
export const writeCertificates: Step = async (context, layout, names) => {
  for (const name of names) {
    if (name.endsWith('.conf')) await ensureKubeconfig(context, layout, name);
    else await ensureKeyPair(context, layout, name);
  }
};

/** `names` are components, such as kube-apiserver. */
export const writeManifests: Step = async ({ kube }, layout, names) => {
  for (const name of names) {
    const path = `${manifestsDir}/${name}.yaml`;
    if (name === 'etcd') kube.out(`[etcd] Creating static Pod manifest for local etcd in "${manifestsDir}"\n`);
    else kube.out(`[control-plane] Creating static Pod manifest for "${name}"\n`);
    await requireNode(kube.io, 'controlplane').files.write(path, manifestFiles(layout)[path]!, 0o600);
  }
};

/** Waits for the components that have a manifest. Unlike upstream, it gives up on one that keeps crashing. */
export async function waitForControlPlane({ kube }: CommandContext): Promise<void> {
  const node = requireNode(kube.io, 'controlplane');
  const cluster = requirePreset(kube.io);
  kube.out('[wait-control-plane] Waiting for the kubelet to boot up the control plane as static Pods\n');
  if (!(await poll(kube, timeoutSeconds.kubelet, () => isKubeletRunning(node)))) {
    throw new Error("the kubelet is not healthy. See 'systemctl status kubelet' and 'journalctl -xeu kubelet'");
  }
  kube.out('[kubelet-check] The kubelet is healthy\n');

  kube.out('[control-plane-check] Waiting for healthy control plane components. This can take up to 4m0s\n');
  const startedAt = kube.io.clock.now();
  for (const [i, component] of components.entries()) {
    if (!(await node.files.stat(`${manifestsDir}/${component}.yaml`))) continue;
    const process = processesOn(cluster.config, node.name)[i];
    const outcome = await poll(kube, timeoutSeconds.component, async () => {
      if (cluster.processes().some(({ name, state }) => name === process && state === 'running')) return 'healthy';
      const containers = (await node.runtime.listContainers()).filter(({ metadata }) => metadata.name === component);
      const keepsCrashing = containers.some(
        ({ metadata, finishedAt }) => metadata.attempt > 1 && finishedAt > startedAt,
      );
      return keepsCrashing ? 'crashing' : undefined;
    });
    if (outcome !== 'healthy') {
      throw new Error(`${component} is not healthy. See 'crictl logs $(crictl ps -q --latest --name ${component})'`);
    }
    kube.out(`[control-plane-check] ${component} is healthy\n`);
  }
}

export async function markControlPlane(
  { kube }: CommandContext,
  client: ApiClient,
  node: { name: string },
  taints: Taint[] = requirePreset(kube.io).config.kubeadm?.taint ? [controlPlaneTaint] : [],
): Promise<void> {
  const prefix = `[mark-control-plane] Marking the node ${node.name} as control-plane by adding the`;
  const listed = taints.map(({ key, value, effect }) => (value ? `${key}=${value}:${effect}` : `${key}:${effect}`));
  kube.out(`${prefix} labels: [${Object.keys(controlPlaneLabels).join(' ')}]\n`);
  if (taints.length > 0) kube.out(`${prefix} taints [${listed.join(' ')}]\n`);

  const path = apiPath`/api/v1/nodes/${node.name}`;
  async function mark() {
    const { metadata, spec } = await client.json<Node>(path);
    const others = spec?.taints?.filter(({ key }) => !taints.some((taint) => taint.key === key)) ?? [];
    const body = {
      metadata: { labels: controlPlaneLabels, resourceVersion: metadata?.resourceVersion },
      spec: { taints: [...taints, ...others] },
    };
    return client.json(path, { method: 'PATCH', contentType: 'application/merge-patch+json', body });
  }
  // The kubelet may not have registered the Node yet, and controllers change its taints.
  await retry(kube, timeoutSeconds.markNode, mark);
}
