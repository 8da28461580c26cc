// First fit decreasing, in periodic batches from a live list. It examines nodes in random order until one fits.

import { controller, type KubeObject, nodes } from 'drydock';

/** Millicores and MiB. */
function amounts({ cpu, memory }: { cpu: string; memory: string }) {
  return {
    cpu: Number.parseFloat(cpu) * (cpu.endsWith('m') ? 1 : 1000),
    memory: Number.parseFloat(memory) * (memory.endsWith('Gi') ? 1024 : 1),
  };
}

const unexamined = nodes.names();
const examined: KubeObject[] = [];
const requestsOf = (pod: KubeObject) => amounts(pod.spec.containers[0].resources.requests);

function fits(pod: KubeObject, node: KubeObject, all: KubeObject[]): boolean {
  const { nodeSelector = {}, tolerations } = pod.spec;
  if (node.spec.unschedulable) return false;
  for (const key in nodeSelector) if (node.metadata.labels?.[key] !== nodeSelector[key]) return false;
  for (const { key } of node.spec.taints) if (!tolerations.some((each: KubeObject) => each.key === key)) return false;
  const free = amounts(node.status.allocatable);
  for (const each of all) {
    if (each !== pod && each.spec.nodeName !== node.metadata.name) continue;
    free.cpu -= requestsOf(each).cpu;
    free.memory -= requestsOf(each).memory;
  }
  return free.cpu >= 0 && free.memory >= 0;
}

function firstFit(pod: KubeObject, all: KubeObject[]): KubeObject | undefined {
  for (const name of nodes.changed()) {
    const at = examined.findIndex(({ metadata }) => metadata.name === name);
    if (at >= 0) examined[at] = nodes.examine(name);
  }
  // After a restart, the nodes that are in use must be known before a new one is opened.
  for (const { spec } of all) {
    const at = spec.nodeName ? unexamined.indexOf(spec.nodeName) : -1;
    if (at >= 0) examined.push(...unexamined.splice(at, 1).map(nodes.examine));
  }
  const isUsed = (node: KubeObject) => all.some(({ spec }) => spec.nodeName === node.metadata.name);
  const feasible = examined.filter((node) => fits(pod, node, all));
  if (feasible.length > 0) return feasible.find(isUsed) ?? feasible[0];
  while (unexamined.length > 0) {
    const [name = ''] = unexamined.splice(Math.floor(Math.random() * unexamined.length), 1);
    const node = nodes.examine(name);
    examined.push(node);
    if (fits(pod, node, all)) return node;
  }
  return undefined;
}

controller({
  name: 'packer',
  watches: 'Namespace',
  async reconcile(_, api, { name }) {
    if (name !== 'default') return;
    const all = (await api.list('Pod')).filter(({ status }) => !['Succeeded', 'Failed'].includes(status.phase));
    const pending = all.filter(({ spec }) => !spec.nodeName && spec.schedulerName === 'packer');
    for (const pod of pending.sort((a, b) => requestsOf(b).cpu - requestsOf(a).cpu)) {
      if (pod.metadata.deletionTimestamp) continue;
      const node = firstFit(pod, all)?.metadata.name;
      if (!node) continue;
      // Counted even after an error, until the next list shows the outcome.
      await api.bind(pod, node).catch(api.log);
      pod.spec.nodeName = node;
    }
    return { afterSeconds: 8 };
  },
});
