import { expect, test } from 'vitest';
import type { Ingress, Pod } from '../../../kubernetes/api/generated/types.ts';
import { isSameCause } from '../../causes/ranking.ts';
import { describeCause } from '../../causes/render.ts';
import {
  diagnose,
  diagnosisOf,
  event,
  type Fixture,
  fakeCluster,
  object,
  type PodOptions,
  pod,
  running,
  service,
  tcp,
} from '../../testing/fake-cluster.ts';
import { explain } from '../diagnose.ts';
import { explainConnection } from './connection.ts';
import { dialFault } from './dial.ts';
import { unknownHost } from './dns.ts';
import { blockedByPolicy } from './policy-check.ts';

const probed = (options: PodOptions, host?: string) => [
  pod('api', { state: running, container: { readinessProbe: { tcpSocket: { port: 80, host } } }, ...options }),
  event('api', 'Unhealthy', `Readiness probe failed: dial tcp ${host ?? '10.244.1.2'}:80: connect: connection refused`),
];
const api = [...service('api'), pod('api', { listeners: [tcp(80)] })];
const labels = { 'app.kubernetes.io/component': 'controller' };
const controller = () => pod('nginx', { metadata: { namespace: 'ingress-nginx', labels } });
const policy = object('NetworkPolicy', 'edge', {
  spec: { podSelector: {}, ingress: [{ from: [{ podSelector: { matchLabels: labels } }] }] },
});
const ingress = (annotations = {}) =>
  object(
    'Ingress',
    'site',
    {
      spec: {
        rules: [
          {
            host: 'shop.test',
            http: {
              paths: [
                { path: '/api', pathType: 'Prefix', backend: { service: { name: 'api', port: { number: 80 } } } },
              ],
            },
          },
        ],
      },
      status: { loadBalancer: { ingress: [{ ip: '172.18.0.2' }] } },
    },
    { annotations },
  );
const withSpec = (spec: object) => object('Ingress', 'site', { spec: { ...(ingress() as Ingress).spec, ...spec } });
const client = pod('client', { connections: [{ ...tcp(8080, '10.96.0.7'), ageMs: 2000 }] });

test.each<[string, Fixture[], RegExp]>([
  [
    'probe of a loopback listener',
    probed({ listeners: [tcp(80, '127.0.0.1')] }),
    /^stuck: .*127\.0\.0\.1:80, a loopback.*0\.0\.0\.0/,
  ],
  [
    'probe of a container that was just restarted',
    probed({ listeners: [], listenersAtStop: [tcp(81)] }),
    /listens on TCP 81, not on TCP 80/,
  ],
  ['probe with a host', probed({ listeners: [tcp(80)] }, '127.0.0.1'), /that is the node and not the pod/],
  [
    'targetPort that is declared but closed',
    [...service('api'), pod('api', { container: { ports: [{ containerPort: 80 }] }, listeners: [tcp(8080)] })],
    /^stuck: .*listens on TCP 8080, not on TCP 80 .*"targetPort":8080/,
  ],
  [
    'targetPort that is open but undeclared',
    [...service('api'), pod('api', { container: { ports: [{ containerPort: 81 }] }, listeners: [tcp(80, '::')] })],
    /^ok: .*api listens on targetPort 80/,
  ],
  [
    'one of two ports closed',
    [...service('api', { ports: [{ port: 80 }, { port: 443 }] }), api[2]!],
    /^warning: .*not on TCP 443/,
  ],
  [
    'wrong protocol',
    [...service('api'), pod('api', { listeners: [{ ...tcp(80), protocol: 'UDP' }] })],
    /Use the protocol UDP/,
  ],
  ['server still starting', [...service('api'), pod('api', { listeners: [], time: 5000 })], /^waiting:/],
  [
    'selector that is too broad',
    [...api, pod('db', { metadata: { labels: { app: 'api' } }, listeners: [tcp(5432)] })],
    /some connections are refused/,
  ],
  [
    'selector whose key only the client has',
    [
      ...service('api', { selector: { run: 'store' } }),
      pod('ask', { metadata: { labels: { run: 'ask' } } }),
      pod('api'),
    ],
    /the nearest \(api\) has no label `run`, but `app=api`/,
  ],
  ['selector that resembles no pod', [...service('api'), pod('ask')], /matches 0 of 1 pod\. Make/],
  [
    'podSelector for another namespace',
    [policy, ...api, controller()],
    /^warning: .*only in ingress-nginx: without a namespaceSelector/,
  ],
  [
    'Ingress behind that policy',
    [ingress(), policy, ...api, controller()],
    /^stuck: .*the rule has no namespaceSelector/,
  ],
  [
    'silent client of a wrong port',
    [client, ...api],
    /^warning: .*dialled 10\.96\.0\.7:8080, the Service `api` \(2 s ago\)\. The Service `api` has no TCP port 8080/,
  ],
  [
    'localhost instead of a Service',
    [pod('web', { log: 'connect ECONNREFUSED 127.0.0.1:80', listeners: [] }), ...api],
    /is the pod itself.*`api` has port 80/,
  ],
  [
    'rule split by a dash',
    [object('Ingress', 'site', { spec: { rules: [{ host: 'shop.test' }, { http: { paths: [] } }] } })],
    /^stuck: .*splits one rule/,
  ],
  ['error that no longer applies', [pod('web', { log: "wget: bad address 'api'" }), ...api], /^ok:/],
])('%s', async (_, fixtures, expected) => {
  expect(await diagnose(fixtures)).toMatch(expected);
});

test('a node that cannot be inspected yields only a possible cause', async () => {
  const why = await diagnosisOf(probed({ listeners: [tcp(81)] }), '6.8.0');
  expect(why?.sentence).toMatch(/was refused\. The cause is not known\.$/);
  expect(why?.findings[0]?.fix?.command).toMatch(/kubectl debug api -n shop .*netstat/);
  expect(await diagnose(api, '6.8.0')).toContain('could not be checked');
});

const declaring81 = [...service('api'), pod('api', { container: { ports: [{ containerPort: 81 }] } })];

test('a targetPort that is only undeclared is not the stated cause', async () => {
  const why = await diagnosisOf(declaring81, '6.8.0');
  expect(why?.sentence).toMatch(/declare only containerPort 81\. The cause is not known\.$/);
  expect(why?.findings).toMatchObject([{ basis: 'inferred' }]);
  expect(why?.ruledOut).toContain('The Service `api` has 1 ready endpoint.');

  const call = { namespace: 'shop', pod: 'client', before: [] };
  const clientError = { of: 'refusal' as const, host: '10.96.0.7', port: 80 };
  const hint = await explainConnection(fakeCluster([client, ...declaring81], '6.8.0'), { ...call, clientError });
  expect(hint).toMatch(/^Possible cause, not confirmed: Service `api`: It forwards port 80/);
});

test.each<[string, Fixture[], string]>([
  ['a NetworkPolicy', [ingress(), policy, controller()], 'the rule has no namespaceSelector'],
  ['a missing class', [withSpec({ ingressClassName: 'alb' })], 'IngressClass `alb`, which does not exist'],
])('a guess about the backend of an Ingress does not hide %s', async (_, fixtures, cause) => {
  expect((await diagnosisOf([...fixtures, ...declaring81], '6.8.0'))?.cause?.text).toContain(cause);
});

test('a missing class outranks a fault of the backend', async () => {
  const why = await diagnosisOf([withSpec({ ingressClassName: 'alb' }), ...service('api')]);
  expect(why?.cause?.text).toContain('IngressClass `alb`, which does not exist');
});

test('an Ingress with two broken backends and no certificate has three findings', async () => {
  const paths = ['a', 'b'].map((name) => ({ path: `/${name}`, backend: { service: { name, port: { number: 80 } } } }));
  const spec = { rules: [{ http: { paths } }], tls: [{ secretName: 'cert' }] };
  const why = await diagnosisOf([{ ...ingress(), spec } as Fixture]);
  expect(why?.cause).toMatchObject({ type: 'serviceMissing', object: { name: 'a' } });
  expect(why?.findings.slice(1)).toMatchObject([{ object: { name: 'b' } }, { type: 'tlsSecretMissing' }]);
});

test('a missing certificate does not hide that no controller serves the Ingress', async () => {
  const why = await diagnosisOf([withSpec({ tls: [{ secretName: 'cert' }] }), ...api]);
  expect(why?.cause?.text).toContain('no ingress controller has claimed it');
  expect(why?.findings[1]).toMatchObject({ text: expect.stringContaining('the Secret `cert`'), inTls: true });
});

test("a direct client's mistake concerns the Service, but not its Ingress", async () => {
  const attempt = { ...tcp(8080, '10.96.0.7'), source: '10.244.1.9', ageMs: 2000 };
  const failuresOf = async (kind: string, name: string) => {
    const reader = { ...fakeCluster([ingress(), ...api]), nodeConnections: async () => [attempt] };
    return (await explain(reader, { kind, namespace: 'shop', name }))?.failures ?? [];
  };
  expect(await failuresOf('Service', 'api')).toHaveLength(1);
  expect(await failuresOf('Ingress', 'site')).toEqual([]);
});

test('a closed target port has the ports and the sockets as evidence, and advice for both sides', async () => {
  const why = await diagnosisOf([...service('api'), pod('api', { listeners: [tcp(8080)] })]);
  expect(why?.cause?.evidence).toMatchObject([{ path: 'spec.ports' }, { sockets: [{ port: 8080 }] }]);
  expect(why?.fix?.text).toBe('Set targetPort to 8080, or make the program listen on 80.');
});

test('a Service that works lists only what was really ruled out', async () => {
  const always = ['The Service `api` has 1 ready endpoint.'];
  expect((await diagnosisOf(api))?.ruledOut).toEqual([
    ...always,
    'The pod api listens on targetPort 80.',
    'No NetworkPolicy limits ingress to the pods of the Service `api`.',
  ]);
  expect((await diagnosisOf([...api, policy], '6.8.0'))?.ruledOut).toEqual(always);
  expect((await diagnosisOf([ingress(), ...api]))?.ruledOut).toContain(
    'The Services and ports that the Ingress `site` names exist.',
  );
});

test('localhost is not blamed if another container of the pod declares the port', async () => {
  const containers = [{ name: 'main' }, { name: 'cache', ports: [{ containerPort: 80 }] }];
  const web = pod('web', { spec: { containers }, listeners: [] });
  const fault = await dialFault(fakeCluster([web, ...api]), web as Pod, { address: 'localhost', port: 80 });
  expect(describeCause(fault!).text).toMatch(
    /^No container of the pod listens on port 80, although the container `cache` declares/,
  );
});

test('an init container cannot reach a main container on localhost', async () => {
  const web = pod('web', { container: { ports: [{ containerPort: 80 }] }, listeners: [] }) as Pod;
  Object.assign(web.status!, { initContainerStatuses: [{ name: 'migrate', ready: false }], containerStatuses: [] });
  const fault = await dialFault(fakeCluster([web]), web, { address: 'localhost', port: 80 });
  expect(describeCause(fault!).text).toContain('main containers start only after');
});

test('an unready sidecar is not an unfinished init container', async () => {
  const web = pod('web', { listeners: [] }) as Pod;
  Object.assign(web.status!, { initContainerStatuses: [{ name: 'proxy', ready: false }] });
  const fault = await dialFault(fakeCluster([web]), web, { address: 'localhost', port: 80 });
  expect(fault?.type).toBe('loopbackIsOwnPod');
});

test('a wrong port on localhost gets advice for both places of the server', async () => {
  const web = pod('web', { listeners: [tcp(3000)] });
  const reader = fakeCluster([web, ...api, ...service('db')]);
  const fault = await dialFault(reader, web as Pod, { address: 'localhost', port: 80 });
  expect(describeCause(fault!).text).toContain(
    'The pod listens only on TCP 3000. The Services `api` and `db` have port 80.',
  );
  expect(describeCause(fault!).fix?.text).toMatch(/^If the server is in this pod, use the port.*name of its Service/);
});

test('a blocked port gets advice for both sides', async () => {
  const only80 = object('NetworkPolicy', 'web', { spec: { podSelector: {}, ingress: [{ ports: [{ port: 80 }] }] } });
  const why = await blockedByPolicy(fakeCluster([only80]), client as Pod, api[2] as Pod, [tcp(8080)]);
  expect(describeCause(why!).fix?.text).toMatch(/^Allow that port, or connect to an allowed one/);
});

test('a terminal hint uses the address that the node saw', async () => {
  const call = {
    namespace: 'shop',
    pod: 'client',
    clientError: { of: 'silence' as const },
    before: ['wget 10.244.9.9', './check.sh'],
  };
  expect(await explainConnection(fakeCluster([client, ...api]), call)).toContain('has no TCP port 8080');
});

const member = (subdomain: string, options: PodOptions = {}) =>
  pod('db-0', {
    spec: { hostname: 'db-0', subdomain },
    metadata: { labels: { app: 'peers' }, ownerReferences: [{ kind: 'StatefulSet', name: 'db' }] },
    ...options,
  });
const dns = object('Service', 'kube-dns', { spec: { clusterIP: '10.96.0.10' } }, { namespace: 'kube-system' });

test.each<[string, Fixture[], RegExp]>([
  ['db-0.peers', [client, member('db')], /has serviceName `db`/],
  ['db-0.peers', [client, member('peers', { state: running })], /db-0 is not ready/],
  ['db-0.peers', [client, member('peers')], /should resolve now, so the lookup may have run before/],
  ['db-0', [client, member('peers')], /`db-0\.peers\.shop\.svc\.cluster\.local`/],
  ['api.svc.cluster.local', [client], /full name is `api\.shop\.svc\.cluster\.local`/],
  [
    'api.prod.svc.cluster.local',
    [client],
    /names the namespace prod, which does not exist\. A Service `api` is in shop/,
  ],
  ['cache.shop', [client, ...service('shop')], /^There is no Service `cache` in the namespace shop/],
  ['api.example.com', [client], /not a name in this cluster/],
  ['$(DB_HOST)', [client], /not expanded/],
  [
    'api',
    [pod('agent', { spec: { hostNetwork: true }, nameservers: ['172.18.0.1'] }), dns],
    /lists 172\.18\.0\.1, not cluster DNS .*hostNetwork/,
  ],
  ['api', [pod('agent', { searches: [] })], /none of the cluster's search domains/],
])('lookup of %s (%#)', async (host, fixtures, expected) => {
  const reader = fakeCluster([...fixtures, ...api, ...service('peers', { clusterIP: 'None' })]);
  expect(describeCause(await unknownHost(reader, fixtures[0] as never, host)).text).toMatch(expected);
});

test('the advice for blocked DNS names its port', async () => {
  const policy = object('NetworkPolicy', 'fence', { spec: { podSelector: {}, policyTypes: ['Egress'] } });
  const server = pod('coredns', { metadata: { namespace: 'kube-system', labels: { 'k8s-app': 'kube-dns' } } });
  const { fix } = describeCause(await unknownHost(fakeCluster([client, server, policy, ...api]), client as Pod, 'api'));
  expect(fix?.text).toContain('port 53');
});

test.each<[string, object[], string[]]>([
  ['closed', [{ port: 80 }, { port: 81 }, { port: 82 }], ['portClosed', 'portClosed']],
  [
    'unknown',
    [
      { port: 80, targetPort: 'a' },
      { port: 81, targetPort: 'b' },
    ],
    ['targetPortNameUnknown', 'targetPortNameUnknown'],
  ],
])('each %s target port of a Service is reported', async (_, ports, types) => {
  const why = await diagnosisOf([...service('api', { ports }), api[2]!]);
  expect(why?.findings.map(({ type }) => type)).toEqual(types);
});

test('a closed port is one cause for the Service, its client and a client of the pod', async () => {
  const server = pod('api', { listeners: [tcp(8080)] }) as Pod;
  server.status!.podIP = '10.244.1.2';
  const fixtures = [...service('api'), server, client];
  const ofService = (await diagnosisOf(fixtures))!.cause!;
  for (const address of ['api', '10.244.1.2']) {
    const reader = fakeCluster(fixtures);
    expect(isSameCause((await dialFault(reader, client as Pod, { address, port: 80 }))!, ofService)).toBe(true);
  }
});

test('a policy is one cause for the Service and its client, and has held since its creation', async () => {
  const creationTimestamp = new Date(7000).toISOString();
  const fixtures = [
    ...api,
    client,
    object('NetworkPolicy', 'deny', { spec: { podSelector: {} } }, { creationTimestamp }),
  ];
  const ofClient = await dialFault(fakeCluster(fixtures), client as Pod, { address: 'api', port: 80 });
  expect(ofClient).toMatchObject({ type: 'policyAllowsNothing', field: 'spec.ingress', since: 7000 });
  expect((await diagnosisOf(fixtures))?.findings.filter((each) => isSameCause(each, ofClient!))).toHaveLength(1);
});
