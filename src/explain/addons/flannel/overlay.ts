// Compares the backend that each flanneld runs with what the router between racks forwards.

import { configMapName, namespace } from '../../../addons/flannel/names.ts';
import { type NetConf, parseNetConf } from '../../../addons/flannel/net-conf.ts';
import { attempt } from '../../../base/lib/errors.ts';
import type { ConfigMap, Node, Pod } from '../../../kubernetes/api/generated/types.ts';
import { isEmulatedNode } from '../../../kubernetes/api/helpers/emulated-node.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { containsCidr } from '../../../kubernetes/api/util/ip.ts';
import type { RouterFaults } from '../../../nodes/network/underlay.ts';
import { type ClusterReader, find } from '../../cluster-reader.ts';
import type { PacketLoss } from '../../diagnose/network/packet-loss.ts';
import { vxlanPort } from '../../faults/fault-causes.ts';
import { logged, type Observation, record } from '../../observation.ts';
import { flannelCauses } from './flannel-causes.ts';

type Backend = Pick<NetConf, 'backend' | 'port' | 'mtu'>;

type RunningBackend = Backend & { evidence: Observation };

const ianaVxlanPort = 4789;
const ethernetMtu = 1500;
const vxlanConfig = /VXLAN config: .* Port=(?<port>\d+) .* MTU=(?<mtu>\d+)/;

export const daemonOn = async (reader: ClusterReader, node: string) =>
  (await reader.list<Pod>('Pod', namespace)).find(({ spec }) => spec.nodeName === node);

/** From the log, because flanneld reads its ConfigMap only when it starts. */
async function runningBackend(reader: ClusterReader, node: string): Promise<RunningBackend | undefined> {
  const pod = await daemonOn(reader, node);
  if (!pod) return undefined;
  const path = apiPath`/api/v1/namespaces/${namespace}/pods/${pod.metadata.name}`;
  const log = (await reader.readProxied(`${path}/log?container=kube-flannel&limitBytes=8192`, pod)) ?? '';
  const lines = log.split('\n').filter((line) => line.includes('Backend type:') || vxlanConfig.test(line));
  const evidence = logged(pod, 'kube-flannel', lines);
  if (log.includes('Backend type: host-gw')) return { backend: 'host-gw', port: 0, mtu: undefined, evidence };
  const { port, mtu } = vxlanConfig.exec(log)?.groups ?? {};
  return port ? { backend: 'vxlan', port: Number(port), mtu: Number(mtu), evidence } : undefined;
}

/** Undefined for a hollow node, which sends no packets. */
async function rackOf(reader: ClusterReader, name: string): Promise<string | undefined> {
  const node = await find<Node>(reader, { kind: 'Node', name });
  if (!isEmulatedNode(node)) return undefined;
  const ip = node?.status?.addresses?.find(({ type }) => type === 'InternalIP')?.address;
  return reader.underlay?.racks.find(({ subnet }) => containsCidr(subnet, `${ip}/32`))?.name;
}

function conflict(
  { backend, port, mtu = ethernetMtu }: Backend,
  { blockedUdpPorts = [], mtu: limit = ethernetMtu }: RouterFaults,
  isCorrected = false,
): PacketLoss | undefined {
  if (backend === 'host-gw') return { ...flannelCauses.flannelNeedsOneSubnet({ isCorrected }), affects: 'everything' };
  const used = port || vxlanPort;
  if (blockedUdpPorts.includes(used)) {
    let open = ianaVxlanPort;
    while (blockedUdpPorts.includes(open)) open++;
    return { ...flannelCauses.flannelPortBlocked({ used, open, isCorrected }), affects: 'everything' };
  }
  if (mtu <= limit) return undefined;
  // A connection that failed may have had no large packet.
  const cause = flannelCauses.flannelMtuTooLarge({ mtu, limit, isCorrected, relevance: 'onPath' });
  return { ...cause, affects: 'large packets' };
}

export async function overlayLoss(reader: ClusterReader, from: string, to: string): Promise<PacketLoss | undefined> {
  const faults = reader.underlay?.faults;
  if (!faults) return undefined;
  const [fromRack, toRack] = await Promise.all([rackOf(reader, from), rackOf(reader, to)]);
  if (!fromRack || !toRack || fromRack === toRack) return undefined;

  const backends = await Promise.all([from, to].map((node) => runningBackend(reader, node)));
  const backend = backends.find((each) => each && conflict(each, faults));
  const found = backend && conflict(backend, faults);
  if (!found) return undefined;

  const configMap = await find<ConfigMap>(reader, { kind: 'ConfigMap', namespace, name: configMapName });
  const configured = attempt(() => parseNetConf(configMap?.data?.['net-conf.json'] ?? ''));
  const isCorrected = configured && conflict(configured, faults)?.type !== found.type;
  const blocked = faults.blockedUdpPorts?.join(', ') || 'none';
  const router = `The router between ${fromRack} and ${toRack}: MTU ${faults.mtu ?? ethernetMtu}, blocked UDP ports: ${blocked}.`;
  return { ...conflict(backend, faults, isCorrected)!, evidence: [backend.evidence, record(undefined, router)] };
}

/** What keeps pods on any other node from reaching those on `nodes`. */
export async function lossTowards(reader: ClusterReader, nodes: readonly string[]): Promise<PacketLoss[]> {
  if (!reader.underlay) return [];
  for (const { metadata } of await reader.list('Node')) {
    for (const node of new Set(nodes)) {
      const loss = await overlayLoss(reader, metadata.name, node);
      if (loss) return [loss];
    }
  }
  return [];
}
