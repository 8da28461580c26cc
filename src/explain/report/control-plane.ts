// The processes that are down, the manifests and logs of their static pods, and nodes' journals. None of it needs the API
// server.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import type { ClusterReader, Process, StaticPodHost } from '../cluster-reader.ts';
import type { ObjectKey } from '../explanation.ts';
import { type Part, table } from './part.ts';
import { maxLogLines } from './pods.ts';

const manifestsFolder = '/etc/kubernetes/manifests';
const staticRoles = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

async function staticPodParts({ name, files, runtime }: StaticPodHost, role: string, rank: number): Promise<Part[]> {
  const decoder = new TextDecoder();
  const ssh = `ssh ${shellQuote(name)} sudo`;
  const path = `${manifestsFolder}/${role}.yaml`;
  const manifest = await files.read(path);
  const content = manifest ? decoder.decode(manifest) : '(no such file)';
  const parts: Part[] = [
    { section: 'Manifests', rank, title: `${role} on ${name}`, command: `${ssh} cat ${path}`, content },
  ];

  const [latest] = (await runtime.listContainers())
    .filter(({ labels }) => labels['io.kubernetes.pod.name'] === `${role}-${name}`)
    .sort((a, b) => b.createdAt - a.createdAt);
  if (!latest) return parts;
  const lines: string[] = [];
  for await (const entry of runtime.logs(latest.id, { tailLines: maxLogLines })) {
    lines.push(decoder.decode(entry.content).trimEnd());
  }
  const title = `${role} on ${name} (${latest.state})`;
  return [
    ...parts,
    { section: 'Logs', rank, title, command: `${ssh} crictl logs ${latest.id}`, content: lines.join('\n') },
  ];
}

/** The end of the kubelet's journal on each Node among `keys`. */
export async function journalParts(reader: ClusterReader, keys: readonly ObjectKey[], rank: number): Promise<Part[]> {
  const parts: Part[] = [];
  for (const node of new Set(keys.filter(({ kind }) => kind === 'Node').map(({ name }) => name))) {
    const { log = [] } = (await reader.servicesOf?.(node))?.services.find(({ name }) => name === 'kubelet') ?? {};
    if (log.length === 0) continue;
    const command = `ssh ${shellQuote(node)} journalctl -u kubelet -n ${log.length}`;
    parts.push({ section: 'Logs', rank, title: `kubelet on ${node}`, command, content: log.join('\n') });
  }
  return parts;
}

const isDown = ({ state }: Process) => state !== 'running' && state !== 'absent';

export async function controlPlaneParts(reader: ClusterReader, rank: number): Promise<Part[]> {
  const { processes } = reader;
  if (!processes.some(isDown)) return [];
  const rows = processes.map(({ name, role, state }) => [name, role, state]);
  const content = table([['NAME', 'ROLE', 'STATE'], ...rows]);
  const parts: Part[] = [{ section: 'Overview', rank, title: "The cluster's processes", content }];

  for (const { name, role } of processes.filter(isDown)) {
    if (!staticRoles.includes(role)) continue;
    // The node may be down too, which the table shows.
    const host = await reader.hostOf?.(name).catch(() => undefined);
    if (host) parts.push(...(await staticPodParts(host, role, rank).catch(() => [])));
  }
  return parts;
}
