// Parses net-conf.json. Field names ignore case, as in Go. Every error names its field.

import { withErrorContext } from '../../base/lib/errors.ts';
import { parseCidr } from '../../kubernetes/api/names.ts';
import { type Cidr, formatCidr, parseCidrBlock } from '../../kubernetes/api/util/ip.ts';

export interface NetConf {
  network: string;
  backend: 'vxlan' | 'host-gw';
  vni: number;
  /** 0: the kernel's default. */
  port: number;
  /** The underlay's MTU, before encapsulation. Default: that of the node's interface. */
  mtu: number | undefined;
  directRouting: boolean;
  /** The fields that are set but have no effect. */
  ignored: string[];
}

/** The outer IP, UDP and VXLAN headers, and the inner Ethernet header. */
export const vxlanOverhead = 50;

function invalid(field: string, value: unknown, expected: string): never {
  const problem = value === undefined ? 'is missing' : `invalid value ${JSON.stringify(value)}`;
  throw new Error(`${field}: ${problem}: must be ${expected}`);
}

/** `take` consumes a field, and `rest` names those that are left and switch something on. */
function fieldsOf(value: unknown, name: string, prefix = '') {
  if (typeof value !== 'object' || !value || Array.isArray(value)) invalid(name, value, 'a JSON object');
  const fields = new Map<string, { key: string; setting: unknown }>();
  for (const [key, setting] of Object.entries(value)) fields.set(key.toLowerCase(), { key, setting });
  return {
    take(field: string): unknown {
      const entry = fields.get(field.toLowerCase());
      fields.delete(field.toLowerCase());
      // As in Go, null leaves a field unset.
      return entry?.setting ?? undefined;
    },
    rest: () => [...fields.values()].filter(({ setting }) => setting).map(({ key }) => prefix + key),
  };
}

export function parseNetConf(text: string): NetConf {
  const top = fieldsOf(
    withErrorContext('net-conf.json is not valid JSON', () => JSON.parse(text)),
    'net-conf.json',
  );
  const network = top.take('Network');
  if (typeof network !== 'string' || parseCidr(network)?.family !== 4) {
    invalid('Network', network, 'an IPv4 CIDR, such as "10.244.0.0/16"');
  }
  const fields = fieldsOf(top.take('Backend') ?? {}, 'Backend', 'Backend.');
  const backend = fields.take('Type');
  if (backend !== 'vxlan' && backend !== 'host-gw') invalid('Backend.Type', backend, '"vxlan" or "host-gw"');
  const option = (field: string) => (backend === 'vxlan' ? fields.take(field) : undefined);
  function integer(field: string, min: number, max: number): number | undefined {
    const value = option(field);
    if (value === undefined) return undefined;
    if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max) return value;
    return invalid(`Backend.${field}`, value, `an integer from ${min} to ${max}`);
  }
  const directRouting = option('DirectRouting') ?? false;
  if (typeof directRouting !== 'boolean') invalid('Backend.DirectRouting', directRouting, 'true or false');
  return {
    network: formatCidr(parseCidrBlock(network) as Cidr),
    backend,
    // The device's name, flannel.VNI, is limited to 15 characters.
    vni: integer('VNI', 1, 9_999_999) ?? 1,
    port: integer('Port', 0, 65_535) ?? 0,
    mtu: integer('MTU', 576, 1500),
    directRouting,
    ignored: [...top.rest(), ...fields.rest()],
  };
}
