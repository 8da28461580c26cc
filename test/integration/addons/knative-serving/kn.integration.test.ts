import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { KnativeService } from '../../../../src/addons/knative-serving/api/types.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';

vi.setConfig({ testTimeout: 300_000, hookTimeout: 300_000 });

const image = '--image ghcr.io/knative/helloworld-go';
let c: AddonCluster;
beforeAll(async () => {
  c = await startAddonCluster({ addons: [] });
});
afterAll(() => c?.stop());

const service = (name: string) => c.get<KnativeService>(`ksvc ${name}`);

test('suggests the add-on, and quickstart enables it', async () => {
  for (const line of ['kn service list', `kn service create web ${image}`]) {
    const { stderr, hints } = await c.sh(line);
    expect(stderr).toContain('no or newer Knative Serving API found');
    expect(hints.join()).toContain('addons enable knative-serving');
  }
  await c.ok('kn quickstart kind');
  expect(await c.ok('kn ksvc ls')).toBe('No services found.\n');
  expect(await c.ok('kn help service create')).toMatch(/-e, --env stringArray +Environment/);
  expect(await c.ok('kn version')).toContain('serving.knative.dev/v1');
});

test('creates, tags and splits', async () => {
  expect(await c.ok(`kn service create web ${image} -e TARGET=blue --revision-name blue`)).toMatch(
    /^Creating service 'web' in namespace 'default':\n\n.*\ds Ready to serve.\n\nService 'web' created to latest revision 'web-blue' is available at URL:\nhttp:\S+\n$/s,
  );
  await c.ok("kn service update web -e TARGET=green --revision-name 'v{{.Generation}}' --traffic web-blue=80");
  expect(await c.ok('kn service update web --tag web-blue=old,new')).toContain("'web-v2' (unchanged)");
  expect(await c.ok('kn revision list -s web')).toMatch(/web-v2 +web +20% +new +2 .*\nweb-blue +web +80% +old +1 /);
  expect(await c.ok('curl -s http://old-web.default.127.0.0.1.sslip.io')).toBe('Hello blue!\n');
  await c.ok('kn service update web --untag new --traffic old=30%');
  expect((await service('web')).spec.traffic).toEqual([
    { revisionName: 'web-blue', latestRevision: false, percent: 30, tag: 'old' },
    { revisionName: 'web-v2', latestRevision: false, percent: 70 },
  ]);
});

test('lists and describes', async () => {
  expect(await c.ok('kn service list -A --no-headers')).toMatch(/^default +web +http\S+ +web-v2 +\w+ +3 OK \/ 3 +True/);
  expect(await c.ok('kn routes list web -o name')).toBe('route.serving.knative.dev/web\n');
  expect(await c.ok('kn service describe web')).toMatch(
    /\n {3}70% {2}web-v2 \(current @latest\) \[2\] \(\w+\)\n {8}Image: {5}ghcr/,
  );
  expect(await c.ok('kn route describe web')).toMatch(/30% {2}web-blue #old\n +URL: {2}http:\/\/old-web/);
  expect(await c.ok('kn revision describe web-blue -v')).toMatch(/Env: +TARGET=blue.*Traffic: +30%.*\+\+ Ready/s);
});

test.each([
  ['service create x', 'requires the image name'],
  [`service create web ${image}`, 'already exists and no --force'],
  ['service update web', 'flag(s) not set'],
  ['service update nope -e A=b', '"nope" not found'],
  ['service update web -e A=b', 'without a name change'],
  ['service update web -e A=b -e A=c', 'has been duplicate'],
  ['service update web --traffic old=60,@latest=60', 'sum to 120'],
  ['service update web --traffic old=10,@latest=10', 'remaining traffic: 80%'],
  ['service update web --traffic old=half', 'error converting given half'],
  ['service update web --tag @latest=old', "add flag '--untag old'"],
  ['service update web --untag x', 'tag(s) x not present'],
  ['service update web --scale 1-3', 'format x..y or x'],
  ['service update web --port http', 'is not valid'],
  ['service update web --limit memory=1GB', 'quantit'],
  ['service update web --wait --no-wait', 'only one of'],
  ['service update web --annotation-service autoscaling.knative.dev/target=1', "using '--annotation-revision'"],
  ['service update web --toleration x', '--toleration is not supported'],
  ['service update web --bogus', "unknown flag: --bogus for 'kn service update'"],
  ['service delete ""', 'may not be empty'],
  ['service delete ..', 'invalid resource name'],
  ['service delete web --as nobody', 'forbidden'],
  ['service get', "unknown sub-command 'get'"],
  ['broker create x --class y', 'Eventing is not part'],
  ['func deploy', 'need an image build'],
])('kn %s fails without changing the Service', async (line, message) => {
  const { spec } = await service('web');
  expect(await c.sh(`kn ${line}`)).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
  expect((await service('web')).spec).toEqual(spec);
});

test('sets and removes template fields', async () => {
  await c.ok('kubectl create configmap settings --from-literal k=v');
  await c.ok(`kn service create full ${image} -p http1:9000 --env-value-from A=cm:settings:k -e B=1,2=3 \
    --env-from cm:settings --mount /data=cm:settings --request cpu=10m,memory=8Mi --scale 1..2 --timeout 20 \
    --concurrency-limit 4 -a autoscaling.knative.dev/target=3 -l team=a --cluster-local \
    --probe-readiness http:::/ --probe-readiness-opts PeriodSeconds=2`);
  expect((await service('full')).spec.template.spec).toMatchObject({
    timeoutSeconds: 20,
    volumes: [{ configMap: { name: 'settings' } }],
    containers: [{ readinessProbe: { httpGet: { path: '/' }, periodSeconds: 2 } }],
  });
  expect((await c.ok('kn revision describe full-00001')).replace(/\s+/g, ' ')).toContain(
    'Port: 9000 Env: A=[ref], B=1,2=3 EnvFrom: cm:settings Scale: 1 ... 2 Concurrency: Limit: 4 Target: 3 Memory: 8Mi CPU: 10m',
  );
  expect(await c.ok('kn service describe full -o url')).toBe('http://full.default.svc.cluster.local\n');
  expect(await c.ok('kn service update full --no-cluster-local')).toContain('No new revision');
  await c.ok('kn service update full -e A- --env-from cm:settings- --mount /data- --request cpu- -l team-');
  const { metadata, spec } = await service('full');
  expect(metadata.labels).toBeUndefined();
  expect(JSON.stringify(spec)).not.toMatch(/settings|cpu|team|\/data/);
  await c.sleep(2000);
  expect(await c.ok('kn revision delete --prune full')).toBe("Revision 'full-00001' deleted in namespace 'default'.\n");
});

test('applies and replaces', async () => {
  const apply = `kn service apply api ${image}`;
  expect(await c.ok(`${apply} -e TARGET=a --scale-max 2`)).toContain("created to latest revision 'api-00001'");
  expect(await c.ok(`${apply} -e TARGET=a --scale-max 2`)).toContain('No changes to apply');
  expect(await c.ok(apply)).toContain("applied to latest revision 'api-00002'");
  expect(JSON.stringify((await service('api')).spec)).not.toMatch(/TARGET|max-scale/);
  await c.ok('kn service describe api -o yaml > api.yaml');
  expect(await c.ok('kn service create --force -f api.yaml -e TARGET=file')).toContain('replaced to latest');
  expect(await c.ok('curl -s $(kn service describe api -o url)')).toBe('Hello file!\n');
});

test('a wait ends on failure, timeout or Ctrl-C', async () => {
  const failed = await c.sh(`kn service create big ${image} --request cpu=900`);
  expect(failed.stderr).toMatch(/^Error: Revision(Failed|Missing): /);
  expect(failed.hints.join()).toContain('why ksvc/big');
  const wait = 'kn service wait big --wait-window 60';
  expect((await c.sh(`${wait} --wait-timeout 3`)).stderr).toContain('not ready after 3 seconds');
  const interrupt = new AbortController();
  const waiting = c.sh(wait, undefined, interrupt.signal);
  await c.sleep(1000);
  interrupt.abort();
  expect((await waiting).code).toBe(130);
});

test('manages domain mappings', async () => {
  await c.ok('kn domain create shop.example --ref web && kn domain update shop.example --ref kroute:api');
  expect(await c.ok('kn domain describe shop.example')).toMatch(/Kind: +Route\n +Name: +api/);
  expect(await c.ok('kn domain list')).toMatch(/KSVC\nshop.example .* api\n/);
  expect(await c.ok('kn domain delete shop.example')).toContain("'shop.example' deleted");
});

test('deletes the other Services when one is missing', async () => {
  expect(await c.sh('kn service delete nope web --wait')).toMatchObject({
    code: 1,
    stdout: "Service 'web' successfully deleted in namespace 'default'.\n",
  });
  await c.ok('kn service delete --all');
  expect(await c.ok('kn service list')).toBe('No services found.\n');
});

test('kubectl forgets the kinds of a disabled add-on', async () => {
  await c.ok('kubectl get all && addons disable knative-serving --delete-resources');
  expect(await c.sh('kubectl get all -o name')).toMatchObject({ code: 0, stderr: '' });
  expect((await c.sh('kubectl get ksvc')).stderr).toContain(`doesn't have a resource type "ksvc"`);
});
