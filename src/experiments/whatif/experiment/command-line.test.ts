import { expect, it } from 'vitest';
import type { Disruption } from '../report.ts';
import { barePod, deployment, scenarioOf } from '../testing/scenarios.ts';
import { commandLineOf } from './command-line.ts';

const workload = { kind: 'Deployment', namespace: 'default', name: 'web' };

it.each<[Disruption, string | undefined]>([
  [{ type: 'deletePod', workload }, 'kubectl delete $(kubectl get pods -l app=web -o name | head -n 1)'],
  [{ type: 'deletePod', workload: { kind: 'Pod', namespace: 'default', name: 'tool' } }, 'kubectl delete pod tool'],
  [{ type: 'drainNode', node: 'a' }, 'kubectl drain a --ignore-daemonsets --delete-emptydir-data --force'],
  [{ type: 'loseZone', zone: 'z', nodes: ['a', 'b'] }, 'minikube node stop a; minikube node stop b'],
  [{ type: 'rollout', workload: { ...workload, namespace: 'shop' } }, 'kubectl rollout restart deployment/web -n shop'],
  [{ type: 'loseControlPlane' }, undefined],
])('gives the command for %j', (disruption, line) => {
  expect(commandLineOf(disruption, scenarioOf([deployment('web'), barePod('tool')]))).toBe(line);
});

it.each([
  ['nginx', 'nginx'],
  ['nginx:1.27', 'nginx'],
  ['localhost:5000/web', 'localhost:5000/web'],
  ['localhost:5000/web:1@sha256:abc', 'localhost:5000/web'],
  ['web@sha256:abc', 'web'],
])('replaces the tag and digest of %s in a bad rollout', (image, repository) => {
  const scenario = scenarioOf([deployment('web', { container: { image } })]);
  expect(commandLineOf({ type: 'badRollout', workload }, scenario)).toBe(
    `kubectl set image deployment/web app=${repository}:does-not-exist`,
  );
});
