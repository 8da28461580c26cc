// Reads the settings of Flannel's running daemons. They read their ConfigMap only at startup, so it may differ.

import { type NetConf, parseNetConf, vxlanOverhead } from '../../src/addons/flannel/net-conf.ts';
import { messageOf } from '../../src/base/lib/errors.ts';
import { connectNode } from '../../src/cluster/node-client.ts';
import type { ConfigMap, Node, Pod } from '../../src/kubernetes/api/generated/types.ts';
import { isReady, type Look, type Verdict } from '../../src/lessons/check.ts';
import { logOf, podsOf } from './queries.ts';

const namespace = 'kube-flannel';
const vxlanLogLine = /VXLAN config: .*Port=(?<port>\d+) .*DirectRouting=(?<directRouting>\w+)/;

/** A daemon's settings. `mtu` is that of the underlay. */
export type Settings = Pick<NetConf, 'backend' | 'port' | 'directRouting' | 'mtu'>;

export const flannelPods = (look: Look): Promise<Pod[]> => podsOf(look, 'flannel', namespace);

/** Undefined until the daemon has programmed its node. */
async function settingsOf(look: Look, { metadata, spec }: Pod): Promise<Settings | undefined> {
  const log = await logOf(look, metadata.name ?? '', 'kube-flannel', namespace);
  if (!log.includes('Running backend')) return undefined;
  const { port, directRouting } = vxlanLogLine.exec(log)?.groups ?? {};
  if (!port) return { backend: 'host-gw', port: 0, directRouting: false, mtu: undefined };
  const file = await connectNode(look.cluster, spec.nodeName ?? '').files.read('/run/flannel/subnet.env');
  const subnetEnv = new TextDecoder().decode(file);
  const podMtu = /FLANNEL_MTU=(\d+)/.exec(subnetEnv)?.[1];
  return {
    backend: 'vxlan',
    port: Number(port),
    directRouting: directRouting === 'true',
    mtu: Number(podMtu) + vxlanOverhead,
  };
}

/** The settings of the daemons that are up, and the number of nodes without one. */
export async function flannelDaemons(look: Look): Promise<{ running: Settings[]; missing: number }> {
  const pods = (await flannelPods(look)).filter(isReady);
  const settings = await Promise.all(pods.map((pod) => settingsOf(look, pod)));
  const running = settings.filter((each) => each !== undefined);
  const nodes = await look.list<Node>('/api/v1/nodes');
  return { running, missing: nodes.length - running.length };
}

/** Passes if `judge` accepts the ConfigMap, and every node's daemon runs with settings that it accepts too. */
export async function flannelRunsWith(look: Look, judge: (settings: Settings) => Verdict): Promise<Verdict> {
  const configMap = await look.get<ConfigMap>(`/api/v1/namespaces/${namespace}/configmaps/kube-flannel-cfg`);
  if (!configMap) return 'Flannel is not installed. Run addons enable flannel.';
  let configured: Settings;
  try {
    configured = parseNetConf(configMap.data?.['net-conf.json'] ?? '');
  } catch (error) {
    return `Flannel's configuration is invalid: ${messageOf(error)}`;
  }
  const verdict = judge(configured);
  if (verdict !== true) return verdict;
  const { running, missing } = await flannelDaemons(look);
  if (running.some((each) => judge(each) !== true)) {
    return 'Some daemons still use the previous configuration. They read it only when they start.';
  }
  return missing === 0 || 'Flannel is not running on every node yet.';
}
