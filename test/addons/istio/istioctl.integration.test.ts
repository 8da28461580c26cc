// istioctl and the mesh's diagnoses on one cluster, from installation to removal.

import { afterAll, beforeAll, expect, it } from 'vitest';
import { alarms, banner, why } from '../support/diagnoses.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';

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
  await c.ok('kubectl label namespace default istio-injection=enabled');
  await prints('istioctl analyze', /IST0103/);
  await c.ok(`${(await why(c, 'deploy/old'))?.fix?.command} && kubectl rollout status deployment old`);
  await prints('istioctl analyze 2>&1', /No validation issues/);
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
