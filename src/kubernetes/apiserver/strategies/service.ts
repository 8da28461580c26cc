// The Service strategy allocates cluster IPs and node ports (pkg/registry/core/service/storage).
//
// Invariant: no two Services share a cluster IP or node port, even if different API servers create them concurrently. A
// value that appears free in a consistent read of the watch cache is locked in etcd before use (service-locks.ts).

import { randomForTopic } from '../../../base/env/random.ts';
import type { Service } from '../../api/generated/types.ts';
import { newInternalError } from '../../api/status.ts';
import { needsHealthCheck } from '../../api/validation/cluster/service-traffic.ts';
import type { ApiServerConfig } from '../config.ts';
import { defaults } from '../config.ts';
import type { KubeObject } from '../object.ts';
import { ipRange } from '../registry/ip-range.ts';
import type { Strategy } from '../registry/strategy.ts';
import type { RequestContext } from '../request/context.ts';
import type { Entry } from '../storage/entry.ts';
import type { Store } from '../storage/store.ts';
import { serviceWarnings } from './network-warnings.ts';
import { chooseAddress, serviceRanges } from './service-addresses.ts';
import { initFamilies } from './service-families.ts';
import {
  dropTypeDependentFields,
  isHeadless,
  keepAllocated,
  needsClusterIp,
  needsNodePorts,
  normalizeClusterIps,
} from './service-fields.ts';
import { ServiceLocks } from './service-locks.ts';
import { choosePorts, portName } from './service-ports.ts';

const prefix = '/registry/services/specs/';
const asService = (object: KubeObject) => object as unknown as Service;

/** The allocation keys of a Service's cluster IPs and node ports. */
function heldBy({ spec }: Service): Set<string> {
  const addresses = spec.clusterIPs ?? (spec.clusterIP ? [spec.clusterIP] : []);
  const ports = [...(spec.ports ?? []).map(({ nodePort }) => nodePort), spec.healthCheckNodePort];
  return new Set([
    ...addresses.filter((ip) => ip !== 'None' && ip !== ''),
    ...ports.flatMap((number) => (number ? portName(number) : [])),
  ]);
}

export function serviceStrategy(store: Store, config: ApiServerConfig): Strategy {
  const ownRange = ipRange(config.serviceCidr ?? defaults.serviceCidr);
  const portRange = config.nodePortRange ?? defaults.nodePortRange;
  const locks = new ServiceLocks(store, async (what) => (await taken()).has(what));

  async function taken(context?: RequestContext): Promise<Set<string>> {
    const out = new Set<string>();
    const collection = context?.background ? store.cache.collection(prefix) : await store.fresh(prefix);
    if (!collection) throw newInternalError('failed to allocate a serviceIP: the range is not known now');
    for (const entry of collection.list(prefix)) for (const what of heldBy(asService(entry.object))) out.add(what);
    return out;
  }

  async function allocate(object: KubeObject, old: Service | undefined, context: RequestContext): Promise<() => void> {
    const service = asService(object);
    const { spec } = service;
    const acquiredLocks: Entry[] = [];
    const rollback = () => {
      for (const entry of acquiredLocks.splice(0)) locks.giveUp(entry);
    };
    initFamilies(service, old);
    const wantsIp = needsClusterIp(service) && !isHeadless(service) && !(old && needsClusterIp(old));
    const wantsPorts = needsNodePorts(service) || needsHealthCheck(service);
    if (!wantsIp && !wantsPorts) return rollback;
    const dryRun = context.url.searchParams.getAll('dryRun').includes('All');
    const used = await taken(context);
    const take = async (what: string): Promise<boolean> => {
      if (dryRun) return true;
      const entry = await locks.take(what, service, context);
      if (entry) acquiredLocks.push(entry);
      return entry !== undefined;
    };
    const random = randomForTopic(context.env.random, `service ${service.metadata.namespace} ${service.metadata.name}`);
    try {
      if (wantsIp) {
        const ip = await chooseAddress(service, await serviceRanges(store, ownRange), used, random, take);
        spec.clusterIP = ip;
        spec.clusterIPs = [ip];
      }
      if (wantsPorts) await choosePorts({ service, old, used, range: portRange, random, take });
    } catch (error) {
      rollback();
      throw error;
    }
    return rollback;
  }

  return {
    returnDeletedObject: true,
    allowCreateOnUpdate: true,
    hasStatus: true,
    prepareForCreate(object) {
      const service = asService(object);
      service.status = { loadBalancer: {} };
      normalizeClusterIps(service, undefined);
    },
    prepareForUpdate(object, old) {
      const service = asService(object);
      const before = asService(old);
      keepAllocated(service, before);
      normalizeClusterIps(service, before);
      dropTypeDependentFields(service, before);
    },
    beforeWrite(object) {
      const { spec } = asService(object);
      if (spec.type === 'ExternalName') delete spec.internalTrafficPolicy;
    },
    warnings: (object) => serviceWarnings(asService(object)),
    beginCreate: (object, context) => allocate(object, undefined, context),
    beginUpdate: (object, old, context) => allocate(object, asService(old), context),
    afterUpdate(object, old) {
      const stillAllocated = heldBy(asService(object));
      for (const what of heldBy(asService(old))) if (!stillAllocated.has(what)) locks.free(what);
    },
    afterDelete(object) {
      for (const what of heldBy(asService(object))) locks.free(what);
    },
  };
}
