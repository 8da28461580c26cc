// What etcdctl finds at an address in a kubeadm-style cluster, according to etcd's manifest and certificates on that
// node.

import type { Env } from '../../base/env/env.ts';
import { bufferedResponse } from '../../base/lib/http/buffered-http.ts';
import type { NodeFiles } from '../../kubernetes/cri/node-files.ts';
import type { MemberChangeResponse } from '../../kubernetes/etcd/api/types.ts';
import type { EtcdctlIo, Listener } from '../../kubernetes/etcdctl/io.ts';
import { type ClusterConfig, controlPlaneNodes, nodeOfProcess } from '../config/config.ts';
import { manifestsDir } from '../kubeadm-files/layout.ts';

const clientPort = 2379;
/** The scheme and host of a URL such as http://etcd-1:2380. */
const memberOrigin = /^http:\/\/(?<process>etcd-\d+)(?=:)/;

export const isLocalhost = (host: string): boolean => ['localhost', '127.0.0.1', '::1', '0.0.0.0'].includes(host);

/** The member at `host`, as seen from the node `from`. */
export function memberAt(config: ClusterConfig, host: string, from: string | undefined) {
  const nodes = controlPlaneNodes(config);
  const node = nodes.find(({ name, ip }) => (isLocalhost(host) ? name === from : name === host || ip === host));
  if (!node) return undefined;
  return {
    node: node.name,
    member: `etcd-${nodes.indexOf(node) + 1}`,
    address: isLocalhost(host) ? '127.0.0.1' : node.ip,
  };
}

async function readOrEmpty(files: NodeFiles, path: string | undefined): Promise<string> {
  return path ? new TextDecoder().decode(await files.read(path)) : '';
}

/** The user may have renamed etcd.yaml. */
async function findManifest(files: NodeFiles): Promise<string | undefined> {
  const standard = await readOrEmpty(files, `${manifestsDir}/etcd.yaml`);
  if (standard) return standard;
  const entries = await files.list(manifestsDir);
  const manifests = await Promise.all(entries.map(({ path }) => readOrEmpty(files, path)));
  return manifests.find((text) => text.includes('--listen-client-urls'));
}

function flagValue(manifest: string, name: string): string | undefined {
  const uncommentedFlag = new RegExp(String.raw`^[^#\n]*--${name}=(?<value>[^\s"']+)`, 'm');
  return uncommentedFlag.exec(manifest)?.groups?.['value'];
}

/** Undefined if etcd does not listen on the address. */
export async function etcdListener(
  files: NodeFiles,
  address: string,
  fetch: Listener['fetch'],
): Promise<Listener | undefined> {
  const manifest = await findManifest(files);
  if (!manifest) return undefined;

  const listenUrls = flagValue(manifest, 'listen-client-urls') ?? 'http://localhost:2379';
  const urls = listenUrls.replaceAll('localhost', '127.0.0.1').split(',');
  const url = urls.find((each) => each.includes(`//${address}:`) || each.includes('//0.0.0.0:'));
  if (!url) return undefined;
  if (url.startsWith('http:')) return { fetch };

  const caFile = flagValue(manifest, 'trusted-ca-file');
  const [cert, key, ca] = await Promise.all([
    readOrEmpty(files, flagValue(manifest, 'cert-file')),
    readOrEmpty(files, flagValue(manifest, 'key-file')),
    readOrEmpty(files, caFile),
  ]);
  // A trusted CA makes etcd require client certificates, whatever --client-cert-auth says.
  return { fetch, tls: { keyPair: { cert, key }, ca: caFile ? ca : undefined } };
}

/** Members know each other by process name. Clients on a node see their nodes' names and addresses. */
export const withNodeAddresses =
  (config: ClusterConfig, fetch: Listener['fetch']): Listener['fetch'] =>
  async (path, init) => {
    const response = await fetch(path, init);
    if (!path.startsWith('/v3/cluster/member/') || !response.ok) return response;
    const list: MemberChangeResponse = JSON.parse(await response.text());
    const translate = (url: string) =>
      url.replace(memberOrigin, (origin, process: string) => {
        const node = nodeOfProcess(config, process);
        return node ? `https://${node.ip}` : origin;
      });
    const members = list.members?.map((member) => ({
      ...member,
      name: nodeOfProcess(config, member.name ?? '')?.name ?? member.name,
      peerURLs: member.peerURLs?.map(translate),
      clientURLs: member.clientURLs?.map(translate),
    }));
    return bufferedResponse(JSON.stringify({ ...list, members }), {
      headers: { 'content-type': response.headers.get('content-type') ?? '' },
    });
  };

/**
 * For etcd's container. A node cannot read another's files, so its own settings stand in for those of other members.
 */
export const dialFromNode =
  (env: Env, config: ClusterConfig, files: NodeFiles): EtcdctlIo['dial'] =>
  async (host, port) => {
    const target = memberAt(config, host, env.name);
    if (!target || port !== clientPort) return undefined;
    const fetch = withNodeAddresses(config, (path, init) =>
      env.network.fetch(`http://${target.member}:${clientPort}${path}`, init),
    );
    if (target.node === env.name) return etcdListener(files, target.address, fetch);
    const listener = await etcdListener(files, '127.0.0.1', fetch);
    return listener && { ...listener, serverName: env.name };
  };
