// kubectl's part of completion: its command tree, and types and names from the server.

import type { Position } from '../../../base/command/complete.ts';
import type { CommandNode } from '../../../base/command/tree.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { registry } from '../commands/registry.ts';
import { globalFlags, type Kube } from '../kube.ts';
import { at as valueAt } from '../object.ts';
import { listAll } from '../resource/builder.ts';
import type { ArgumentKind, Command } from './command.ts';

export const kubectlTree: CommandNode = {
  use: 'kubectl',
  globalFlags,
  commands: [...registry.map((entry) => ({ ...entry, use: entry.name })), { use: 'help' }, { use: 'options' }],
};

/** Undefined where a file name is expected. */
export async function kubectlNames(
  { command, path, slot, args, word }: Position,
  kube: Kube,
): Promise<string[] | undefined> {
  if (slot.startsWith('--')) return flagValues(slot.slice(2), kube, args);
  const kind = path[0] === 'why' ? 'resource' : (command as Command).arguments;
  if (kind === 'file') return undefined;
  return word.startsWith('-') ? [] : argumentValues(kind, kube, args, word);
}

async function flagValues(flag: string, kube: Kube, positional: string[]): Promise<string[] | undefined> {
  const takesFile = flag.includes('file') || ['kustomize', 'kubeconfig', 'cert', 'key'].includes(flag);
  if (flag === '' || takesFile) return undefined;
  switch (flag) {
    case 'namespace':
      return await names(kube, 'namespaces');
    case 'output':
      return ['json', 'yaml', 'name', 'wide', 'jsonpath=', 'go-template=', 'custom-columns='];
    case 'context':
      return kube.io.config.value.contexts.map((each) => each.name);
    case 'dry-run':
      return ['none', 'client', 'server'];
    case 'cascade':
      return ['background', 'foreground', 'orphan'];
    case 'container':
      return await containers(kube, positional[0]);
    default:
      return [];
  }
}

async function names(kube: Kube, type: string): Promise<string[]> {
  const resource = await kube.discovery.find(type);
  const { items } = await listAll(kube, resource, resource.namespaced ? kube.namespace : '');
  return items.map((item) => item.metadata.name ?? '');
}

async function containers(kube: Kube, pod: string | undefined): Promise<string[]> {
  if (!pod) return [];
  const object = await kube.client.json(apiPath`/api/v1/namespaces/${kube.namespace}/pods/${pod.replace(/^.*\//, '')}`);
  const list = (valueAt(object, 'spec', 'containers') ?? []) as { name: string }[];
  return list.map((each) => each.name);
}

async function types(kube: Kube, verb = 'get'): Promise<string[]> {
  const all = (await kube.discovery.resources()).filter((each) => each.verbs.includes(verb));
  const groupByName = new Map<string, string>();
  for (const each of all) {
    const firstGroup = groupByName.get(each.name);
    if (firstGroup === undefined) groupByName.set(each.name, each.group);
    else if (firstGroup !== each.group) groupByName.set(`${each.name}.${each.group}`, each.group);
  }
  return [...groupByName.keys()];
}

const workloads = ['deployment', 'statefulset', 'daemonset', 'replicaset'];

async function argumentValues(
  kind: ArgumentKind | undefined,
  kube: Kube,
  positional: string[],
  word: string,
): Promise<string[]> {
  const slash = word.indexOf('/');
  if (slash > 0) {
    const type = word.slice(0, slash);
    return (await names(kube, type)).map((name) => `${type}/${name}`);
  }
  switch (kind) {
    case 'resource':
    case 'workload': {
      if (positional.length > 0 && !positional[0]!.includes('/'))
        return (await names(kube, positional[0]!)).filter((name) => !positional.includes(name));
      const comma = word.lastIndexOf(',') + 1;
      const offered = kind === 'workload' ? workloads : await types(kube);
      return offered.map((type) => word.slice(0, comma) + type);
    }
    case 'type':
      return positional.length === 0 ? await types(kube) : [];
    case 'pod-or-type':
      return positional.length === 0
        ? [...(await names(kube, 'pods')), ...workloads.map((type) => `${type}/`)]
        : await containers(kube, positional[0]);
    case 'name:pods':
      return positional.length === 0 ? await names(kube, 'pods') : [];
    case 'name:nodes':
      return (await names(kube, 'nodes')).filter((name) => !positional.includes(name));
    case 'context':
      return kube.io.config.value.contexts.map((each) => each.name);
    default:
      return [];
  }
}
