// Checks the names that are passed to `Cluster.faults`. Each function returns its argument, or throws with the choices.

import { fileServer } from '../nodes/machine/file-server/address.ts';
import type { Cluster } from './cluster.ts';

export function faultTargets(cluster: Pick<Cluster, 'config' | 'processes'>) {
  const racks = () => cluster.config.racks?.map(({ name }) => name) ?? [];
  function known(name: string, others: string[] = []): string {
    const choices = [...cluster.processes().map((process) => process.name), ...others];
    if (choices.includes(name)) return name;
    throw new Error(`unknown process "${name}": choose from ${choices.join(', ')}`);
  }
  return {
    process: (name: string) => known(name),
    processOrRack: (name: string) => known(name, racks()),
    linkEnd: (name: string) => (name === fileServer ? name : known(name, [...racks(), '*'])),
  };
}
