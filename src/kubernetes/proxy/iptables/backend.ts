// kube-proxy's iptables mode. The kernel's tables are shared, so it reads them and changes only its own chains.

import type { Iptables } from '../../cri/node-os.ts';
import type { Backend } from '../backend.ts';
import { buildTables, Chains, type Tables } from './rules.ts';

const tableNames = ['filter', 'nat'] as const;
const kubeProxyChain =
  /^KUBE-((SVC|SVL|EXT|FW|SEP)-\w{16}|(EXTERNAL-)?SERVICES|NODEPORTS|FORWARD|PROXY-FIREWALL|MARK-MASQ|POSTROUTING)$/;
const whenNew = (from: string[], to: string) => from.map((chain) => `${chain} -m conntrack --ctstate NEW -j ${to}`);

/** Jumps from the built-in chains, as iptables-save prints them. */
const jumps = {
  filter: [
    ...whenNew(['INPUT', 'FORWARD'], 'KUBE-EXTERNAL-SERVICES'),
    ...whenNew(['FORWARD', 'OUTPUT'], 'KUBE-SERVICES'),
    'FORWARD -j KUBE-FORWARD',
    ...whenNew(['INPUT', 'FORWARD', 'OUTPUT'], 'KUBE-PROXY-FIREWALL'),
  ],
  nat: ['PREROUTING -j KUBE-SERVICES', 'OUTPUT -j KUBE-SERVICES', 'POSTROUTING -j KUBE-POSTROUTING'],
};

/** The iptables-restore input that turns `saved` into `wanted`. An empty table removes all of kube-proxy's chains. */
function renderChange(saved: string, wanted: Tables): string {
  const lines: string[] = [];
  for (const name of tableNames) {
    const current = saved.split(/^\*/m).find((table) => table.startsWith(`${name}\n`)) ?? '';
    const chains = wanted[name];
    const existingChains = current.match(/(?<=^:)\S+/gm) ?? [];
    const stale = existingChains.filter((chain) => kubeProxyChain.test(chain) && !chains.has(chain));
    const needsJumps = chains.size > 0;

    lines.push(`*${name}`);
    // Declaring a chain empties it. One that nothing jumps to any more can then be deleted.
    for (const chain of [...chains.keys(), ...stale]) lines.push(`:${chain} - [0:0]`);
    for (const jump of jumps[name]) {
      const exists = current.includes(`-A ${jump}\n`);
      if (needsJumps && !exists) lines.push(`-I ${jump}`);
      if (!needsJumps && exists) lines.push(`-D ${jump}`);
    }
    for (const [chain, rules] of chains) {
      for (const rule of rules) lines.push(`-A ${chain} ${rule}`);
    }
    for (const chain of stale) lines.push(`-X ${chain}`);
    lines.push('COMMIT');
  }
  return `${lines.join('\n')}\n`;
}

export function iptablesBackend(iptables: Iptables): Backend {
  let applied: string | undefined;
  const change = async (tables: Tables) => iptables.restore(renderChange(await iptables.save(), tables));
  return {
    remove: () => change({ filter: new Chains(), nat: new Chains() }),
    next(routes, node) {
      const tables = buildTables(routes, node);
      const text = renderChange('', tables);
      if (text === applied) return undefined;
      return {
        bytes: text.length,
        async write() {
          applied = undefined;
          await change(tables);
          applied = text;
        },
      };
    },
  };
}
