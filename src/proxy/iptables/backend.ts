// kube-proxy's iptables mode. The kernel's tables are shared, so it reads them and changes only its own chains.

import type { Iptables } from '../../cri/node-os.ts';
import type { Backend } from '../backend.ts';
import { buildTables, Chains, type Tables } from './rules.ts';

const tableNames = ['filter', 'nat'] as const;
const isOurs =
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
  const lines = tableNames.flatMap((name) => {
    const current = saved.split(/^\*/m).find((table) => table.startsWith(`${name}\n`)) ?? '';
    const chains = wanted[name];
    const stale = (current.match(/(?<=^:)\S+/gm) ?? []).filter((chain) => isOurs.test(chain) && !chains.has(chain));
    const used = chains.size > 0;
    return [
      `*${name}`,
      // declaring a chain empties it; one that nothing jumps to any more can then be deleted
      ...[...chains.keys(), ...stale].map((chain) => `:${chain} - [0:0]`),
      ...jumps[name]
        .filter((jump) => current.includes(`-A ${jump}\n`) !== used)
        .map((jump) => `${used ? '-I' : '-D'} ${jump}`),
      ...[...chains].flatMap(([chain, rules]) => rules.map((rule) => `-A ${chain} ${rule}`)),
      ...stale.map((chain) => `-X ${chain}`),
      'COMMIT',
    ];
  });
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
