// Conformance: what kubectl does with workloads. Our own tests of the same behaviours, named as the official ones.

import { expect, test } from 'vitest';
import { useCluster } from '../support/cluster.ts';
import { allReady, bare, core, kitOf, template } from '../support/workloads.ts';

const cluster = useCluster();
const { must, until } = cluster;
const { kubectl, podsWhen } = kitOf(cluster);

/** A ReplicationController with one ready pod. */
async function controller(): Promise<{ ns: string; pod: string }> {
  const ns = await cluster.namespace();
  const spec = { replicas: 1, selector: { app: 'agnhost' }, template: template('agnhost') };
  await must(201, 'POST', core(ns, 'replicationcontrollers'), { metadata: { name: 'agnhost-primary' }, spec });
  const [pod] = await podsWhen(ns, 'agnhost', allReady(1));
  return { ns, pod: pod.metadata.name };
}

test('Kubectl client Kubectl describe should check if kubectl describe prints relevant information for rc and pods', async () => {
  const { ns, pod } = await controller();
  const ofPod = await kubectl(ns, `describe pod ${pod}`);
  for (const line of [
    `Namespace: +${ns}`,
    'Status: +Running',
    'IP: +10\\.',
    'Controlled By: +ReplicationController/agnhost-primary',
    'Image: +nginx:1.26',
  ])
    expect(ofPod).toMatch(new RegExp(line));
  const ofController = await kubectl(ns, 'describe rc agnhost-primary');
  for (const line of [
    'Selector: +app=agnhost',
    'Replicas: +1 current / 1 desired',
    'Pods Status: +1 Running / 0 Waiting / 0 Succeeded / 0 Failed',
    'SuccessfulCreate',
  ])
    expect(ofController).toMatch(new RegExp(line));
  expect(await kubectl(ns, `describe namespace ${ns}`)).toMatch(/Status: +Active/);
  expect(await kubectl(ns, 'describe nodes')).toMatch(/Non-terminated Pods:/);
});

test('Kubectl client Kubectl expose should create services for rc', async () => {
  const { ns } = await controller();
  const reaches = (name: string, port: number) =>
    until(`${core(ns, 'endpoints')}/${name}`, ({ body }) => body.subsets?.[0].ports[0].port === port);
  await kubectl(ns, 'expose rc agnhost-primary --name=rm2 --port=1234 --target-port=6379');
  await reaches('rm2', 6379);
  await kubectl(ns, 'expose service rm2 --name=rm3 --port=2345 --target-port=6379');
  await reaches('rm3', 6379);
  expect((await must(200, 'GET', `${core(ns, 'services')}/rm3`)).spec.ports[0].port).toBe(2345);
});

test('Kubectl client Kubectl label should update the label on a resource', async () => {
  const { ns, pod } = await controller();
  await kubectl(ns, `label pods ${pod} testing-label=testing-label-value`);
  expect(await kubectl(ns, `get pod ${pod} -L testing-label`)).toContain('testing-label-value');
  await kubectl(ns, `label pods ${pod} testing-label-`);
  expect(await kubectl(ns, `get pod ${pod} -L testing-label`)).not.toContain('testing-label-value');
});

test('Kubectl client Kubectl patch should add annotations for pods in rc', async () => {
  const { ns, pod } = await controller();
  await kubectl(ns, `patch pod ${pod} -p '{"metadata":{"annotations":{"x":"y"}}}'`);
  expect((await must(200, 'GET', `${core(ns, 'pods')}/${pod}`)).metadata.annotations['x']).toBe('y');
});

test("Kubectl client Kubectl replace should update a single-container pod's image", async () => {
  const ns = await cluster.namespace();
  await kubectl(ns, 'run e2e-test-httpd-pod --image=httpd --labels=app=httpd');
  await podsWhen(ns, 'httpd', allReady(1));
  const pod = await kubectl(ns, 'get pod e2e-test-httpd-pod -o json');
  await kubectl(ns, 'replace -f pod.json', {
    'pod.json': pod.replaceAll('"httpd"', '"busybox"').replace('"app": "busybox"', '"app": "httpd"'),
  });
  expect(await kubectl(ns, "get pod e2e-test-httpd-pod -o jsonpath='{.spec.containers[0].image}'")).toBe('busybox');
});

test('Kubectl client Kubectl run pod should create a pod from an image when restart is Never', async () => {
  const ns = await cluster.namespace();
  await kubectl(ns, 'run once --restart=Never --image=httpd');
  const { spec } = await must(200, 'GET', `${core(ns, 'pods')}/once`);
  expect([spec.restartPolicy, spec.containers[0].image]).toEqual(['Never', 'httpd']);
});

test('Kubectl client Kubectl server-side dry-run should check if kubectl can dry-run update Pods', async () => {
  const ns = await cluster.namespace();
  await must(201, 'POST', core(ns, 'pods'), bare('kept'));
  await kubectl(ns, `patch pod kept --dry-run=server -p '{"spec":{"containers":[{"name":"c","image":"busybox"}]}}'`);
  expect((await must(200, 'GET', `${core(ns, 'pods')}/kept`)).spec.containers[0].image).toBe('nginx:1.26');
});

test('rollout undo restores the change cause of the revision', async () => {
  const ns = await cluster.namespace();
  const step = async (command: string) => {
    await kubectl(ns, command);
    await kubectl(ns, 'rollout status deploy/shop');
    return kubectl(ns, 'rollout history deploy/shop');
  };
  await step('create deploy shop --image=nginx:1.22 --replicas=0');
  await step('set image deploy/shop nginx=nginx:1.26');
  await step('annotate deploy/shop kubernetes.io/change-cause=newer');
  expect(await step('rollout undo deploy/shop')).toMatch(/\n2 +newer\n3 +<none>\n/);
  expect(await step('rollout undo deploy/shop')).toMatch(/\n3 +<none>\n4 +newer\n/);
});

test('rollout tells revisions above 2^53 apart', async () => {
  const ns = await cluster.namespace();
  const [first, second, third] = ['3546343826724305832', '3546343826724305833', '3546343826724305834'];
  await kubectl(ns, 'create deploy shop --image=nginx:1.22 --replicas=0');
  await kubectl(ns, 'rollout status deploy/shop');
  await kubectl(ns, `annotate rs --all --overwrite deployment.kubernetes.io/revision=${first}`);
  await kubectl(ns, 'set image deploy/shop nginx=nginx:1.26');
  await kubectl(ns, 'rollout status deploy/shop');
  await kubectl(ns, `rollout status deploy/shop --revision=${second}`);
  expect(await kubectl(ns, `rollout history deploy/shop --revision=${second}`)).toContain('nginx:1.26');
  await kubectl(ns, `rollout undo deploy/shop --to-revision=${first}`);
  await kubectl(ns, 'rollout status deploy/shop');
  expect((await kubectl(ns, 'rollout history deploy/shop')).match(/^\d+/gm)).toEqual([second, third]);
});
