import { describe, expect, test } from 'vitest';
import type { Container, NetworkPolicy, Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { isWorkload, ofKind, templateOf } from '../input/workloads.ts';
import { notModelledOf, scenarioOfFile } from '../testing/files.ts';
import { allowIngress, defaultDeny, httpRoute, ingress, networkPolicy, podsOf } from '../testing/network.ts';
import { deployment, object, service } from '../testing/scenarios.ts';
import { isHeadless } from './ports.ts';
import { failingProbe, unreachableCauses } from './reachability.ts';

/** The faults of the Service web, each with its field, and then what is assumed or not modelled. */
async function findingsOf(input: KubeObject[]): Promise<string[]> {
  const scenario = await scenarioOfFile(input);
  const pods = scenario.objects.filter(isWorkload).map((workload) => {
    const { metadata, spec } = templateOf(workload);
    return { metadata: { ...workload.metadata, ...metadata }, spec } as Pod;
  });
  const services = ofKind<Service>(scenario.objects, 'Service');
  const network = { networkPolicies: ofKind<NetworkPolicy>(scenario.objects, 'NetworkPolicy'), services, pods };
  const service = services.find(({ metadata }) => metadata.name === 'web')!;
  const pod = pods.find(({ metadata }) => metadata.name === 'web')!;
  const ports = isHeadless(service) ? [undefined] : (service.spec.ports ?? []);
  const causes = ports.flatMap((port) => unreachableCauses(network, { service, port, pod }));
  const probe = failingProbe(service, pod);
  const assumed = scenario.assumptions.filter(({ type }) => type === 'listensOnPort' || type === 'clientsElsewhere');
  return [
    ...causes.map(({ type, field }) => `${type} ${field}`),
    ...(probe ? [`probePort ${probe.field}`] : []),
    ...assumed.map(({ type }) => type),
    ...notModelledOf(scenario),
  ];
}

type Case = [title: string, objects: KubeObject[], findings: string[]];

const judge = (cases: Case[]) =>
  test.each(cases)('%s', async (_, objects, findings) => expect(await findingsOf(objects)).toEqual(findings));

const probe = (port: number) => ({ readinessProbe: { httpGet: { path: '/', port } } });
const listening = (port: number) => ({ ports: [{ containerPort: port }], ...probe(port) });
const web = (container: Partial<Container> = {}) =>
  deployment('web', { container: { ...listening(80), ...container } });
const forwarding = (targetPort: number, spec = {}) => service('web', { ports: [{ port: 80, targetPort }], ...spec });

describe('ports', () => {
  const closed = ['closedPort spec.ports[0].targetPort'];
  const wrong = forwarding(8080);
  const withSidecar = (main: object, sidecar: object) =>
    deployment('web', {
      pod: {
        containers: [
          { name: 'app', image: 'app', ...main },
          { name: 'sidecar', image: 'sidecar', ...sidecar },
        ],
      },
    });
  const twoPorts = (http: number) =>
    service('web', {
      ports: [
        { name: 'web', port: 443, targetPort: http },
        { name: 'metrics', port: 9090 },
      ],
    });
  const config = object('v1', 'ConfigMap', 'config', { data: { 'nginx.conf': 'server { listen 8080; }' } });
  const udp = service('web', { ports: [{ port: 80, protocol: 'UDP' }] });

  judge([
    ['a targetPort that contradicts the container and its probe', [web(), wrong], closed],
    ['a matching one', [web(), forwarding(80)], []],
    ['a forgotten targetPort', [web(listening(3000)), service('web')], closed],
    ['pods that name no port', [web({ ports: [], readinessProbe: undefined }), wrong], []],
    ['a probe that may be on a health port', [web({ ports: [], ...probe(8081) }), wrong], ['listensOnPort']],
    ['a port in the arguments', [web({ args: ['--listen=:8080'] }), wrong], []],
    ['a port in a variable', [web({ env: [{ name: 'PORT', value: '8080' }] }), wrong], []],
    ['a port in a ConfigMap', [web({ envFrom: [{ configMapRef: { name: 'config' } }] }), config, wrong], []],
    ["another host's port", [web({ env: [{ name: 'API', value: 'http://api:8080/v1' }] }), wrong], closed],
    ['a longer number', [web({ args: ['--size=18080'] }), wrong], closed],
    ["a sidecar's port", [withSidecar(listening(80), { ports: [{ containerPort: 8080 }] }), wrong], []],
    ['a sidecar without ports', [withSidecar(listening(80), {}), wrong], closed],
    ['a container of which only the sidecar has ports', [withSidecar({}, listening(9113)), wrong], ['listensOnPort']],
    ['an undeclared metrics port beside a matching one', [web(), twoPorts(80)], ['listensOnPort']],
    [
      'a wrong port beside a matching metrics port',
      [web({ ports: [{ containerPort: 80 }, { containerPort: 9090 }] }), twoPorts(8080)],
      closed,
    ],
    ['another protocol than the probe uses', [web(), udp], ['closedPort spec.ports[0].protocol']],
    ['a containerPort that may only lack its protocol', [web({ readinessProbe: undefined }), udp], ['listensOnPort']],
    ['a headless Service, which forwards nothing', [web(), forwarding(8080, { clusterIP: 'None' })], []],
    ['an undeclared health port', [web(probe(8081)), forwarding(80)], ['listensOnPort']],
    [
      "a probe on the Service's port",
      [web({ ...listening(8080), ...probe(80) }), forwarding(8080)],
      ['probePort readinessProbe.httpGet.port'],
    ],
  ]);
});

const app = [web(listening(8080)), forwarding(8080)];
const client = deployment('client');
const fromClient = allowIngress({ from: [podsOf('client')], ports: [{ port: 8080 }] });
const fromNamespace = allowIngress({ from: [{ namespaceSelector: { matchLabels: { role: 'edge' } } }] });

describe('NetworkPolicies', () => {
  const caller = deployment('client', { container: { env: [{ name: 'WEB_URL', value: 'http://web/api' }] } });
  const toWeb = { to: [podsOf('web')], ports: [{ port: 8080 }] };
  const toDns = { to: [{ namespaceSelector: {} }], ports: [{ port: 53, protocol: 'UDP' }] };
  const egress = (...rules: object[]) =>
    networkPolicy('out', { ...podsOf('client'), policyTypes: ['Egress'], egress: rules });
  const isolated = [...app, client, defaultDeny('Ingress', 'Egress'), fromClient];
  const balanced = [web(listening(8080)), forwarding(8080, { type: 'LoadBalancer' }), client];
  const noEgress = ['policyDeniesEgress spec.egress'];

  judge([
    ['default deny', [...app, defaultDeny('Ingress')], ['policyDeniesPort spec.ingress']],
    ['default deny with the right rules', [...isolated, egress(toWeb, toDns)], []],
    [
      "a rule for the Service's port",
      [...app, allowIngress({ ports: [{ port: 80 }] })],
      ['policyDeniesPort spec.ingress[0].ports[0].port'],
    ],
    [
      'a rule for another protocol',
      [...app, allowIngress({ ports: [{ port: 8080, protocol: 'UDP' }] })],
      ['policyDeniesPort spec.ingress[0].ports[0].protocol'],
    ],
    ['a range of ports', [...app, allowIngress({ ports: [{ port: 8000, endPort: 9000 }] })], []],
    ['a rule for another namespace', [...app, defaultDeny('Ingress', 'Egress'), fromNamespace], ['clientsElsewhere']],
    ['a rule for a label that no pod has', [...app, fromClient], ['clientsElsewhere']],
    ['no egress for the only admitted client', isolated, noEgress],
    ['no DNS for the only admitted client', [...isolated, egress(toWeb)], noEgress],
    ['no egress for the client that names the Service', [...app, caller, defaultDeny('Egress')], noEgress],
    ['no egress for a pod that need not be a client', [...app, client, defaultDeny('Egress')], []],
    ['a load balancer, but rules only for pods', [...balanced, fromClient], ['policyDeniesEntry spec.ingress']],
    [
      'a load balancer and an ipBlock',
      [...balanced, allowIngress({ from: [{ ipBlock: { cidr: '0.0.0.0/0' } }] })],
      ['clientsElsewhere'],
    ],
  ]);
});

describe('Ingresses and routes', () => {
  const backend = 'spec.rules[0].http.paths[0].backend.service';
  const sameNamespace = allowIngress({ from: [{ podSelector: {} }] });
  const toWeb = { name: 'web', port: 80 };
  const elsewhere = httpRoute({ ...toWeb, namespace: 'default' });
  elsewhere.metadata.namespace = 'edge';
  const gateway = (namespace: string, listener: object = {}) => ({
    ...object('gateway.networking.k8s.io/v1', 'Gateway', 'gateway'),
    metadata: { name: 'gateway', namespace },
    spec: { listeners: [{ name: 'http', port: 80, ...listener }] },
  });
  const viaEdge = httpRoute(toWeb, { namespace: 'edge' });
  const forHost = (host: string) => ({ ...httpRoute(toWeb), spec: { ...httpRoute(toWeb).spec, hostnames: [host] } });
  const wildcard = gateway('default', { hostname: '*.example.com' });
  const detached = ['routeParent spec.parentRefs'];
  const grant = object('gateway.networking.k8s.io/v1beta1', 'ReferenceGrant', 'edge', {
    spec: { from: [{ kind: 'HTTPRoute', namespace: 'edge' }], to: [{ kind: 'Service' }] },
  });

  judge([
    ['sound ones', [...app, ingress('web', 80), httpRoute(toWeb)], []],
    ["the pod's port", [...app, ingress('web', 8080)], [`routePort ${backend}.port.number`]],
    ['an unknown port name', [...app, ingress('web', 'http')], [`routePort ${backend}.port.name`]],
    ["a route's port", [...app, httpRoute({ ...toWeb, port: 8080 })], ['routePort spec.rules[0].backendRefs[0].port']],
    ['a backend without weight', [...app, httpRoute({ ...toWeb, port: 1, weight: 0 })], ['HTTPRoute/site ingress']],
    ['a similar name', [...app, ingress('web-svc', 80)], [`routeService ${backend}.name`]],
    [
      'a similar name beside the right one',
      [...app, ingress('web', 80), ingress('web-canary', 80)],
      ['Ingress/to-web-canary missingBackend!'],
    ],
    [
      'another name, where no route has the Service',
      [...app, ingress('shop', 80)],
      ['Ingress/to-shop missingBackend!'],
    ],
    [
      "another application's Service",
      [...app, ingress('web', 80), ingress('shop', 80)],
      ['Ingress/to-shop missingBackend'],
    ],
    [
      "a policy for the application's own pods",
      [...app, client, fromClient, ingress('web', 80)],
      ['policyDeniesEntry spec.ingress'],
    ],
    ["a policy for the controller's namespace", [...app, fromNamespace, ingress('web', 80)], ['clientsElsewhere']],
    [
      'a policy for the same namespace',
      [...app, client, sameNamespace, ingress('web', 80)],
      ['Ingress/to-web proxyMayBeDenied!'],
    ],
    ['the same, with a Gateway there', [...app, client, sameNamespace, httpRoute(toWeb)], []],
    [
      'a listener that does not exist',
      [...app, gateway('default'), httpRoute(toWeb, { sectionName: 'tls' })],
      detached,
    ],
    ['a Gateway for its own namespace', [...app, gateway('edge'), viaEdge], detached],
    ['one for all', [...app, gateway('edge', { allowedRoutes: { namespaces: { from: 'All' } } }), viaEdge], []],
    ["a hostname outside the listener's", [...app, wildcard, forHost('shop.example.org')], detached],
    ['one within it', [...app, wildcard, forHost('shop.example.com')], []],
    ['a route from another namespace', [...app, elsewhere], ['HTTPRoute/site needsReferenceGrant!']],
    ['the same, with a ReferenceGrant', [...app, elsewhere, grant], []],
  ]);
});
