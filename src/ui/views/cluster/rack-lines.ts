// The racks and the router in the text view.

import { formatList } from '../../../explain/explanation.ts';
import { type RackDependencies, viewRacks, visibleRouterFaults } from '../../state/racks.ts';
import type { Line } from './text-view.ts';

export function rackLines(page: RackDependencies): Line[] {
  const racks = viewRacks(page);
  if (racks.length === 0) return [];
  const facts = (...all: (string | false)[]) => all.filter(Boolean).join('; ');
  return [
    ...racks.map(({ name, subnet, zone, nodes, isOff, isCut }) => ({
      name: `Rack ${name}`,
      state: facts(
        isOff && 'powered off',
        isCut && 'cut off',
        `subnet ${subnet}`,
        `zone ${zone}`,
        `its switch connects ${formatList(nodes.map((node) => `${node.name} (${node.ip})`)) || 'no nodes'}`,
      ),
    })),
    {
      name: 'Router',
      state: facts(
        ...visibleRouterFaults(page),
        `joins ${formatList(racks.map(({ name, gateway }) => `${name} at ${gateway}`))}`,
        'has no route to pod addresses',
      ),
    },
  ];
}
