// An experiment knows no controller's timers, and so also waits for one that is added later.

import { expect, onTestFinished, test, vi } from 'vitest';
import { pods } from '../../../kubernetes/client/index.ts';
import { controllers } from '../../../kubernetes/controllers/registry.ts';
import { type InitController, together } from '../../../kubernetes/controllers/shared/context.ts';
import { keyOf } from '../scenario.ts';
import { barePod, deployment, scenarioOf, service } from '../testing/scenarios.ts';
import { createSimulator } from './create-simulator.ts';

const delaySeconds = 2900;

/** Long after a pod without an owner is gone, creates it again. */
const initReviver: InitController = ({ env, client, informers }) => {
  informers.of(pods).addHandler({
    onDelete({ metadata: { namespace, name, labels, annotations, ownerReferences }, spec }) {
      if (ownerReferences) return;
      const pod = { metadata: { namespace, name, labels, annotations }, spec };
      env.clock.after(delaySeconds * 1000, () => void client.create(pods, pod));
    },
  });
  return { run: async () => {} };
};

/** Adds it to a controller that runs in every scenario. */
function addReviver(): void {
  const name = 'pod-garbage-collector-controller';
  const initOriginal = controllers[name]!;
  const spy = vi
    .spyOn(controllers, name)
    .mockImplementation((context) => together(initOriginal(context), initReviver(context)));
  onTestFinished(() => spy.mockRestore());
}

const livenessProbe = { httpGet: { path: '/', port: 80 }, periodSeconds: 1, failureThreshold: 1 };

test.each([
  ['an idle cluster', []],
  ['a cluster with a crash loop', [deployment('crashing', { container: { livenessProbe } })]],
])('waits for a new, unmarked timer of a controller in %s', async (_, others) => {
  addReviver();
  const simulator = createSimulator();
  await simulator.load(scenarioOf([barePod('web'), service('web'), ...others]));
  const web = { namespace: 'default', name: 'web' };
  const outcomes = await simulator.experiment({ seed: 1 }, [{ type: 'deletePod', workload: { ...web, kind: 'Pod' } }]);
  const outcome = outcomes[keyOf({ ...web, kind: 'Service' })]!;
  expect(outcome).toMatchObject({ verdict: 'down', staysDown: false });
  expect(outcome.downSeconds - delaySeconds).toSatisfy((seconds) => seconds >= 0 && seconds < 30);
  const before = await simulator.experiment({ seed: 1 }, []);
  expect(Object.values(before).filter(({ verdict }) => verdict === 'stuck')).toHaveLength(others.length);
});
