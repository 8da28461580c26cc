// Parses the `resources` of a node in the cluster configuration.

import { quantityValue, tryParseQuantity } from '../../kubernetes/api/quantity.ts';

export interface NodeResources {
  /** A quantity: "512Mi". */
  memory?: string | number;
}

/** MiB that a node can be given. */
export const nodeMemory = { least: 72, most: 1024 };

/** Converts to NodeConfig fields. Appends problems to `errors`, prefixed with `path`. */
export function readResources(resources: unknown, path: string, errors: string[]): { memory?: number } {
  if (resources === undefined) return {};
  if (typeof resources !== 'object' || resources === null || Array.isArray(resources)) {
    errors.push(`${path}: Invalid value: ${JSON.stringify(resources)}: must be an object`);
    return {};
  }
  const { memory, ...others } = resources as NodeResources;
  for (const name of Object.keys(others))
    errors.push(`${path}: Unsupported value: ${JSON.stringify(name)}: supported values: "memory"`);
  if (memory === undefined) return {};
  const quantity = tryParseQuantity(typeof memory === 'object' ? '' : memory);
  const mebibytes = quantity ? Math.floor(quantityValue(quantity) / 2 ** 20) : 0;
  const { least, most } = nodeMemory;
  if (mebibytes >= least && mebibytes <= most) return { memory: mebibytes };
  errors.push(
    `${path}.memory: Invalid value: ${JSON.stringify(memory)}: must be a quantity between ${least}Mi and ${most}Mi`,
  );
  return {};
}
