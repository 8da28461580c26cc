// istioctl and the mesh's diagnoses on one cluster, from installation to removal.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { issueCertificate } from '../../../../src/base/lib/tls/testing/certificates.ts';
import { otherFindings } from '../../../../src/explain/causes/render.ts';
import { alarms, banner, why } from '../../support/diagnoses.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import { curlClient, curlFrom, deploy, httpbin } from './support.ts';

let c: AddonCluster;
beforeAll(async () => {
  c = await startAddonCluster({ addons: [] });
});
afterAll(() => c?.stop());

async function fails(line: string, code: number, message: string) {
  const result = await c.sh(line);
  expect(result.stdout + result.stderr).toContain(message);
  expect(result.code).toBe(code);
}
const prints = (line: string, expected: RegExp) => c.eventually(async () => expect(await c.ok(line)).toMatch(expected));
const manifest = (kind: string, spec: string) =>
  `apiVersion: networking.istio.io/v1\nkind: ${kind}\nmetadata: {name: web}\nspec: ${spec}\n`;

it('changes nothing on bad input or without confirmation', async () => {
  await fails('istioctl install --set profile=ambient -y', 1, '"ambient" is not available');
  await fails('istioctl install --set revision=canary -y', 1, 'one revision');
  await fails('echo n | istioctl install', 1, 'Proceed? (y/N) Cancelled.');
  await fails('istioctl install --dry-run --set hub=x', 0, 'hub has no effect');
  await fails('istioctl waypoint apply', 1, 'not ambient mode');
  await fails('istioctl analyse', 64, 'Did you mean this?\n\tanalyze');
  await fails('istioctl dashboard kiali', 1, 'istioctl install');
  await fails('istioctl version', 0, 'Istio is not present');
  expect((await c.sh('kubectl apply -f samples/addons')).hints.join()).toContain('istioctl dashboard kiali');
});

it('reads profiles from a manifests directory', async () => {
  c.files.set('m/profiles/minimal.yaml', 'spec: {meshConfig: {connectTimeout: 9s}}');
  c.files.set('m/profiles/l4.yaml', 'spec: {components: {ztunnel: {enabled: true}}}');
  for (const flag of ['--manifests=m', '--charts m', '-d m', '--set installPackagePath=m'])
    await fails(`istioctl install --dry-run --set profile=minimal ${flag}`, 0, 'read from m/profiles/minimal.yaml');
  await fails('istioctl install --dry-run -d m --set profile=demo', 0, 'the profile is the built-in one');
  c.files.set('m/profiles/own.yaml', 'spec: {profile: own}');
  await fails('istioctl install --dry-run -d m --set profile=own', 0, 'read from m/profiles/own.yaml');
  await fails('istioctl install -y -d m --set profile=l4', 1, '"ambient" is not available');
  await fails('istioctl install -y -d m --set profile=other', 1, '"other" is not available');
  expect(await c.ok('istioctl profile list -d m')).toMatch(/demo\s+l4\s+minimal\s+own\n$/);
  expect(await c.ok('istioctl profile dump minimal -d m | istioctl manifest generate -f -')).toMatch(
    /connectTimeout: 9s.*name: istio-ingressgateway/s,
  );
});

it('installs from a file and flags', async () => {
  c.files.set('operator.yaml', 'kind: IstioOperator\nspec: {meshConfig: {connectTimeout: 7s}}');
  expect(await c.ok('echo y | istioctl install -f operator.yaml --set profile=demo')).toContain(
    'Installation complete',
  );
  await prints('kubectl get cm istio -n istio-system -o yaml', /accessLogFile.*connectTimeout: 7s/s);
});

it('injects a manifest once', async () => {
  await c.ok('kubectl create deployment web --image=nginx --dry-run=client -o yaml > web.yaml');
  await c.ok('kubectl apply -f <(istioctl kube-inject -f web.yaml) && kubectl expose deployment web --port=80');
  await prints('kubectl get pods', /2\/2/);
  expect(await c.ok('istioctl kube-inject -f web.yaml | istioctl kube-inject -f -')).toBe(
    await c.ok('istioctl kube-inject -f web.yaml'),
  );
  await prints('istioctl version', /\(2 proxies\)/);
  await prints('istioctl ps -v 1', /web-\S+\.default +Kubernetes +SYNCED/);
});

it('finds an undefined subset in a file, in the cluster and for the banner', async () => {
  c.files.set(
    'vs.yaml',
    manifest('VirtualService', '{hosts: [web], http: [{route: [{destination: {host: web, subset: a}}]}]}'),
  );
  c.files.set('dr.yaml', manifest('DestinationRule', '{host: web, subsets: [{name: a, labels: {app: web}}]}'));
  c.files.set('bad.yaml', manifest('VirtualService', '{hosts: web}'));
  await fails(
    'istioctl analyze vs.yaml',
    79,
    'Error [IST0101] (VirtualService default/web vs.yaml) Referenced host+subset',
  );
  await fails('istioctl analyze --use-kube=false bad.yaml', 79, 'spec.hosts must be of type array');
  await fails('echo "a: [" | istioctl analyze -', 65, "couldn't be parsed");
  await c.ok(
    'kubectl apply -f vs.yaml && istioctl analyze dr.yaml && istioctl analyze -S "IST0101=VirtualService *.default"',
  );
  await prints('istioctl analyze -o json', /IST0101.*IST0102/s);
  await c.eventually(async () => expect((await banner(c))?.why.sentence).toContain('no DestinationRule defines'));
  await c.ok('kubectl apply -f dr.yaml');
  expect(await alarms(c, 'vs,dr')).toEqual([]);
});

it("shows a proxy's configuration, subject to RBAC", async () => {
  await prints(
    'istioctl pc c deploy/web --subset a',
    /RULE\nweb.default.svc.cluster.local +80 +a +outbound +EDS +web.default\n$/,
  );
  await prints('istioctl pc routes deploy/web.default', /\/\* +web.default/);
  await prints('istioctl pc listeners deploy/web --port 15001', /ALL +PassthroughCluster/);
  await prints('istioctl pc ep deploy/web --port 80', /:80 +HEALTHY +OK +outbound\|80\|a\|web/);
  await prints('istioctl pc secret deploy/web', /default +Cert Chain +ACTIVE +true/);
  await prints('istioctl pc log deploy/web --level rbac:debug', /rbac: debug/);
  await prints('istioctl x describe svc web', /Matching subsets: a.*VirtualService: web.*PERMISSIVE/s);
  await c.ok('kubectl create rolebinding ann --clusterrole=view --user=ann');
  await fails('istioctl pc secret deploy/web --as ann', 1, 'pods/portforward');
  await fails('istioctl analyze --as ann', 1, 'could not list');
});

it('warns about a shadowed route when it is applied', async () => {
  const rule = '{route: [{destination: {host: web}}]}';
  const { stderr } = await c.sh(
    'kubectl apply --dry-run=server -f -',
    manifest('VirtualService', `{hosts: [web], http: [${rule}, ${rule}]}`),
  );
  expect(stderr).toContain('rule #1 not used');
});

it('suggests a working fix for a pod that is older than the label', async () => {
  await c.ok('kubectl create deployment old --image=nginx && kubectl set env deployment old URL=http://web');
  await c.ok('kubectl rollout status deployment old');
  expect((await why(c, 'vs/web'))?.sentence).toContain('does not apply to its requests');
  await c.ok((await why(c, 'vs/web'))?.fix?.command ?? 'false');
  await prints('istioctl analyze', /IST0103/);
  await c.ok(`${(await why(c, 'deploy/old'))?.fix?.command} && kubectl rollout status deployment old`);
  await prints('istioctl analyze 2>&1', /No validation issues/);
});

/** Runs the suggested command, after which the diagnosis must be clean without a new request. */
async function follow(target: string, cause: RegExp) {
  const { fix } = await c.eventually(async () => {
    const result = await why(c, target);
    expect(result?.sentence).toMatch(cause);
    return result!;
  }, 10_000);
  await c.ok(fix?.command ?? 'false');
  await isClean(target);
}
const isClean = (target: string) =>
  c.eventually(async () => expect(await why(c, target)).toSatisfy(({ state, warning }) => state === 'ok' && !warning));

it('suggests deleting a pod without a sidecar if its owner has no rollout', async () => {
  const metadata = { name: 'bare', labels: { app: 'bare' } };
  const template = { metadata, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
  await c.ok('kubectl label namespace default istio-injection-');
  await c.apply({ apiVersion: 'v1', kind: 'ReplicationController', metadata, spec: { template } });
  await prints('kubectl get pods -l app=bare', /1\/1/);
  await c.ok('kubectl label namespace default istio-injection=enabled');
  const { fix } = (await why(c, (await c.ok('kubectl get pods -l app=bare -o name')).trim())) ?? {};
  expect(fix?.command).toMatch(/^kubectl delete pod bare-/);
  await c.ok(fix?.command ?? 'false');
  await prints('kubectl get pods -l app=bare', /2\/2/);
  await c.ok('kubectl delete rc bare');
});

describe('recorded requests', () => {
  const toApi = 'route: [{destination: {host: httpbin}}]';
  async function configure(kind: string, spec: string) {
    const group = /Auth/.test(kind) ? 'security' : 'networking';
    await c.ok(
      'kubectl apply -f -',
      `{apiVersion: ${group}.istio.io/v1, kind: ${kind}, metadata: {name: x}, spec: ${spec}}`,
    );
    await c.sleep(3000);
  }
  const get = (args: string) => curlFrom(c, 'curl', `httpbin:8000${args}`);

  beforeAll(() => deploy(c, curlClient(), httpbin()), 120_000);

  it("treats an application's occasional 404 as a fact", async () => {
    await get('/get');
    await get('/missing');
    await isClean('svc/httpbin');
    expect((await why(c, 'svc/httpbin'))?.facts?.join()).toMatch(/missing` got 404.*It served 1 other request/);
  });

  it.each([
    [
      'VirtualService',
      `{hosts: [httpbin], http: [{match: [{uri: {exact: /a}}], ${toApi}}]}`,
      '/ip',
      /NR.*exactly `\/a`/,
    ],
    ['VirtualService', `{hosts: [httpbin], http: [{timeout: 1s, ${toApi}}]}`, '/delay/3', /504.*timeout of 1s/],
    ['VirtualService', '{hosts: [httpbin], http: [{redirect: {uri: /a}}]}', '/a', /redirect loop/],
    [
      'VirtualService',
      `{hosts: [httpbin], http: [{fault: {abort: {httpStatus: 503, percentage: {value: 100}}}, retries: {attempts: 3}, ${toApi}}]}`,
      '/ip',
      /503 with the flag FI.*retries do not repeat an injected abort/,
    ],
    ['AuthorizationPolicy', '{rules: [{to: [{operation: {paths: [/a]}}]}]}', '/ip', /403.*the rule requires "\/a"/],
    ['PeerAuthentication', '{mtls: {mode: STRICT}}', '/ip -H "Host: a.test"', /Host header was `a.test`.*STRICT/],
    [
      'Sidecar',
      '{outboundTrafficPolicy: {mode: REGISTRY_ONLY}, egress: [{hosts: [istio-system/*]}]}',
      '/ip',
      /blocked it/,
    ],
  ])('explains a failure under a %s until that is deleted: %s', async (kind, spec, path, cause) => {
    await configure(kind, spec);
    await get(path);
    const diagnosis = await why(c, `${kind}/x`);
    expect(diagnosis?.warning).toBe(true);
    expect([diagnosis?.sentence, ...(diagnosis ? otherFindings(diagnosis) : [])].join(' ')).toMatch(cause);
    expect((await why(c, 'deploy/curl'))?.warning).toBe(true);
    await c.ok(`kubectl delete ${kind} x`);
    await isClean('deploy/curl');
  });

  it('suggests declaring a port as TCP if its traffic is not HTTP', async () => {
    const ip = await c.ok('kubectl get pods -l app=httpbin -o jsonpath={..status.podIP}');
    async function send() {
      const { readable, writable } = await c.dial(ip, 8080);
      await c.run(writable.getWriter().write(new TextEncoder().encode('*1\r\n$4\r\nPING\r\n\r\n')));
      return new TextDecoder().decode((await c.run(readable.getReader().read())).value);
    }
    expect(await send()).toContain('envoy');
    await follow('svc/httpbin', /DPE.*has the name `http`/);
    expect(await send()).not.toContain('envoy');
  });

  it("suggests creating a Gateway's Secret, and binding routes to the mesh", async () => {
    const { cert, key } = await issueCertificate('a.test');
    c.files.set('tls.crt', cert);
    c.files.set('tls.key', key);
    const server =
      '{port: {number: 443, name: https, protocol: HTTPS}, hosts: ["*"], tls: {mode: SIMPLE, credentialName: a}}';
    await configure('Gateway', `{selector: {istio: ingressgateway}, servers: [${server}]}`);
    await follow('gateway.networking.istio.io/x', /no Secret `a`/);
    await c.ok(
      `kubectl patch svc httpbin --type=json -p '[{"op":"replace","path":"/spec/ports/0/name","value":"http"}]'`,
    );
    await configure('VirtualService', '{hosts: [httpbin], gateways: [x], http: [{directResponse: {status: 202}}]}');
    expect((await get('/get')).status).toBe(200);
    await follow('vs/x', /gateways lacks `mesh`/);
    await c.eventually(async () => expect((await get('/get')).status).toBe(202));
  });

  it('serves HTTP/1.0, and warns that real Istio does not', async () => {
    const ip = await c.ok('kubectl get pods -l app=httpbin -o jsonpath={..status.podIP}');
    const { readable, writable } = await c.dial(ip, 8080);
    await c.run(writable.getWriter().write(new TextEncoder().encode('GET /get HTTP/1.0\r\nHost: httpbin\r\n\r\n')));
    expect(new TextDecoder().decode((await c.run(readable.getReader().read())).value)).toContain(' 200 ');
    await c.eventually(async () => expect((await why(c, 'svc/httpbin'))?.sentence).toMatch(/HTTP\/1\.0 request.*426/));
    await c.ok('kubectl delete events --field-selector reason=FailsOnRealCluster');
  });
});

it("suggests a working fix for an HTTPRoute's Service parent without a group", async () => {
  await c.ok('addons enable gateway-api');
  const spec = {
    parentRefs: [{ kind: 'Service', name: 'curl' }],
    rules: [{ backendRefs: [{ name: 'httpbin', port: 8000 }] }],
  };
  await c.apply({ apiVersion: 'gateway.networking.k8s.io/v1', kind: 'HTTPRoute', metadata: { name: 'x' }, spec });
  await follow('httproute/x', /the default group/);
});

it('suggests repairing the add-on if istiod was deleted', async () => {
  await c.ok('kubectl delete deployment istiod -n istio-system');
  await follow('vs/x', /istiod does not exist/);
});

it('reports that istiod is down, and still reads proxies', async () => {
  await c.ok('kubectl scale deployment istiod -n istio-system --replicas=0');
  await c.eventually(() => fails('istioctl ps', 1, 'no running Istio pods'));
  await fails('istioctl analyze', 79, 'istiod is scaled to zero');
  expect(await why(c, 'vs/web')).toMatchObject({
    warning: true,
    sentence: expect.stringContaining('last configuration'),
  });
  await prints('istioctl pc all deploy/web', /outbound\|80\|a\|web/);
});

it("deletes the user's objects only with --purge", async () => {
  await fails('istioctl uninstall -y', 1, 'at least one of');
  await fails('istioctl uninstall -y --revision default', 1, 'istioctl uninstall --purge');
  await c.ok('istioctl uninstall -y --purge');
  expect(await c.ok('kubectl get crds,mutatingwebhookconfigurations')).not.toContain('istio');
});
