import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { localImageReason } from '../../../../src/kubernetes/api/portability.ts';
import { alarms, banner, why } from '../../support/diagnoses.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';

vi.setConfig({ testTimeout: 300_000, hookTimeout: 300_000 });

let c: AddonCluster;
beforeAll(async () => {
  c = await startAddonCluster({ addons: ['knative-serving'] });
  await c.ok('kn service create app --image ghcr.io/knative/autoscale-go --scale-window 20s');
});
afterAll(() => c?.stop());

const diagnosed = (state: string, sentence: RegExp, target = 'ksvc/app') =>
  c.eventually(async () => {
    const result = await why(c, target);
    expect(result).toMatchObject({ state, sentence: expect.stringMatching(sentence) });
    return result!;
  }, 60_000);

test('gives the reasons for not scaling down, and raises no alarm at zero', async () => {
  const request = c.ok('curl -s "$(kn service describe app -o url)?sleep=4000"');
  await diagnosed('ok', /1 ready pod, and is not scaling down because it is receiving requests/);
  await request;
  await c.sleep(4000);
  await diagnosed('ok', /stable window of 20s still contains requests\. Without new requests, that ends in \d+ s/);
  expect(await alarms(c, 'ksvc,cfg,rt,rev,kpa,sks')).toEqual([]);
  await c.sleep(100_000);
  await diagnosed('ok', /`app-00001` is scaled to zero/);
  expect(await alarms(c, 'ksvc,cfg,rt,rev,kpa,sks')).toEqual([]);
});

test.each([
  ['activator -n knative-serving', /cannot start.*`activator` Deployment is scaled to zero/],
  ['3scale-kourier-gateway -n kourier-system', /No request reaches/],
])('an idle Service is stuck without %s', async (deployment, sentence) => {
  await c.ok(`kubectl scale deploy ${deployment} --replicas=0`);
  const { fix } = await diagnosed('stuck', sentence);
  expect((await banner(c))?.key?.name).toBe('app');
  await c.ok(fix!.command!);
  await diagnosed('ok', /while a pod starts\.$/);
});

test('a controller at zero replicas is a warning until a change waits for it', async () => {
  await c.ok('kubectl scale deploy controller -n knative-serving --replicas=0');
  await c.sleep(5000);
  expect((await diagnosed('ok', /`controller` Deployment is scaled to zero/)).warning).toBe(true);
  await c.ok('kn service update app --scale-min 1 --no-wait');
  const { fix } = await diagnosed('stuck', /not processed its latest change.*scaled to zero/);
  await c.ok(`${fix?.command} && kn service wait app`);
  await diagnosed('ok', /because min-scale is 1/);
});

test('a missing component is repaired by the suggested command', async () => {
  await c.ok('kubectl delete deploy controller -n knative-serving');
  await c.ok((await diagnosed('ok', /does not exist/)).fix!.command!);
  await c.eventually(async () => expect((await why(c, 'ksvc/app'))?.warning).toBeFalsy());
});

test('a request that timed out is reported until a new Revision serves', async () => {
  await c.ok('kn service create slow --image ghcr.io/knative/autoscale-go --timeout 2');
  const request = (ms: number) => c.ok(`curl -s "$(kn service describe slow -o url)?sleep=${ms}"`);
  await request(5000);
  await diagnosed('ok', /got 504.*did not respond within its timeoutSeconds of 2/, 'ksvc/slow');
  await c.ok('kn service update slow --timeout 60 --scale-target 1');
  expect((await why(c, 'ksvc/slow'))?.warning).toBeFalsy();
  await request(30_000);
  expect((await why(c, 'ksvc/slow'))?.facts?.join()).toContain('aims for 70% of the configured 1 per pod');
  await c.ok('kn service delete slow');
});

test('a request with an unknown Host is reported until the Service has served one', async () => {
  const address = '$(kubectl get svc -n kourier-system kourier -o jsonpath={.status.loadBalancer.ingress[0].ip})';
  await c.ok(`curl -s http://${address}/`);
  expect((await diagnosed('ok', /got 404.*No route on that port has the host/)).warning).toBe(true);
  await c.ok('sleep 1 && curl -s "$(kn service describe app -o url)"');
  expect((await why(c, 'ksvc/app'))?.warning).toBeFalsy();
});

test('traffic to a missing Revision', async () => {
  await c.ok('kn service update app --traffic @latest=60,app-v9=40 --no-wait');
  for (const target of ['ksvc/app', 'route/app']) {
    const { facts } = await diagnosed(
      'stuck',
      /traffic\[1\] names the Revision `app-v9`, which does not exist/,
      target,
    );
    expect(facts).toContain('The traffic split in effect is 100% to app-00002.');
  }
  await c.ok('kn service update app --traffic @latest=100');
});

test('a failed Revision keeps its cause, but leaves the banner once it is replaced', async () => {
  await c.ok('kn service update app --request cpu=900 -a serving.knative.dev/progress-deadline=20s --no-wait');
  await diagnosed('stuck', /`app-00003` failed \(Unschedulable\).*cpu/i);
  await c.sleep(10_000);
  expect((await banner(c))?.key?.name).toBe('app');
  await c.ok('kn service update app --request cpu-');
  await c.eventually(async () => expect(await banner(c)).toBeUndefined(), 5000);
  await c.sleep(60_000);
  await diagnosed('stuck', /not ready \(Unschedulable\).*Insufficient cpu/, 'rev/app-00003');
  expect(await banner(c)).toBeUndefined();
});

test('a local image gets a warning, unless Knative does not resolve its tag', async () => {
  for (const [name, image] of Object.entries({ skipped: 'dev.local/nginx', local: 'nginx' })) {
    await c.ok(`kn service create ${name} --image ${image} --no-wait`);
    const pod = await c.eventually(() =>
      c.ok(`kubectl get pods -l serving.knative.dev/service=${name} -o jsonpath={.items[0].metadata.name}`),
    );
    // A hollow node has no local images, so this stands in for its kubelet's Event.
    const involvedObject = {
      kind: 'Pod',
      namespace: 'default',
      name: pod,
      fieldPath: 'spec.containers{user-container}',
    };
    await c.apply({ apiVersion: 'v1', kind: 'Event', metadata: { name }, reason: localImageReason, involvedObject });
  }
  await c.sleep(5000);
  const report = async (name: string) => JSON.stringify(await why(c, `ksvc/${name}`));
  expect(await report('local')).toContain('failed to resolve image to digest');
  expect(await report('skipped')).not.toContain('failed to resolve image to digest');
  await c.ok('kn service delete local skipped');
});

test('a DomainMapping without a claim', async () => {
  await c.ok('kn domain create app.example --ref app');
  await c.ok((await diagnosed('stuck', /No ClusterDomainClaim/, 'dm/app.example')).fix!.command!);
  await diagnosed('ok', /It maps http:\/\/app.example/, 'dm/app.example');
});

test('autoscaling settings outside the annotations of the template', async () => {
  const setting = 'ksvc app autoscaling.knative.dev/min-scale';
  await c.ok(`kubectl label ${setting}=2`);
  await c.ok((await diagnosed('ok', /is in metadata.labels, where it has no effect/)).fix!.command!);
  await diagnosed('ok', /min-scale is 2/);

  expect((await c.sh(`kubectl annotate ${setting}=3`)).hints.join()).toContain('belongs in the template');
  await c.ok('kubectl delete validatingwebhookconfigurations --all');
  await c.eventually(() => c.ok(`kubectl annotate ${setting}=3`));
  await c.ok((await diagnosed('ok', /is in metadata.annotations, where it has no effect/)).fix!.command!);
  await diagnosed('ok', /min-scale is 3/);
});
