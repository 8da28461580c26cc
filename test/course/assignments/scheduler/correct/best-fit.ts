// Best fit, one pod at a time. Nodes are examined on demand and cached. Usage comes from the informer cache and from
// the bindings that it does not show yet.

import { controller, type KubeObject, nodes } from 'drydock';

/** Millicores and MiB. */
function amounts({ cpu, memory }: { cpu: string; memory: string }) {
  return {
    cpu: Number.parseFloat(cpu) * (cpu.endsWith('m') ? 1 : 1000),
    memory: Number.parseFloat(memory) * (memory.endsWith('Gi') ? 1024 : 1),
  };
}

const requestsOf = (pod: KubeObject) => amounts(pod.spec.containers[0].resources.requests);
const names = nodes.names();
const known = new Map<string, KubeObject>();
/** Node names by pod UID. */
const assumed = new Map<string | undefined, string>();

function nodeNamed(name: string): KubeObject {
  const node = known.get(name) ?? nodes.examine(name);
  known.set(name, node);
  return node;
}

function allows({ metadata, spec }: KubeObject, pod: KubeObject): boolean {
  if (spec.unschedulable) return false;
  const tolerated = pod.spec.tolerations.map(({ key }: KubeObject) => key);
  if (spec.taints.some(({ key }: KubeObject) => !tolerated.includes(key))) return false;
  return Object.entries(pod.spec.nodeSelector ?? {}).every(([key, value]) => metadata.labels?.[key] === value);
}

function choose(pod: KubeObject, all: KubeObject[]): string | undefined {
  for (const name of nodes.changed()) known.delete(name);
  const placed = new Map<string, KubeObject[]>();
  for (const each of all) {
    if (each.status.phase === 'Succeeded' || each.status.phase === 'Failed') continue;
    const name = each.spec.nodeName ?? assumed.get(each.metadata.uid);
    if (name) placed.set(name, [...(placed.get(name) ?? []), each]);
  }
  /** Above 1 if the pod does not fit. */
  const fullness = (name: string) => {
    const node = nodeNamed(name);
    if (!allows(node, pod)) return 2;
    const { cpu, memory } = amounts(node.status.allocatable);
    const requests = [pod, ...(placed.get(name) ?? [])].map(requestsOf);
    const sum = (resource: 'cpu' | 'memory') => requests.reduce((total, each) => total + each[resource], 0);
    return Math.max(sum('cpu') / cpu, sum('memory') / memory);
  };
  const scored = [...placed.keys()].map((name) => ({ name, score: fullness(name) }));
  const [best] = scored.filter(({ score }) => score <= 1).sort((a, b) => b.score - a.score);
  return best?.name ?? names.find((name) => !placed.has(name) && fullness(name) <= 1);
}

controller({
  name: 'packer',
  watches: 'Pod',
  async reconcile(pod, api) {
    if (!pod || pod.spec.nodeName || pod.spec.schedulerName !== 'packer') return;
    if (pod.metadata.deletionTimestamp) return void assumed.delete(pod.metadata.uid);
    const node = assumed.get(pod.metadata.uid) ?? choose(pod, api.cached('Pod'));
    if (!node) return { afterSeconds: 10 };
    assumed.set(pod.metadata.uid, node);
    await api.bind(pod, node);
  },
});
