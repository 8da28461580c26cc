// Allocates cluster IPs from --service-cluster-ip-range and ServiceCIDRs (pkg/registry/core/service/ipallocator).

import { type Random, randomInt } from '../../../base/env/random.ts';
import { invalid, path } from '../../api/field-error.ts';
import type { Service, ServiceCIDR } from '../../api/generated/types.ts';
import { parseCidr } from '../../api/names.ts';
import { newInternalError, newInvalid } from '../../api/status.ts';
import { addressAt, contains, type IpRange, ipRange } from '../registry/ip-range.ts';
import type { Store } from '../storage/store.ts';

/** Reserves an IP address or port. Resolves to false if it is already allocated. */
export type Take = (what: string) => Promise<boolean>;

/** A longer prefix leaves no allocatable address. */
const maxPrefixLength = 30;
/** The band for static assignment is a sixteenth of the range, within these limits. */
const staticBand = { divisor: 16, min: 16, max: 256 };

/** The default range, followed by those of ready ServiceCIDRs that are not terminating. */
export async function serviceRanges(store: Store, own: IpRange): Promise<IpRange[]> {
  const prefix = '/registry/servicecidrs/';
  const out = [own];
  for (const { object } of (await store.recent(prefix))?.list(prefix) ?? []) {
    const { metadata, spec, status } = object as unknown as ServiceCIDR;
    const ready = status?.conditions?.find(({ type }) => type === 'Ready')?.status;
    if (metadata?.deletionTimestamp || (ready !== undefined && ready !== 'True')) continue;
    for (const cidr of spec?.cidrs ?? []) {
      const block = parseCidr(cidr);
      if (block?.family !== 4 || block.bits > maxPrefixLength) continue;
      const range = ipRange(cidr);
      if (range.first !== own.first || range.size !== own.size) out.push(range);
    }
  }
  return out;
}

/** Allocates the requested IP address or a free one. Throws Invalid, or InternalError if all ranges are full. */
export async function chooseAddress(
  service: Service,
  ranges: readonly IpRange[],
  used: ReadonlySet<string>,
  random: Random,
  take: Take,
): Promise<string> {
  const wanted = service.spec.clusterIPs?.[0];
  if (wanted) {
    const refuse = (why: string) =>
      newInvalid({ group: '', kind: 'Service' }, service.metadata.name, [
        invalid(path('spec', 'clusterIPs'), service.spec.clusterIPs, `failed to allocate IP ${wanted}: ${why}`),
      ]);
    if (!ranges.some((range) => contains(range, wanted)))
      throw refuse('the provided network does not match the current range');
    if (used.has(wanted) || !(await take(wanted))) throw refuse('provided IP is already allocated');
    return wanted;
  }
  for (const range of ranges) {
    const address = await nextFree(range, used, random, take);
    if (address) return address;
  }
  throw newInternalError('failed to allocate a serviceIP: range is full');
}

async function nextFree(
  range: IpRange,
  used: ReadonlySet<string>,
  random: Random,
  take: Take,
): Promise<string | undefined> {
  // The lower band is meant for static assignment (KEP-3070), so it is used last.
  const band = Math.min(staticBand.max, Math.max(staticBand.min, Math.floor(range.size / staticBand.divisor)));
  const lowerSize = range.size > 2 * band ? band : 0;
  const upperSize = range.size - lowerSize;
  const start = randomInt(random, upperSize);
  // Goes once around the upper band from a random start, and then through the lower band.
  for (let i = 0; i < range.size; i++) {
    const index = i < upperSize ? lowerSize + ((start + i) % upperSize) : i - upperSize;
    const address = addressAt(range, index);
    if (!used.has(address) && (await take(address))) return address;
  }
  return undefined;
}
