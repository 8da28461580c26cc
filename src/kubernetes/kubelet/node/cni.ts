// The CNI configuration of a node without the default network, read as containerd and the flannel plugin read it.
// Upstream does this in the runtime; here it serves every runtime.

import { messageOf } from '../../../base/lib/errors.ts';
import type { NodeOs } from '../../cri/node-os.ts';
import { RuntimeError } from '../../cri/runtime.ts';

const maxSubnetFileBytes = 4096;
const mtuSetting = /^FLANNEL_MTU=(?<mtu>.*)$/m;

export const cniDirectory = '/etc/cni/net.d';

interface CniPlugin {
  type: string;
  subnetFile?: unknown;
  delegate?: { mtu?: unknown };
}

/** `problem` is the reason why the network is not ready. */
export type CniConfig = { ok: true; plugins: CniPlugin[] } | { ok: false; problem: string };

const decoder = new TextDecoder();
const minMtu = 68;
const maxMtu = 65_535;

/** Reads the plugins of the first configuration file by name. */
export function loadCniConfig(files: ReadonlyMap<string, Uint8Array>): CniConfig {
  const [name] = [...files.keys()].filter((each) => /\.(conf|conflist|json)$/.test(each)).sort();
  if (!name) return { ok: false, problem: 'cni plugin not initialized' };
  try {
    const config = JSON.parse(decoder.decode(files.get(name)));
    const plugins = name.endsWith('.conflist') ? config?.plugins : [config];
    if (!Array.isArray(plugins) || plugins.length === 0) throw new Error('no plugins in list');
    if (plugins.some((plugin) => typeof plugin?.type !== 'string')) throw new Error("missing 'type'");
    return { ok: true, plugins };
  } catch (error) {
    const problem = `invalid cni config: failed to load CNI config file ${cniDirectory}/${name}: ${messageOf(error)}`;
    return { ok: false, problem };
  }
}

/** The MTU of a new pod's interface. Rejects as the plugins do when they cannot connect a pod. */
export async function podMtu(os: NodeOs, plugins: readonly CniPlugin[]): Promise<number> {
  const [{ type, subnetFile = '/run/flannel/subnet.env', delegate }] = plugins as [CniPlugin];
  const failure = (plugin: string, message: string) =>
    new RuntimeError(
      'Internal',
      `failed to setup network for sandbox: plugin type="${plugin}" failed (add): ${message}`,
    );
  const unknown = plugins.find((plugin) => plugin.type !== 'flannel' && plugin.type !== 'portmap')?.type;
  if (unknown !== undefined) throw failure(unknown, `failed to find plugin "${unknown}" in path [/opt/cni/bin]`);
  if (type !== 'flannel') throw failure(type, 'must be called as chained plugin');
  const content = await os.readFile(String(subnetFile), maxSubnetFileBytes);
  if (!content)
    throw failure(type, `failed to load flannel 'subnet.env' file: open ${subnetFile}: no such file or directory`);
  const value = delegate?.mtu ?? mtuSetting.exec(decoder.decode(content))?.groups?.['mtu'];
  const mtu = Number(value);
  const isValid = Number.isInteger(mtu) && mtu >= minMtu && mtu <= maxMtu;
  if (!isValid) throw failure(type, `invalid MTU ${JSON.stringify(value)}`);
  return mtu;
}
