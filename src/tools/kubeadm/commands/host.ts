// The cluster and the node that kubeadm works on.

import type { Manifest } from '../../../addons/addon.ts';
import { resourceOf } from '../../../addons/manager/objects.ts';
import { text } from '../../../base/command/flags.ts';
import { controlPlaneNodes } from '../../../cluster/config/config.ts';
import { advertiseAddress } from '../../../cluster/config/pki.ts';
import { kubernetesDir } from '../../../cluster/kubeadm-files/layout.ts';
import type { NodeClient } from '../../../cluster/node-client.ts';
import { dialError, isLoopback, parseUrl } from '../../../cluster/static-control-plane/flags/checks.ts';
import { collectionPath, objectPath } from '../../../kubernetes/api/paths.ts';
import { lookUpHost } from '../../../kubernetes/cri/pod-files.ts';
import {
  isRuntimeEndpoint,
  runtimeEndpoint,
  runtimeValidationError,
} from '../../../kubernetes/kubelet/service/files.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import { isReason } from '../../kubectl/cli/errors.ts';
import { connect } from '../../kubectl/connect.ts';
import type { Kube } from '../../kubectl/kube.ts';
import { type ApiClient, linesOf } from '../../kubectl/rest/client.ts';
import type { KubeadmIo } from '../io.ts';

export function requirePreset(io: KubeadmIo) {
  if (io.cluster?.config.kubeadm) return io.cluster;
  if (io.tty) io.offerPreset?.();
  throw new Error('this cluster was not set up by kubeadm. For one that is, choose Menu > kubeadm cluster');
}

/** `example` is a node on which the command makes sense. */
export function requireNode(io: KubeadmIo, example: string): NodeClient {
  requirePreset(io);
  if (!io.node) throw new Error(`this command runs on a node. Log in first: ssh ${example}`);
  return io.node;
}

export function requireControlPlane(io: KubeadmIo): NodeClient {
  const node = requireNode(io, 'controlplane');
  const names = controlPlaneNodes(requirePreset(io).config).map(({ name }) => name);
  if (names.includes(node.name)) return node;
  throw new Error(
    `${node.name} is not a control-plane node. In Drydock, only these can be: ${names.join(', ')}. To get three, choose Menu > kubeadm cluster`,
  );
}

/** The client of --kubeconfig, or else of one of the node's kubeconfigs. */
export async function adminClient({ kube: { io }, flags }: CommandContext, name = 'admin.conf'): Promise<ApiClient> {
  const kubeconfig = flags.string('kubeconfig') || `${kubernetesDir}/${name}`;
  if ((await io.files.read(kubeconfig)) === undefined) {
    throw new Error(`failed to load admin kubeconfig: open ${kubeconfig}: no such file or directory`);
  }
  return (await connect({ ...io, kubeconfig }, flags)).client;
}

export async function createOrUpdate(client: ApiClient, objects: Manifest[]): Promise<void> {
  for (const body of objects) {
    const { resource: plural, ...rest } = resourceOf(body);
    const resource = { plural, ...rest };
    const { namespace, name } = body.metadata;
    await client.json(collectionPath(resource, namespace), { method: 'POST', body }).catch((error) => {
      if (!isReason(error, 'AlreadyExists')) throw error;
      return client.json(objectPath(resource, namespace, name), { method: 'PUT', body });
    });
  }
}

/** Why the node cannot connect to an API server at HOST:PORT, if it cannot. HOST may be a name in its /etc/hosts. */
export async function endpointError(io: KubeadmIo, node: NodeClient, endpoint: string) {
  const url = parseUrl(endpoint);
  const hostsFile = new TextDecoder().decode(await node.files.read('/etc/hosts'));
  url.hostname = lookUpHost(hostsFile, url.hostname) ?? url.hostname;
  const host = isLoopback(url.hostname) ? node.name : url.hostname;
  const server = controlPlaneNodes(requirePreset(io).config).find(({ name, ip }) => [name, ip].includes(host));
  const exists = server !== undefined || host === advertiseAddress.address;
  return dialError(url, exists, advertiseAddress.port) ?? node.unreachable(server?.name);
}

export const isKubeletRunning = (node: NodeClient): Promise<boolean> =>
  node.fetch('/health/kubelet').then(
    async (response) => Boolean(await response.text()) && response.ok,
    () => false,
  );

export async function confirm(kube: Kube, action: string): Promise<boolean> {
  kube.out(`[${action}] Are you sure you want to proceed? [y/N]: `);
  const input = linesOf(new Response(kube.io.stdin), kube.signal);
  for await (const firstLine of input) return /^y(es)?$/i.test(firstLine.trim());
  return false;
}

export async function controlKubelet(node: NodeClient, action: 'stop' | 'restart'): Promise<void> {
  for (const path of ['daemon-reload', `kubelet/${action}`]) {
    const response = await node.fetch(`/units/${path}`, { method: 'POST' });
    const body = await response.text();
    if (!response.ok) throw new Error(`failed to ${action} the kubelet: ${body}`);
  }
}

export const criSocketFlag = text('cri-socket', "The container runtime's socket", { default: runtimeEndpoint });

export function checkCriSocket(endpoint = runtimeEndpoint): void {
  if (!isRuntimeEndpoint(endpoint)) throw new Error(runtimeValidationError(endpoint));
}
