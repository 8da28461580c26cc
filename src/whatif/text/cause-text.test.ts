import { expect, test } from 'vitest';
import { deploymentNamed, serviceNamed } from '../testing/reports.ts';
import { causeWords } from './cause-text.ts';

const object = deploymentNamed('db');

test.each(['singleReplica', 'tooFewReplicas', 'budgetBlocks', 'rolloutDeadlock'] as const)(
  '%s recommends replicas of a workload with data only if it replicates them',
  (type) => {
    const caveat = 'only if the application itself replicates its data';
    expect(causeWords({ type, object, keepsData: true }).advice).toContain(caveat);
    expect(causeWords({ type, object, keepsData: false }).advice).not.toContain(caveat);
  },
);

test("a StatefulSet's pod on a lost node is by design, and can be accepted", () => {
  const { explanation, advice } = causeWords({ type: 'statefulPodOnLostNode', object });
  expect(explanation).toMatch(/^By design/);
  expect(advice).toMatch(/administrator.*--accept.*Deployment is an alternative only if/);
});

test('a Service for peer discovery is not told to change', () => {
  const cause = { type: 'publishNotReadyAddresses', object: serviceNamed('peers'), isForPeers: true } as const;
  expect(causeWords({ ...cause, clientService: serviceNamed('db') }).advice).toBe(
    'Keep it, and let clients use Service db.',
  );
});
