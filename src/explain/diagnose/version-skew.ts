// Compares the versions of a node's kubelet and packages with those of the control plane.

import { isDockerNode } from '../../kubernetes/api/docker-nodes.ts';
import type { Node, Pod } from '../../kubernetes/api/generated/types.ts';
import { compareReleases } from '../../kubernetes/api/util/compare-releases.ts';
import type { NodeServicesReport } from '../../kubernetes/kubelet/service/report.ts';
import { keyOf } from '../cluster-reader.ts';
import { field } from '../observation.ts';
import type { Rule } from '../rules/rule.ts';
import { minorOf, minorVersion, nodeCauses } from './node-causes.ts';
import { seenOn, unappliedTo } from './node-services.ts';

export interface NodeSoftware {
  node: Node;
  /** Those of the whole cluster. */
  pods: readonly Pod[];
  report: NodeServicesReport | undefined;
}

const imageOf = ({ spec }: Pod) => spec.containers[0]?.image ?? '';
const versionOf = (server: Pod) => minorVersion.exec(imageOf(server))?.[0] ?? '';
const imageField = (server: Pod) => field(server, 'spec.containers[kube-apiserver].image', imageOf(server));

const kubeletOf = (node: Node) => node.status?.nodeInfo?.kubeletVersion;
export const kubeletVersionField = (node: Node) => field(node, 'status.nodeInfo.kubeletVersion', kubeletOf(node));

const installedPackage = (node: Node, name: string, version: string) =>
  seenOn(node, `The installed ${name} package is ${version}.`, `dpkg -l ${name}`);

/** The pods of the API servers, oldest version first. */
const apiServersAmong = (pods: readonly Pod[]) =>
  pods
    .filter(
      ({ metadata }) => metadata.namespace === 'kube-system' && metadata.labels?.['component'] === 'kube-apiserver',
    )
    .filter(versionOf)
    .sort((a, b) => compareReleases(versionOf(a), versionOf(b)));

export const kubeletSkew: Rule<NodeSoftware> = (_, { node, pods, report }) => {
  const kubelet = kubeletOf(node);
  const [oldest] = apiServersAmong(pods);
  if (!kubelet || !oldest) return undefined;
  const server = versionOf(oldest);
  const fields = { object: keyOf(node), kubelet, server, evidence: [kubeletVersionField(node), imageField(oldest)] };
  if (minorOf(kubelet) > minorOf(server)) return nodeCauses.kubeletAhead(fields);
  const awaitsRestart = (report?.packages?.kubelet ?? kubelet) !== kubelet;
  // A Docker node has no packages to upgrade.
  if (awaitsRestart || compareReleases(kubelet, server) >= 0 || isDockerNode(node)) return undefined;
  // An older kubelet works, so a change that is not in effect ranks higher.
  return nodeCauses.kubeletBehind({ ...fields, relevance: 'incidental' });
};

export const pendingUpgrade: Rule<NodeSoftware> = (_, { node, pods, report }) => {
  const installed = report?.packages?.kubeadm;
  const servers = apiServersAmong(pods);
  const own = servers.find(({ spec }) => spec.nodeName === node.metadata.name);
  if (!own || !installed || compareReleases(installed, versionOf(own)) <= 0) return undefined;
  return nodeCauses.upgradeNotApplied({
    object: keyOf(node),
    installed,
    server: versionOf(own),
    isFirst: !servers.some((server) => versionOf(server) === installed),
    evidence: [installedPackage(node, 'kubeadm', installed), imageField(own)],
  });
};

/** What is installed or edited on a node, but not in effect in its running services. */
export const pendingRestart: Rule<NodeSoftware> = (_, { node, pods, report }) => {
  const running = report?.services.filter(({ sub }) => sub === 'running') ?? [];
  const edits = running.flatMap((service) => unappliedTo(node, service));
  const kubelet = kubeletOf(node);
  const installed = report?.packages?.kubelet;
  if (!installed || !kubelet || installed === kubelet) return edits;

  const evidence = [installedPackage(node, 'kubelet', installed), kubeletVersionField(node)];
  const versions = { object: keyOf(node), installed, kubelet, evidence };
  const [oldest] = apiServersAmong(pods);
  if (oldest && minorOf(installed) > minorOf(versionOf(oldest))) {
    const server = { server: versionOf(oldest), evidence: [...evidence, imageField(oldest)] };
    // The kubelet must not be restarted yet.
    const postponed = edits.map((each) => ({ ...each, isAdviceWithheld: each.instance === 'kubelet' }));
    return [nodeCauses.kubeletPackageAhead({ ...versions, ...server }), ...postponed];
  }
  if (!running.some(({ name }) => name === 'kubelet')) return edits;
  const outdated = nodeCauses.kubeletNotRestarted(versions);
  // A restart is no fix while the configuration is invalid.
  return edits.some(nodeCauses.unitWouldFail.is) ? [...edits, outdated] : [outdated, ...edits];
};
