// Seeded random scripts from each of Drydock's generators of nftables rules.

import * as fc from 'fast-check';
import type {
  EndpointSlice,
  NetworkPolicy,
  Pod,
  Service,
  ServiceSpec,
} from '../../../../kubernetes/api/generated/types.ts';
import { nftablesScript } from '../../../../kubernetes/cri/redirect-rules.ts';
import { buildPolicyRules } from '../../../../kubernetes/proxy/network-policy/rules.ts';
import { renderTable } from '../../../../kubernetes/proxy/nft.ts';
import { renderChange } from '../../../../kubernetes/proxy/nft-change.ts';
import { buildTable } from '../../../../kubernetes/proxy/nftables/rules.ts';
import { routesOf } from '../../../../kubernetes/proxy/routes.ts';
import { hostPortRules } from '../../../v86/network/host-ports.ts';
import { forwardingRules } from '../port-forwarders.ts';

const node = { nodeName: 'node-0', nodeIp: '172.18.0.2', clusterCidr: '10.244.0.0/16', serviceCidr: '10.96.0.0/12' };

export function tableOf(services: (ServiceSpec & { endpoints: number; protocol?: string })[]) {
  const routes = services.flatMap(({ endpoints, protocol = 'TCP', ...spec }, i) => {
    const name = `web-${i}`.padEnd(i % 2 ? 63 : 0, 'x');
    const metadata = { namespace: name, name, labels: { 'kubernetes.io/service-name': name } };
    const ports = [{ name: 'main', protocol, port: 80, nodePort: 30000 + i }];
    const status = { loadBalancer: { ingress: [{ ip: `172.19.0.${i}` }] } };
    const service = { metadata, spec: { type: 'LoadBalancer', clusterIP: `10.96.0.${i}`, ports, ...spec }, status };
    const slice = {
      metadata,
      addressType: 'IPv4',
      ports: [{ name: 'main', protocol, port: 65535 - i }],
      endpoints: Array.from({ length: endpoints }, (_, j) => ({
        addresses: [`10.244.${j >> 8}.${j & 255}`],
        nodeName: `node-${(i + j) % 2}`,
      })),
    };
    return routesOf([service as unknown as Service], [slice as unknown as EndpointSlice], node);
  });
  return buildTable(routes, node);
}

const few = <T>(item: fc.Arbitrary<T>) => fc.array(item, { maxLength: 4 });
const optional = <T>(item: fc.Arbitrary<T>) => fc.option(item, { nil: undefined, freq: 2 });
const protocol = fc.constantFrom('TCP', 'UDP', 'SCTP');
// Values come from small pools, so that they repeat, touch and overlap.
const port = fc.constantFrom(1, 80, 81, 82, 256, 8080, 65534, 65535);
const podIp = fc.constantFrom('10.244.0.2', '10.244.0.3', '10.244.0.255', '10.244.1.0', '10.244.1.7');
const cidr = fc.constantFrom(
  ...['0.0.0.0/0', '0.0.0.0/5', '10.0.0.0/8', '10.1.0.0/16', '10.1.2.3/16', '11.0.0.0/9'],
  ...['192.0.2.7/32', '192.0.2.8/32', '224.0.0.0/3', '255.255.255.255/32'],
);

const trafficPolicy = fc.constantFrom('Cluster', 'Local');
const service = fc.record({
  endpoints: fc.nat(3),
  protocol,
  internalTrafficPolicy: trafficPolicy,
  externalTrafficPolicy: trafficPolicy,
  externalIPs: fc.subarray(['192.0.2.1']),
  sessionAffinity: fc.constantFrom('None', 'ClientIP'),
  sessionAffinityConfig: fc.constantFrom(1, 86400).map((timeoutSeconds) => ({ clientIP: { timeoutSeconds } })),
  loadBalancerSourceRanges: fc.subarray([
    '0.0.0.0/5',
    '10.0.0.0/8',
    '10.1.0.0/16',
    '11.0.0.0/9',
    '192.0.2.7/32',
    '224.0.0.0/3',
  ]),
});

const labels = fc.record({ app: fc.constantFrom('web', 'db') });
const selector = fc.oneof(fc.constant({}), fc.record({ matchLabels: labels }));
const pod = fc.record({
  metadata: fc.record({ namespace: fc.constant('shop'), labels }),
  spec: fc.record({
    nodeName: fc.constantFrom('node-0', 'node-1'),
    containers: fc.tuple(fc.record({ ports: few(fc.record({ name: fc.constant('http'), containerPort: port })) })),
  }),
  status: fc.record({ podIP: fc.oneof({ arbitrary: podIp, weight: 9 }, fc.constant('fd00::2')) }),
});
const peer = fc.oneof(
  fc.record({ podSelector: selector }),
  fc.record({ ipBlock: fc.record({ cidr, except: few(cidr) }) }),
  fc.constant({ ipBlock: { cidr: '::/0', except: ['fd00::/8'] } }),
);
const policyPort = fc.oneof(
  fc.record({ protocol, port: optional(fc.oneof(port, fc.constant('http'))) }),
  fc
    .tuple(protocol, port, port)
    .map(([protocol, a, b]) => ({ protocol, port: Math.min(a, b), endPort: Math.max(a, b) })),
);
const networkPolicy = fc.record({
  metadata: fc.constant({ namespace: 'shop' }),
  spec: fc.record({
    podSelector: selector,
    ingress: few(fc.record({ from: few(peer), ports: few(policyPort) })),
    egress: optional(few(fc.record({ to: few(peer), ports: few(policyPort) }))),
  }),
});

/** Every second name has the greatest valid length. */
const named = (objects: { metadata: object }[]): unknown[] =>
  objects.map((each, i) => ({ ...each, metadata: { ...each.metadata, name: `${i}.a`.padEnd(i % 2 ? 253 : 0, 'x') } }));

export const policyScript = (policies: { metadata: object }[], pods: { metadata: object }[]): string =>
  buildPolicyRules(node.nodeName, {
    policies: named(policies) as NetworkPolicy[],
    pods: named(pods) as Pod[],
    namespaces: [],
  });

const hostPort = fc.record({
  protocol,
  hostIp: fc.constantFrom('', '0.0.0.0', '127.0.0.1', '172.18.0.2', '::1', 'localhost', '010.0.0.1'),
  hostPort: port,
  containerPort: port,
  ip: podIp,
});

const forward = fc.record({ protocol, localIp: fc.constant('127.0.0.1'), localPort: port, ip: podIp, port });

const id = fc.constantFrom(0, 1337, 2 ** 32 - 2);
const comment = fc.constantFrom('inbound', 'not the proxy, port 15001');
const inbound = { comment, sources: few(cidr), destinations: few(cidr), ports: few(port), toPort: port };
const outbound = { ...inbound, loopback: fc.constant(true as const), uid: id, gid: id };
const redirects = fc.record({
  table: fc.constant('istio'),
  prerouting: few(fc.record(inbound, { requiredKeys: ['comment'] })),
  output: few(fc.record(outbound, { requiredKeys: ['comment'] })),
});

/** For each generator, scripts to apply in order. */
export async function sampleScripts(numRuns: number) {
  const sample = <T>(input: fc.Arbitrary<T>) => fc.sample(input, { seed: 1, numRuns });
  const tables = (await sample(fc.array(service, { maxLength: 8 }))).map(tableOf);
  const policyObjects = await sample(fc.tuple(few(networkPolicy), fc.array(pod, { maxLength: 8 })));
  return {
    'kube-proxy': tables.map((table, i) => {
      const previous = tables[i - 1];
      return previous ? renderChange(previous, table) : renderTable(table);
    }),
    NetworkPolicies: policyObjects.map(([policies, pods]) => policyScript(policies, pods)),
    hostPorts: [...(await sample(few(hostPort))), []].map(hostPortRules),
    'published ports': (await sample(forward)).map(forwardingRules),
    redirects: (await sample(redirects)).map(nftablesScript),
  };
}
