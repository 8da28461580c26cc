// Assigns each LoadBalancer Service an IP address from the sandbox's range, as a cloud provider would. kube-proxy on
// any node forwards that address to an endpoint. Upstream: k8s.io/cloud-provider/controllers/service.
// Invariants: each address is unique, and stable while the Service remains a LoadBalancer; Services with a
// loadBalancerClass are ignored.

import type { Service } from '../../api/generated/types.ts';
import { keyOf, type ReconcileContext, type ReconcileResult, services, WorkQueue } from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';

const name = 'service-lb-controller';
/** The end of the node subnet 172.18.0.0/16; node addresses come from its start. */
const range = { prefix: '172.18.255.', first: 1, last: 254 };
const noAddressRetryMs = 60_000;

const wantsLoadBalancer = ({ metadata, spec }: Service): boolean =>
  spec?.type === 'LoadBalancer' && !metadata.deletionTimestamp;

/** Whether another controller manages the load balancer and its status. */
const isManagedElsewhere = ({ spec }: Service): boolean => spec?.type === 'LoadBalancer' && !!spec.loadBalancerClass;

const addressesOf = ({ status }: Service): string[] =>
  (status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) => (ip ? [ip] : []));

/** Whether an IP address needs to be assigned or removed. */
function needsSync(service: Service): boolean {
  if (isManagedElsewhere(service)) return false;
  const hasAddress = addressesOf(service).length > 0;
  return wantsLoadBalancer(service) !== hasAddress;
}

export const initServiceLbController: InitController = ({ env, client, informers, recorder, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const events = recorder('service-controller');
  const informer = informers.of(services);
  /** Assigned addresses, which the informer may not show yet. */
  const taken = new Map<string, string>();
  const enqueue = (service: Service) => {
    // The API server clears the status itself when the type changes.
    if (!wantsLoadBalancer(service)) taken.delete(keyOf(service));
    if (needsSync(service)) queue.addObject(service);
  };
  informer.addHandler({
    onAddOrUpdate: enqueue,
    onDelete: (service) => void taken.delete(keyOf(service)),
  });

  function choose(key: string, service: Service): string | undefined {
    const used = new Set([...taken].filter(([owner]) => owner !== key).map(([, ip]) => ip));
    for (const other of informer.lister.list())
      if (keyOf(other) !== key) for (const ip of addressesOf(other)) used.add(ip);
    const wanted = service.spec?.loadBalancerIP;
    for (let i = range.first; i <= range.last; i++) {
      const ip = `${range.prefix}${i}`;
      if (!used.has(ip) && (!wanted || wanted === ip)) return ip;
    }
    return undefined;
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const service = informer.lister.getByKey(key);
    if (!service || !needsSync(service)) return {};
    if (!wantsLoadBalancer(service)) {
      taken.delete(key);
      await client.updateStatus(services, { ...service, status: { ...service.status, loadBalancer: {} } }, context);
      return {};
    }
    const ip = choose(key, service);
    if (!ip) {
      const what = service.spec?.loadBalancerIP ?? `${range.prefix}0/24`;
      const message = `Error syncing load balancer: failed to ensure load balancer: no free address in ${what}`;
      events.event(service, 'Warning', 'SyncLoadBalancerFailed', message);
      return { requeueAfterMs: noAddressRetryMs };
    }
    taken.set(key, ip);
    events.event(service, 'Normal', 'EnsuringLoadBalancer', 'Ensuring load balancer');
    const loadBalancer = { ingress: [{ ip, ipMode: 'VIP' }] };
    await client.updateStatus(services, { ...service, status: { ...service.status, loadBalancer } }, context);
    events.event(service, 'Normal', 'EnsuredLoadBalancer', 'Ensured load balancer');
    return {};
  }

  return controller(name, { queue, reconcile });
};
