// The steps of `kubeadm init` that `join` and `upgrade` share.

import type { Node, Taint } from '../../api/generated/types.ts';
import { apiPath } from '../../api/paths.ts';
import { components, processesOn } from '../../cluster/config/config.ts';
import { sleep } from '../../env/clock.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import type { Kube } from '../../kubectl/kube.ts';
import type { ApiClient } from '../../kubectl/rest/client.ts';
import {
  authorityFiles,
  includesCertificate,
  issuedCertificates,
  issuedFiles,
  pathsOf,
} from '../files/certificates.ts';
import { type ControlPlaneNode, manifestsDir } from '../files/layout.ts';
import { manifestFiles } from '../files/manifests.ts';
import { controlPlaneLabels, controlPlaneTaint } from '../files/objects.ts';
import { loadAuthority } from './certs.ts';
import { isKubeletRunning, requireNode, requirePreset } from './host.ts';

type Step = (context: CommandContext, layout: ControlPlaneNode, names: readonly string[]) => Promise<void>;

/** Writes those that are missing. `names` are `issuedCertificates`, CAs or "sa". The CAs on the node sign them. */
export const writeCertificates: Step = async (context, layout, names) => {
  const { kube } = context;
  const node = requireNode(kube.io, 'controlplane');
  for (const name of names) {
    const [paths, isIssued] = [pathsOf(name), Object.hasOwn(issuedCertificates, name)];
    const [certificate, key] = await Promise.all(paths.map((path) => node.files.read(path)));
    let files = isIssued ? undefined : authorityFiles(name, await node.authorities());
    const isKubeconfig = name.endsWith('.conf');
    const [tag, verb] = isKubeconfig ? ['kubeconfig', 'Writing'] : ['certs', 'Generating'];
    const what = isKubeconfig ? 'kubeconfig file' : name === 'sa' ? 'key and public key' : 'certificate and key';
    // A CA without its key is an external one.
    if (certificate && (key || isKubeconfig || name.endsWith('ca'))) {
      const existing = isKubeconfig ? `kubeconfig file: "${paths[0]}"` : `${name} ${what} on disk`;
      kube.out(`[${tag}] Using existing ${existing}\n`);
      if (files && !includesCertificate(new TextDecoder().decode(certificate), files[paths[0]]!))
        kube.err(`[certs] WARNING: Drydock's components do not use a custom ${paths[0]}. Delete it and its key\n`);
      continue;
    }
    if (files && key && !includesCertificate(new TextDecoder().decode(key), files[paths[1]!]!))
      throw new Error(`${paths[1]} is a custom key, and ${paths[0]} is missing. Restore that file, or move the key`);
    if (!files) {
      const authority = await loadAuthority(context, name);
      if (!authority) throw new Error(`cannot sign "${name}" without the key of its CA`);
      files = await issuedFiles(name, authority, layout);
    }
    kube.out(`[${tag}] ${verb} "${name}" ${what}\n`);
    if (name === 'ca')
      kube.out('[certs] Drydock reuses its CA, so nodes of an earlier cluster join this one unless you reset them\n');
    // The key comes first, so that an interrupted CA does not look like an external one.
    for (const path of paths.toReversed())
      await node.files.write(path, files[path]!, path.endsWith('.crt') ? 0o644 : 0o600);
  }
};

/** `names` are components, such as kube-apiserver. */
export const writeManifests: Step = async ({ kube }, layout, names) => {
  for (const name of names) {
    const path = `${manifestsDir}/${name}.yaml`;
    const what = name === 'etcd' ? `local etcd in "${manifestsDir}"` : `"${name}"`;
    kube.out(`[${name === 'etcd' ? name : 'control-plane'}] Creating static Pod manifest for ${what}\n`);
    await requireNode(kube.io, 'controlplane').files.write(path, manifestFiles(layout)[path]!, 0o600);
  }
};

/** Polls until `check` is truthy. Undefined after `seconds`. */
export async function poll<T>({ io, signal }: Kube, seconds: number, check: () => Promise<T>): Promise<T | undefined> {
  for (let waited = 0; waited < seconds; waited += 0.5) {
    const result = await check();
    if (result) return result;
    await sleep(io.clock, 500, signal);
  }
  return undefined;
}

/** Waits for the components that have a manifest. Unlike upstream, it gives up on one that keeps crashing. */
export async function waitForControlPlane({ kube }: CommandContext): Promise<void> {
  const [node, cluster] = [requireNode(kube.io, 'controlplane'), requirePreset(kube.io)];
  kube.out('[wait-control-plane] Waiting for the kubelet to boot up the control plane as static Pods\n');
  if (!(await poll(kube, 40, () => isKubeletRunning(node))))
    throw new Error("the kubelet is not healthy. See 'systemctl status kubelet' and 'journalctl -xeu kubelet'");
  kube.out('[kubelet-check] The kubelet is healthy\n');
  kube.out('[control-plane-check] Waiting for healthy control plane components. This can take up to 4m0s\n');
  const startedAt = kube.io.clock.now();
  for (const [i, component] of components.entries()) {
    if (!(await node.files.stat(`${manifestsDir}/${component}.yaml`))) continue;
    const process = processesOn(cluster.config, node.name)[i];
    const outcome = await poll(kube, 240, async () => {
      if (cluster.processes().some(({ name, state }) => name === process && state === 'running')) return 'healthy';
      const containers = (await node.runtime.listContainers()).filter(({ metadata }) => metadata.name === component);
      return containers.some(({ metadata, finishedAt }) => metadata.attempt > 1 && finishedAt > startedAt);
    });
    if (outcome !== 'healthy')
      throw new Error(`${component} is not healthy. See 'crictl logs $(crictl ps -q --latest --name ${component})'`);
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
  const listed = taints.map(({ key, value, effect }) => `${key}${value ? `=${value}` : ''}:${effect}`);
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
  if (!(await poll(kube, 60, () => mark().catch(() => undefined)))) await mark();
}
