// A lease is a node's subnet and how to reach it. Each daemon publishes its own in the annotations of its Node.

import { attempt } from '../../base/lib/errors.ts';
import type { Node } from '../../kubernetes/api/generated/types.ts';
import { parseCidr, parseIpv4 } from '../../kubernetes/api/names.ts';

export interface Lease {
  subnet: string;
  publicIp: string;
  backend: string;
  /** With the vxlan backend: the node's tunnel endpoint. */
  vtep?: { VNI: number; VtepMAC: string };
}

const prefix = 'flannel.alpha.coreos.com/';
const macAddress = /^[\da-f]{2}(:[\da-f]{2}){5}$/;

export const annotationsOf = ({ backend, vtep, publicIp }: Lease): Record<string, string> => ({
  [`${prefix}backend-data`]: JSON.stringify(vtep ?? null),
  [`${prefix}backend-type`]: backend,
  [`${prefix}kube-subnet-manager`]: 'true',
  [`${prefix}public-ip`]: publicIp,
});

/** Undefined if no daemon has registered the node. Throws if its annotations are malformed. */
export function leaseOf({ metadata, spec }: Node): Lease | undefined {
  const read = (name: string) => metadata.annotations?.[prefix + name] ?? '';
  const malformed = (name: string) => new Error(`invalid annotation ${prefix}${name}: ${JSON.stringify(read(name))}`);
  const subnet = spec?.podCIDR ?? '';
  if (read('kube-subnet-manager') !== 'true' || parseCidr(subnet)?.family !== 4) return undefined;
  const lease = { subnet, publicIp: read('public-ip'), backend: read('backend-type') };
  if (parseIpv4(lease.publicIp) === undefined) throw malformed('public-ip');
  if (lease.backend !== 'vxlan') return lease;
  const { VNI, VtepMAC } = attempt(() => JSON.parse(read('backend-data'))) ?? {};
  if (typeof VtepMAC !== 'string' || !macAddress.test(VtepMAC)) throw malformed('backend-data');
  return { ...lease, vtep: { VNI: Number(VNI), VtepMAC } };
}
