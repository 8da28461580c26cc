// Services, node routes and DNS names for a hollow node's pod network. It reuses the logic of kube-proxy and CoreDNS,
// but needs neither to run.

import { KubernetesRecords } from '../../addons/coredns/kubernetes.ts';
import type { Env } from '../../base/env/env.ts';
import { cidrContains, parseCidrBlock, parseIp } from '../../kubernetes/api/util/ip.ts';
import { endpointSlices, InformerFactory, nodes, RestClient, services } from '../../kubernetes/client/index.ts';
import { type Route, routesOf } from '../../kubernetes/proxy/routes.ts';
import { RoundRobin } from '../../kubernetes/proxy/userspace/round-robin.ts';
import type { ClusterRoutes } from '../../nodes/hollow/hosting.ts';
import type { WorkerNode } from '../config/config.ts';
import { apiServerUrl, type ClusterPlan, tokenOf } from '../config/plan.ts';

const maxCnames = 8;

/** Resolves when the caches have synced. */
export async function watchRoutes(
  env: Env,
  plan: ClusterPlan,
  node: WorkerNode,
  signal: AbortSignal,
): Promise<ClusterRoutes> {
  const client = new RestClient({
    fetch: (input, init) => env.network.fetch(input, init),
    server: apiServerUrl,
    token: tokenOf(plan, 'system:kube-proxy'),
    userAgent: 'kube-proxy/v1.36.0',
    clock: env.clock,
  });
  const informers = new InformerFactory(env, client);
  const serviceInformer = informers.of(services);
  const sliceInformer = informers.of(endpointSlices);
  const nodeLister = informers.of(nodes).lister;

  let routes: Route[] | undefined;
  let balancers = new Map<string, RoundRobin>();
  const invalidate = () => {
    routes = undefined;
  };
  for (const informer of [serviceInformer, sliceInformer])
    informer.addHandler({ onAdd: invalidate, onUpdate: invalidate, onDelete: invalidate });

  function currentRoutes(): Route[] {
    if (routes) return routes;
    routes = routesOf(serviceInformer.lister.list(), sliceInformer.lister.list(), {
      nodeName: node.name,
      nodeIp: node.ip,
      clusterCidr: plan.config.networking.podSubnet,
      zone: nodeLister.get(undefined, node.name)?.metadata.labels?.['topology.kubernetes.io/zone'] ?? '',
    }).filter(({ protocol }) => protocol === 'tcp');
    balancers = new Map(routes.map(({ title }) => [title, balancers.get(title) ?? new RoundRobin(env.clock)]));
    return routes;
  }

  const records = new KubernetesRecords(
    { services: serviceInformer.lister, slices: sliceInformer.lister },
    { zone: 'cluster.local', pods: true, ttl: 0 },
  );
  function lookup(name: string, cnames = 0): string[] {
    const addresses: string[] = [];
    for (const record of records.answer({ name, type: 'A' })?.answers ?? []) {
      if (record.type === 'A') addresses.push(record.data);
      if (record.type === 'CNAME' && cnames < maxCnames) {
        const target = record.data.replace(/\.$/, '');
        addresses.push(...lookup(target, cnames + 1));
      }
    }
    return addresses;
  }

  informers.start(signal);
  await informers.waitForCacheSync(signal);
  return {
    lookup,
    endpointFor({ source, destination: { ip, port } }) {
      const route = currentRoutes().find(({ clusterIp, outerIps, portNumber, nodePort }) => {
        const isServicePort = portNumber === port && (clusterIp === ip || outerIps.includes(ip));
        const isNodePort = nodePort === port && ip === node.ip;
        return isServicePort || isNodePort;
      });
      const balancer = route && balancers.get(route.title);
      if (!balancer) return undefined;
      balancer.endpoints = ip === route.clusterIp ? route.internal : route.cluster;
      balancer.affinitySeconds = route.affinitySeconds;
      const [endpoint] = balancer.order(source.ip);
      if (!endpoint) return null;
      balancer.remember(source.ip, endpoint);
      return { ip: endpoint.ip, port: endpoint.port };
    },
    nodeOf(text) {
      const ip = parseIp(text);
      const owner = nodeLister.list().find(({ spec, status }) => {
        const cidr = parseCidrBlock(spec?.podCIDR ?? '');
        return (ip && cidr && cidrContains(cidr, ip)) || status?.addresses?.some(({ address }) => address === text);
      });
      const runtime = owner?.status?.nodeInfo?.containerRuntimeVersion ?? '';
      return owner && { name: owner.metadata.name, hollow: runtime.startsWith('hollow:') };
    },
  };
}
