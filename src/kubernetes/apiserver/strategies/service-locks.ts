// Allocation locks: each cluster IP and node port has an etcd key, created only if absent, so one API server wins.
//
// As upstream, a cluster IP's key is its IPAddress (pkg/registry/core/service/ipallocator/cidrallocator.go). A crash
// after allocation leaks the key. If no Service uses it after a grace period, it can be reclaimed by compare-and-swap.

import { rfc3339 } from '../../../base/env/clock.ts';
import { randomUuid } from '../../../base/env/random.ts';
import { since } from '../../../base/lib/async/date-steps.ts';
import type { IPAddress, Service } from '../../api/generated/types.ts';
import type { KubeObject } from '../object.ts';
import type { RequestContext } from '../request/context.ts';
import type { Entry } from '../storage/entry.ts';
import type { Store } from '../storage/store.ts';

/** Grace period for a key without a Service, whose creation may still be in progress. */
const gracePeriodMs = 60_000;

const managedBy = 'ipaddress.kubernetes.io/managed-by';
const allocator = 'ipallocator.k8s.io';
/** Labels of the IPAddresses that the allocator manages. */
export const addressLabels = { 'ipaddress.kubernetes.io/ip-family': 'IPv4', [managedBy]: allocator } as const;
const addressKey = (ip: string) => `/registry/ipaddresses/${ip}`;
/** `port`: "port/30080". */
const portKey = (port: string) => `/registry/ranges/servicenodeports/${port.replace('/', '-')}`;

function addressObject(ip: string, { metadata }: Service, { env }: RequestContext): KubeObject {
  const object: IPAddress = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'IPAddress',
    metadata: {
      name: ip,
      uid: randomUuid(env.random),
      creationTimestamp: rfc3339(env.clock.now()),
      labels: { ...addressLabels },
    },
    spec: { parentRef: { group: '', resource: 'services', namespace: metadata.namespace ?? '', name: metadata.name } },
  };
  return object as unknown as KubeObject;
}

function portObject(port: string, service: Service, { env }: RequestContext): KubeObject {
  return {
    apiVersion: 'v1',
    kind: 'RangeAllocation',
    metadata: { name: port.replace('/', '-'), creationTimestamp: rfc3339(env.clock.now()) },
    range: port,
    data: `${service.metadata.namespace ?? ''}/${service.metadata.name}`,
  };
}

/** Whether the allocator created this for a Service. Manual reservations are never reclaimed. */
function isOurs({ metadata, spec }: KubeObject): boolean {
  const parent = (spec as IPAddress['spec'])?.parentRef;
  return metadata.labels?.[managedBy] === allocator && parent?.resource === 'services';
}

export class ServiceLocks {
  readonly #store: Store;
  /** Checks with a consistent read whether any Service uses this IP address or port. */
  readonly #inUse: (what: string) => Promise<boolean>;

  constructor(store: Store, inUse: (what: string) => Promise<boolean>) {
    this.#store = store;
    this.#inUse = inUse;
  }

  /** Locks an IP address ("10.96.0.7") or port ("port/30080"). Returns undefined if it is already allocated. */
  async take(what: string, service: Service, context: RequestContext): Promise<Entry | undefined> {
    const isPort = what.includes('/');
    const key = isPort ? portKey(what) : addressKey(what);
    const object = isPort ? portObject(what, service, context) : addressObject(what, service, context);
    const created = await this.#store.create(key, object);
    if ('entry' in created) return created.entry;
    const existing = created.conflict;
    if (!existing) return undefined;
    const age = since(context.env.clock, Date.parse(existing.object.metadata.creationTimestamp ?? ''));
    const isReclaimable = age > gracePeriodMs && (isPort || isOurs(existing.object));
    if (!isReclaimable || (await this.#inUse(what))) return undefined;
    const taken = await this.#store.replace(existing, object);
    return 'entry' in taken ? taken.entry : undefined;
  }

  /** Rolls back an unused allocation. Best effort: a leaked key can be reclaimed later. */
  giveUp(entry: Entry): void {
    this.#store.delete(entry).catch(() => {});
  }

  /** Releases an IP address or port that a Service no longer uses. */
  free(what: string): void {
    const key = what.includes('/') ? portKey(what) : addressKey(what);
    this.#store
      .getFromStore(key)
      .then((entry) => entry && this.#store.delete(entry))
      .catch(() => {}); // a leaked key can be reclaimed later
  }
}
