// Assertions about nodes and the control plane, for use inside `criterion`.

import { cleanPath } from '../../src/base/files/path.ts';
import { components, processesOn } from '../../src/cluster/config/config.ts';
import { etcdApi } from '../../src/cluster/etcd-api.ts';
import { connectNode } from '../../src/cluster/node-client.ts';
import type { UnitStatus } from '../../src/cluster/systemd/manager.ts';
import type * as api from '../../src/kubernetes/api/generated/types.ts';
import { matches } from '../../src/kubernetes/api/selection/requirement.ts';
import { parseYamlValue } from '../../src/kubernetes/api/serializer/yaml-parser.ts';
import { isReady, type Look } from '../../src/lessons/check.ts';
import { all, locate, must, read, requiresLabel, rolledOut, same, templateOf } from './criteria.ts';
import { running } from './queries.ts';

/** A snapshot's last line ends with its checksum. */
const snapshotTrailer = /"check":\d+\}\n$/;
const maxTrailerLength = 30;
const dataDirFlag = /--data-dir[= ](\S+)/g;
/** Such as "/2026-01-31T120000Z". */
const timestampedDirectory = /\/[\d-]{10}T\d{6}Z$/;

interface ClusterKinds {
  Node: api.Node;
  PersistentVolume: api.PersistentVolume;
}

export async function clusterObject<K extends keyof ClusterKinds>(look: Look, kind: K, name: string | undefined) {
  const object = await look.get<ClusterKinds[K]>(`/api/v1/${kind.toLowerCase()}s/${name}`);
  must(object, `There is no ${kind} named ${name}.`);
  return object;
}

export async function nodeFile(look: Look, node: string, path: string): Promise<string> {
  const content = await connectNode(look.cluster, node).files.read(path);
  must(content, `There is no file ${path} on ${node}.`);
  return new TextDecoder().decode(content);
}

/** The text of a complete etcd snapshot on the control-plane node. */
export async function snapshotAt(look: Look, path: string): Promise<string> {
  const text = await nodeFile(look, 'controlplane', path);
  must(snapshotTrailer.test(text.slice(-maxTrailerLength)), `${path} is not a complete etcd snapshot.`);
  return text;
}

/** The directory on the control-plane node that etcd's manifest mounts as its data directory. */
export async function etcdDataDirectory(look: Look): Promise<string> {
  const { spec } = parseYamlValue(
    await nodeFile(look, 'controlplane', '/etc/kubernetes/manifests/etcd.yaml'),
  ) as api.Pod;
  const { command = [], args = [] } = spec.containers[0]!;
  const commandLine = [...command, ...args].join(' ');
  const lastFlag = [...commandLine.matchAll(dataDirFlag)].at(-1);
  const dataDir = lastFlag?.[1] ?? '';
  const { volume, inVolume } = locate(spec, spec.containers[0]!, dataDir);
  must(volume.hostPath, `etcd's --data-dir=${dataDir} is not on a hostPath volume.`);
  return cleanPath(`${volume.hostPath.path}/${inVolume}`);
}

/** A file in /etc/kubernetes as it was before each "Restore control plane", oldest first. '' if it was missing. */
export async function beforeRestores(look: Look, name: string): Promise<string[]> {
  const { files } = connectNode(look.cluster, 'controlplane');
  const backups = (await files.list('/etc/kubernetes/backup')).filter(({ path }) => timestampedDirectory.test(path));
  return Promise.all(backups.map(async ({ path }) => new TextDecoder().decode(await files.read(`${path}/${name}`))));
}

export const unitsOf = async (look: Look, node = ''): Promise<UnitStatus[]> =>
  (await connectNode(look.cluster, node).fetch('/units')).json();

export function componentsRun(look: Look): void {
  const stopped = components.filter((component) => running(look, component).length === 0);
  must(stopped.length === 0, `Not running: ${stopped.join(', ')}.`);
}

/** A node stays Ready for a while after its kubelet fails, so a set-up that breaks one also deletes its Lease. */
export async function nodeIsReady(look: Look, name: string | undefined): Promise<void> {
  must(isReady(await clusterObject(look, 'Node', name)), `The node ${name} is not Ready.`);
  const lease = await look.get(`/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/${name}`);
  must(lease, `The kubelet of ${name} sends no heartbeats.`);
  for (const unit of await unitsOf(look, name))
    must(unit.sub === 'running', `The unit ${unit.name} is not running on ${name}.`);
}

/** The members that etcd's leader lists. `process` is empty for a member that has never started. */
export async function etcdMembers(look: Look) {
  for (const name of running(look, 'etcd')) {
    const api = etcdApi(look.cluster, name);
    const status = await api.status({}).catch(() => undefined);
    if (!status?.leader || status.leader !== status.header?.memberId) continue;
    const { members = [] } = await api.members({});
    return members.map(({ name = '', peerURLs = [], isLearner = false }) => ({ process: name, peerURLs, isLearner }));
  }
  must(false, 'etcd has no leader.');
}

/** Asserts that the node has the role, runs all four components, and votes in etcd. */
export async function isControlPlaneNode(look: Look, name: string): Promise<void> {
  const { labels = {} } = (await clusterObject(look, 'Node', name)).metadata;
  const processes = processesOn(look.cluster.config, name);
  const member = (await etcdMembers(look)).find(({ process }) => processes.includes(process));
  must(member, `${name} has no started etcd member. Was it joined with --control-plane?`);
  must(!member.isLearner, `The etcd member of ${name} is still a learner.`);
  must('node-role.kubernetes.io/control-plane' in labels, `${name} is not labelled as a control-plane node.`);
  const stopped = components.filter((each) => !running(look, each).some((process) => processes.includes(process)));
  must(stopped.length === 0, `Not running on ${name}: ${stopped.join(', ')}.`);
}

/** Asserts that a Deployment requires the node label `example.com/NAMESPACE=value`, and is available on `node`. */
export async function scheduledOnlyOn(look: Look, name: string | undefined, replicas: number, node = '', value = '') {
  const { pod: spec } = await templateOf(look, name);
  must(!spec.nodeName, 'The pod template sets nodeName, which bypasses the scheduler.');
  const key = `example.com/${look.values.ns}`;
  must(
    requiresLabel(spec, key, value),
    `The pods of ${name} can be scheduled on a node without the label ${key}=${value}.`,
  );
  same(`The label ${key} of ${node}`, (await clusterObject(look, 'Node', node)).metadata.labels?.[key], value);
  for (const { metadata } of await look.list<api.Node>('/api/v1/nodes'))
    must(metadata.name === node || metadata.labels?.[key] === undefined, `${metadata.name} also has the label ${key}.`);
  for (const pod of await rolledOut(look, name, replicas))
    same(`The node of ${pod.metadata.name}`, pod.spec.nodeName, node);
}

/** The one PodDisruptionBudget that selects a Deployment's pods, once its status is current. */
export async function budgetOf(look: Look, deployment: string): Promise<api.PodDisruptionBudget> {
  const labels = (await read(look, 'Deployment', deployment)).spec.template.metadata?.labels;
  const budgets = (await all(look, 'PodDisruptionBudget')).filter(
    ({ spec }) => spec?.selector && matches(spec.selector, labels),
  );
  const [budget] = budgets;
  const names = budgets.map(({ metadata }) => metadata.name).join(' and ');
  must(budget, `No budget selects the pods of ${deployment}.`);
  must(budgets.length === 1, `The budgets ${names} select the same pods, so every eviction is refused.`);
  must(budget.status?.observedGeneration === budget.metadata.generation, `The budget ${names} has no status yet.`);
  return budget;
}

/** Asserts that a node has only static pods and those of DaemonSets. */
export async function isEmpty(look: Look, node: string | undefined): Promise<void> {
  const left = (await look.list<api.Pod>(`/api/v1/pods?fieldSelector=spec.nodeName=${node}`))
    .filter(({ metadata }) => !metadata.ownerReferences?.some(({ kind }) => kind === 'DaemonSet' || kind === 'Node'))
    .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  must(left.length === 0, `${node} still has ${left.join(', ')}.`);
}

/** Creates a review, which the API server answers and does not store. */
export async function review<T>(look: Look, apiVersion: string, kind: string, spec: object): Promise<T> {
  const response = await look.cluster.fetch(`/apis/${apiVersion}/${kind.toLowerCase()}s`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ apiVersion, kind, spec }),
  });
  if (!response.ok) throw new Error(`the API server returned ${response.status} for a ${kind}`);
  return response.json();
}
