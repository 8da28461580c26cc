// Knative's webhook, settings and failure handling, on hollow nodes in virtual time.

import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import type { KnativeService, Revision } from '../../../../src/addons/knative-serving/api/types.ts';
import { issueCertificate } from '../../../../src/base/lib/tls/testing/certificates.ts';
import { apiVersion, greeter, resource, type Serving, startServing, template, urlOf } from './conformance-support.ts';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 300_000 });

let c: Serving;
beforeAll(async () => {
  c = await startServing('hollow');
});
afterAll(() => c?.stop());

const hello = greeter('one');
const service = (spec: object, metadata: object = {}) => resource('Service', { name: 'web', ...metadata }, spec);
const withContainer = (fields: object) => service(template({ ...hello, ...fields }));
const withTraffic = (...traffic: unknown[]) => service({ ...template(hello), traffic });
const dryRun = (object: object) => c.sh('kubectl create --dry-run=server -o json -f -', JSON.stringify(object));

async function configure(name: string, data: Record<string, string | null>) {
  const result = await c.sh(
    `kubectl patch cm config-${name} -n knative-serving --type merge -p '${JSON.stringify({ data })}'`,
  );
  await c.sleep(1000);
  return result;
}

describe('the webhook', () => {
  test.each<[string, object]>([
    ['Traffic targets sum to 90, want 100: spec.traffic', withTraffic({ percent: 90 })],
    ['Traffic targets sum to 0', withTraffic(null)],
    [
      'Multiple definitions for "a": spec.traffic[0].tag, spec.traffic[1].tag',
      withTraffic({ tag: 'a', percent: 100 }, { tag: 'a' }),
    ],
    [
      'may not set revisionName "r" when latestRevision is true',
      withTraffic({ revisionName: 'r', latestRevision: true, percent: 100 }),
    ],
    ['expected exactly one, got neither', resource('Route', 'web', { traffic: [{ percent: 100 }] })],
    ['missing field(s): spec.template.spec.containers', service({})],
    ['not a DNS 1035 label', service(template(hello), { name: 'a.b' })],
    [
      'must be put under "spec.template.metadata.annotations"',
      service(template(hello), { annotations: { 'autoscaling.knative.dev/target': '1' } }),
    ],
    [
      'spec.template.metadata.annotations.autoscaling.knative.dev/min-scale',
      service(template(hello, {}, { annotations: { 'autoscaling.knative.dev/min-scale': 'x' } })),
    ],
    ['"v1" must have prefix "web-"', service(template(hello, {}, { name: 'v1' }))],
    ['expected 0 <= 601 <= 600', service(template(hello, { timeoutSeconds: 601 }))],
    ['kubernetes.podspec-nodeselector: enabled', service(template(hello, { nodeSelector: { a: 'b' } }))],
    ['volume with name "v" not mounted', service(template(hello, { volumes: [{ name: 'v', emptyDir: {} }] }))],
    ['"PORT" is a reserved environment variable', withContainer({ env: [{ name: 'PORT', value: '80' }] })],
    ['cannot unmarshal number', withContainer({ env: [{ name: 'A', value: 1 }] })],
    ['8012 is a reserved port', withContainer({ ports: [{ containerPort: 8012 }] })],
    ['Port name web is not allowed', withContainer({ ports: [{ name: 'web', containerPort: 80 }] })],
    ['Failed to parse image reference', withContainer({ image: 'docker.io/{username}/app' })],
    ['unknown field "spec.template.spec.containers[0].lifecycle"', withContainer({ lifecycle: {} })],
    [
      'mismatched namespaces',
      resource('DomainMapping', 'a.example', { ref: { apiVersion, kind: 'Service', name: 'a', namespace: 'b' } }),
    ],
  ])('rejects with: %s', async (message, object) => {
    expect(await dryRun(object)).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
  });

  test('sets defaults, and warns about what has no effect', async () => {
    const annotations = { 'serving.knative.dev/rollout-duration': '60s' };
    const { stdout, stderr } = await dryRun(
      service(template({ ...hello, resources: { limits: { cpu: 0.5 } } }), { annotations }),
    );
    expect(stderr).toContain('rollout-duration has no effect');
    const container = {
      name: 'user-container',
      readinessProbe: { tcpSocket: { port: 0 } },
      resources: { limits: { cpu: '500m' } },
    };
    expect(JSON.parse(stdout).spec).toMatchObject({
      ...template(container, { timeoutSeconds: 300, containerConcurrency: 0 }),
      traffic: [{ latestRevision: true, percent: 100 }],
    });
  });

  test.each<[string, Record<string, string>, number, string]>([
    ['defaults', { 'revision-timeout-seconds': '700' }, 1, 'cannot be greater than max-revision-timeout-seconds'],
    ['network', { 'domain-template': '{{.Nmae}}' }, 1, 'cannot evaluate {{.Nmae}}'],
    ['domain', { 'example.com': 'yes' }, 1, 'must be empty, or YAML with a selector'],
    ['autoscaler', { 'stable-window': 'soon' }, 1, 'stable-window'],
    ['network', { 'external-domain-tls': 'Enabled' }, 0, 'has no effect'],
    ['network', { 'system-internal-tls': 'Enabled' }, 1, 'would protect nothing'],
    ['features', { 'secure-pod-defaults': 'disabled' }, 0, 'has no effect'],
  ])('checks config-%s: %o', async (name, data, code, message) => {
    expect(await configure(name, data)).toMatchObject({ code, stderr: expect.stringContaining(message) });
  });
});

describe('the controllers', () => {
  afterEach(async () => {
    await c.ok('kubectl delete ksvc,dm --all');
    await c.eventually(async () => expect(await c.names('knative,king,kpa,sks,deploy,svc')).toEqual(['kubernetes']));
  });

  async function deploy(object: object = withContainer({})) {
    await c.apply(object);
    return c.ready('ksvc web');
  }

  test('stop writing once converged, print the columns, and keep Revisions immutable', async () => {
    const probe = { httpGet: { path: '/' }, periodSeconds: 0 };
    const object = withContainer({ livenessProbe: probe, readinessProbe: probe, imagePullPolicy: '' });
    await deploy(object);
    await deploy(object);
    await c.sleep(5000);
    const log = await c.ok('kubectl logs -n knative-serving deploy/controller');
    expect(log).toContain('create Ingress web to send 100% to web-00001');
    expect(log).not.toMatch(/\terror\t|update Deployment/);
    await configure('gc', { 'min-non-active-revisions': '19' });
    expect(await c.ok('kubectl logs -n knative-serving deploy/controller')).toBe(log);
    expect(await c.ok('kubectl get rev --no-headers')).toMatch(/^web-00001 +web +1 +True +1 +1\n$/);
    await expect(c.patch('rev web-00001', { spec: { timeoutSeconds: 1 } })).rejects.toThrow('Immutable fields changed');
  });

  test('hide a cluster-local Service, and follow config-domain', async () => {
    const local = 'http://web.default.svc.cluster.local';
    const hasUrl = (url: string) => c.eventually(async () => expect((await c.ready('ksvc web')).status?.url).toBe(url));
    await deploy();
    await c.ok('kubectl label ksvc web networking.knative.dev/visibility=cluster-local');
    await hasUrl(local);
    for (const url of [urlOf('web'), local]) expect((await c.visit(url)).status).toBe(404);
    expect((await c.visit(local, { gateway: 'kourier-internal' })).status).toBe(200);
    await c.ok('kubectl label ksvc web networking.knative.dev/visibility-');
    await configure('domain', { 'a.example': '', 'b.example': 'selector: {team: b}' });
    await hasUrl('http://web.default.a.example');
    await c.ok('kubectl label ksvc web team=b');
    await hasUrl('http://web.default.b.example');
    expect(await c.text('http://web.default.b.example')).toBe('Hello one!');
    await configure('domain', { 'a.example': null, 'b.example': null });
  });

  test('apply new defaults only to new Revisions, route by tag header, and collect old Revisions', async () => {
    await deploy();
    await configure('defaults', { 'revision-cpu-request': '5m' });
    await c.ok('kubectl label ksvc web team=a');
    await configure('features', { 'tag-header-based-routing': 'Enabled' });
    expect(await c.names('rev')).toEqual(['web-00001']);
    const traffic = [{ percent: 100 }, { revisionName: 'web-00001', tag: 'old' }];
    for (const target of ['two', 'three']) await deploy(service({ ...template(greeter(target)), traffic }));
    expect((await c.get<Revision>('rev web-00002')).spec.containers[0]?.resources).toEqual({ requests: { cpu: '5m' } });
    expect((await c.visit(urlOf('web'), { headers: { 'Knative-Serving-Tag': 'old' } })).body).toBe('Hello one!\n');
    await configure('gc', { 'min-non-active-revisions': '0', 'max-non-active-revisions': '0' });
    await c.eventually(async () => expect(await c.names('rev')).toEqual(['web-00001', 'web-00003']));
    await configure('gc', { 'max-non-active-revisions': null });
  });

  test('send no traffic to a Revision that never starts or does not exist', async () => {
    await deploy();
    const annotations = {
      'serving.knative.dev/progress-deadline': '10s',
      'autoscaling.knative.dev/min-scale': '1',
      'autoscaling.knative.dev/window': '6s',
    };
    await c.apply(
      service(template({ ...greeter('two'), readinessProbe: { tcpSocket: { port: 81 } } }, {}, { annotations })),
    );
    await c.failure('rev web-00002', 'ProgressDeadlineExceeded');
    await c.eventually(
      async () => (await c.ok('kubectl get deploy web-00002-deployment -o jsonpath={.spec.replicas}')) === '0',
    );
    for (const [revisionName, message] of [
      ['web-00002', 'failed to become ready'],
      ['web-00009', 'not found'],
    ]) {
      await c.patch('ksvc web', { spec: { traffic: [{ percent: 50 }, { revisionName, percent: 50 }] } });
      await c.sleep(1000);
      expect(await c.failure('route web', 'RevisionMissing')).toContain(message);
      expect(await c.sample(urlOf('web'), 10)).toEqual({ 'Hello one!': 10 });
    }
  });

  test('report children that cannot be created, and recover', async () => {
    await c.ok('kubectl create service clusterip web --tcp=80');
    await c.apply(withContainer({ resources: { requests: { cpu: '2' }, limits: { cpu: '1' } } }));
    expect(await c.failure('ksvc web', 'RevisionFailed')).toContain('must be less than or equal to cpu limit');
    await c.apply(withContainer({ resources: { requests: { cpu: '999' } } }));
    await c.failure('rev web-00002', 'Unschedulable');
    await c.apply(withContainer({}));
    expect(await c.failure('ksvc web', 'NotOwned')).toContain('existing Service "web"');
    await c.ok('kubectl delete service web');
    await c.ready('ksvc web');
    expect(await c.text(urlOf('web'))).toBe('Hello one!');
  });

  test('serve a DomainMapping once it has a claim and a valid certificate', async () => {
    const name = 'web.example';
    const secret = (cert: string, key: string) =>
      c.apply({
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name },
        stringData: { 'tls.crt': cert, 'tls.key': key },
      });
    await deploy();
    await secret('not', 'PEM');
    const metadata = { name, annotations: { 'networking.knative.dev/http-protocol': 'redirected' } };
    await c.apply(
      resource('DomainMapping', metadata, {
        ref: { apiVersion, kind: 'Service', name: 'web' },
        tls: { secretName: name },
      }),
    );
    expect(await c.failure(`dm ${name}`, 'DomainAlreadyClaimed')).toContain('no ClusterDomainClaim');
    await c.apply({
      ...resource('ClusterDomainClaim', name, { namespace: 'default' }),
      apiVersion: 'networking.internal.knative.dev/v1alpha1',
    });
    expect(await c.failure(`dm ${name}`, 'ReconcileIngressFailed')).toContain('invalid secret');
    expect(await c.text(urlOf('web'))).toBe('Hello one!');
    const { cert, key } = await issueCertificate(name);
    await secret(cert, key);
    await c.ready(`dm ${name}`);
    expect(await c.visit(`http://${name}`)).toMatchObject({ status: 301, headers: { location: `https://${name}/` } });
    expect(await c.ok(`curl -ksS https://${name}`)).toBe('Hello one!\n');
  });

  test('stop reconciling when scaled to zero, while traffic continues', async () => {
    const scale = (replicas: number) =>
      c.ok(`kubectl scale -n knative-serving deploy controller net-kourier-controller --replicas=${replicas}`);
    await deploy();
    await scale(0);
    await c.sleep(5000);
    await c.apply(withContainer(greeter('two')));
    await c.sleep(5000);
    expect((await c.get<KnativeService>('ksvc web')).status?.observedGeneration).toBe(1);
    expect(await c.text(urlOf('web'))).toBe('Hello one!');
    await scale(1);
    await c.ready('ksvc web');
    expect(await c.text(urlOf('web'))).toBe('Hello two!');
  });
});
