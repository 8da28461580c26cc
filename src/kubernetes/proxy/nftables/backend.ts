// kube-proxy's nftables mode: one table, updated in one transaction.

import type { NodeOs } from '../../cri/node-os.ts';
import type { Backend } from '../backend.ts';
import { renderRemoval, renderTable, type Table } from '../nft.ts';
import { renderChange } from '../nft-change.ts';
import { buildTable } from './rules.ts';

export function nftablesBackend(os: NodeOs): Backend {
  let applied: { table: Table; text: string } | undefined;
  return {
    remove: () => os.applyNftables(renderRemoval('kube-proxy')),
    next(routes, node) {
      const table = buildTable(routes, node);
      const text = renderTable(table);
      if (text === applied?.text) return undefined;
      const before = applied;
      return {
        bytes: text.length,
        isPartial: before !== undefined,
        async write() {
          applied = undefined;
          await os.applyNftables(before ? renderChange(before.table, table) : text);
          applied = { table, text };
        },
      };
    },
  };
}
