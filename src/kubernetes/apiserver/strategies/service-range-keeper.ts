// Reconciles ServiceCIDRs and IPAddresses: recreates the default ServiceCIDR and deleted IPAddresses that are in use,
// and blocks the deletion of a ServiceCIDR that Services still need (pkg/controller/servicecidrs,
// pkg/controlplane/controller/defaultservicecidr, pkg/registry/core/service/ipallocator/controller).
//
// Invariant: only differences are written, so API servers that share an etcd converge.

import { rfc3339 } from '../../../base/env/clock.ts';
import type { Condition, IPAddress, Service, ServiceCIDR } from '../../api/generated/types.ts';
import { cidrContains, parseCidrBlock, parseIp } from '../../api/util/ip.ts';
import { ensure, ownRange, ownService, updateOwn } from '../bootstrap.ts';
import { keep } from '../registry/keeper.ts';
import type { Core } from '../server/core.ts';
import { addressLabels } from './service-locks.ts';

type Dependencies = Pick<Core, 'env' | 'catalog'>;

const group = 'networking.k8s.io';
const finalizer = 'networking.k8s.io/service-cidr-finalizer';
const prefixes = {
  ranges: '/registry/servicecidrs/',
  addresses: '/registry/ipaddresses/',
  services: '/registry/services/specs/',
};
/** How long to batch changes, in ms. */
const delay = 200;

/** Watches ServiceCIDRs and IPAddresses until stopped. */
export function keepServiceRanges(core: Pick<Core, 'env' | 'config' | 'store' | 'catalog'>): { stop(): void } {
  const { cache } = core.store;
  let lastAddressCount = 0;
  /** How often the number of IPAddresses fell. New ones need no reconcile. */
  let decreases = 0;
  const stamp = () => {
    const addressCount = cache.collection(prefixes.addresses).entries.size;
    if (addressCount < lastAddressCount) decreases++;
    lastAddressCount = addressCount;
    return `${cache.collection(prefixes.ranges).changes} ${decreases}`;
  };
  return keep(core, { stamp, settle: () => settle(core), delay });
}

async function settle(core: Pick<Core, 'env' | 'config' | 'store' | 'catalog'>): Promise<void> {
  const all = <T>(prefix: string): T[] =>
    core.store.cache
      .collection(prefix)
      .list(prefix)
      .map(({ object }) => object as unknown as T);
  await ownRange(core);
  await restoreAddresses(core, all<Service>(prefixes.services));
  const ranges = all<ServiceCIDR>(prefixes.ranges);
  for (const range of ranges)
    await (range.metadata?.deletionTimestamp
      ? endRange(core, range, ranges, all<IPAddress>(prefixes.addresses))
      : readyRange(core, range));
  // Recreates a deleted Service "kubernetes". This fails until a ServiceCIDR contains its address.
  await ownService(core).catch(() => {});
}

async function restoreAddresses(
  core: Pick<Core, 'env' | 'store' | 'catalog'>,
  services: readonly Service[],
): Promise<void> {
  const { entries } = core.store.cache.collection(prefixes.addresses);
  for (const { metadata, spec } of services)
    for (const ip of spec.clusterIPs ?? [])
      if (ip !== 'None' && !entries.has(prefixes.addresses + ip))
        await ensure(core, group, 'ipaddresses', {
          apiVersion: `${group}/v1`,
          kind: 'IPAddress',
          metadata: { name: ip, labels: { ...addressLabels } },
          spec: {
            parentRef: { group: '', resource: 'services', namespace: metadata?.namespace, name: metadata?.name },
          },
        });
}

const change = (core: Dependencies, range: ServiceCIDR, what: 'status' | 'finalizer', how: (it: ServiceCIDR) => void) =>
  updateOwn<ServiceCIDR>(core, group, 'servicecidrs', range.metadata?.name ?? '', what, how);

async function updateCondition(
  core: Dependencies,
  range: ServiceCIDR,
  ready: Omit<Condition, 'lastTransitionTime' | 'type'>,
): Promise<void> {
  const before = range.status?.conditions?.find(({ type }) => type === 'Ready');
  if (before?.status === ready.status && (before.reason ?? '') === ready.reason) return;
  const condition = { type: 'Ready', ...ready, lastTransitionTime: rfc3339(core.env.clock.now()) };
  await change(core, range, 'status', (it) => {
    it.status = { conditions: [condition] };
  });
}

async function readyRange(core: Dependencies, range: ServiceCIDR): Promise<void> {
  const { finalizers = [] } = range.metadata ?? {};
  if (!finalizers.includes(finalizer))
    await change(core, range, 'finalizer', ({ metadata }) => {
      if (metadata)
        metadata.finalizers = [...(metadata.finalizers ?? []).filter((each) => each !== finalizer), finalizer];
    });
  await updateCondition(core, range, { status: 'True', reason: '', message: 'Kubernetes Service CIDR is ready' });
}

/** Removes a terminating ServiceCIDR's finalizer, unless it has allocated IPs that no other range covers. */
async function endRange(
  core: Dependencies,
  range: ServiceCIDR,
  ranges: readonly ServiceCIDR[],
  addresses: readonly IPAddress[],
): Promise<void> {
  if (!range.metadata?.finalizers?.includes(finalizer)) return;
  const blocksOf = ({ spec }: ServiceCIDR) => (spec?.cidrs ?? []).flatMap((cidr) => parseCidrBlock(cidr) ?? []);
  const own = blocksOf(range);
  const others = ranges.filter((each) => each !== range && !each.metadata?.deletionTimestamp).flatMap(blocksOf);
  const isStillNeeded = addresses.some(({ metadata }) => {
    const ip = parseIp(metadata?.name ?? '');
    const managed = Object.entries(addressLabels).every(([label, value]) => metadata?.labels?.[label] === value);
    return (
      ip && managed && own.some((each) => cidrContains(each, ip)) && !others.some((each) => cidrContains(each, ip))
    );
  });
  if (isStillNeeded)
    await updateCondition(core, range, {
      status: 'False',
      reason: 'Terminating',
      message:
        'There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR',
    });
  else
    await change(core, range, 'finalizer', ({ metadata }) => {
      if (metadata) metadata.finalizers = (metadata.finalizers ?? []).filter((each) => each !== finalizer);
    });
}
