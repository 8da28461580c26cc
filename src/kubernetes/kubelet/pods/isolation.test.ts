// A pod does not start without the isolation that it asks for, except on a hollow node.

import { beforeAll, expect, test, vi } from 'vitest';
import { createHollowNode } from '../../../nodes/hollow/index.ts';
import { pods, runtimeClasses } from '../../client/resources.ts';
import { optionsOf } from '../service/configuration.ts';
import { configurationFlags, parseFlags } from '../service/flags.ts';
import { boundPod, NodeWorld } from '../testing/node-world.ts';

let world: NodeWorld;

beforeAll(async () => {
  world = await NodeWorld.start();
  const env = world.simulation.env('machine');
  const { runtime, os } = createHollowNode(env);
  const version = await world.call(runtime.version());
  runtime.version = async () => ({ ...version, runtimeName: 'docker' });
  await world.node('node-1', { kubelet: { runtime, os } });
  await world.node('node-2');
  for (const handler of ['runsc', 'runc']) await world.create(runtimeClasses, { metadata: { name: handler }, handler });
});

const appArmor = (type: string) => ({ securityContext: { appArmorProfile: { type } } });
const volumes = [{ name: 'data', emptyDir: {} }];
const mount = (recursiveReadOnly: string) => ({
  volumeMounts: [{ name: 'data', mountPath: '/data', readOnly: true, recursiveReadOnly }],
});

async function phaseOn(nodeName: string, name: string, container: object, spec: object) {
  await world.create(pods, boundPod(name, { image: 'nginx', ...container }, { ...spec, nodeName }));
  await world.simulation.run(10_000);
  return (await world.pod(name)).status?.phase;
}

test.each([
  ['users', {}, { hostUsers: false }, /FailedCreatePodSandBox .*does not support user namespaces/],
  ['handler', {}, { runtimeClassName: 'runsc' }, /FailedCreatePodSandBox .*no runtime for "runsc" is configured/],
  ['pod-profile', {}, appArmor('RuntimeDefault'), /Failed .*apparmor is not supported/],
  ['own-profile', appArmor('RuntimeDefault'), appArmor('Unconfined'), /Failed .*apparmor is not supported/],
  ['groups', {}, { securityContext: { supplementalGroupsPolicy: 'Strict' } }, /Failed .*without runAsGroup/],
  ['recursive', mount('Enabled'), { volumes }, /Failed .*volume "data" requested recursive read-only mode/],
])('%s: the pod waits', async (name, container, spec, event) => {
  expect(await phaseOn('node-1', name, container, spec)).toBe('Pending');
  expect((await world.events(name)).join('\n')).toMatch(event);
  expect(await phaseOn('node-2', `${name}-hollow`, container, spec)).toBe('Running');
});

test('a pod that asks for nothing that is missing runs', async () => {
  const container = { ...appArmor('Unconfined'), ...mount('IfPossible') };
  const spec = { ...appArmor('RuntimeDefault'), hostUsers: true, runtimeClassName: 'runc', volumes };
  expect(await phaseOn('node-1', 'ordinary', container, spec)).toBe('Running');
});

test("the kubelet's seccompDefault confines a container unless it names a profile", async () => {
  const layers = [...parseFlags(['--seccomp-default'])].map(([name, value]) => configurationFlags[name]?.(value));
  const kubelet = optionsOf(Object.assign({}, ...layers), { cpu: 1, memoryBytes: 2 ** 30 });
  const { hollow } = await world.node('node-3', { kubelet });
  const createContainer = vi.spyOn(hollow.runtime, 'createContainer');
  await phaseOn('node-3', 'default-profile', {}, {});
  await phaseOn('node-3', 'unconfined', {}, { securityContext: { seccompProfile: { type: 'Unconfined' } } });
  const profiles = createContainer.mock.calls.map(([, config]) => config.securityContext.seccomp);
  expect(profiles).toEqual([{ type: 'RuntimeDefault' }, undefined]);
});
