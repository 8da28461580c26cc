import { expect, test } from 'vitest';
import { deploymentNamed, serviceNamed } from '../../testing/reports.ts';
import { causeText } from './index.ts';

const object = deploymentNamed('db');

test.each(['singleReplica', 'tooFewReplicas', 'budgetBlocks'] as const)(
  '%s warns that more replicas do not copy data',
  (type) => {
    const caveat = 'only if the application itself replicates its data';
    expect(causeText({ type, object, keepsData: true })).toContain(caveat);
    expect(causeText({ type, object, keepsData: false })).not.toContain(caveat);
  },
);

test("a StatefulSet's pod on a lost node is by design, and can be accepted", () => {
  const explanation = causeText({ type: 'statefulPodOnLostNode', object });
  expect(explanation).toMatch(/^By design/);
  expect(explanation).toMatch(/administrator.*--accept/);
});

test('a Service for peer discovery names the one for clients', () => {
  const cause = { type: 'publishNotReadyAddresses', object: serviceNamed('peers'), isForPeers: true } as const;
  expect(causeText({ ...cause, clientService: serviceNamed('db') })).toContain('Service db offers clients');
});
