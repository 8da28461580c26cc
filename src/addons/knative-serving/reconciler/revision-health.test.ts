import { expect, test } from 'vitest';
import type { Deployment, Pod } from '../../../kubernetes/api/generated/types.ts';
import { nextConditions } from '../api/conditions.ts';
import type { PodAutoscaler, Revision } from '../api/types.ts';
import { revisionHealth } from './revision-health.ts';

const exited = (state: object) =>
  ({ status: { containerStatuses: [{ name: 'app', state, lastState: { terminated: { exitCode: 3 } } }] } }) as Pod;

/** Returns a function that reconciles one Revision, and gives the reason or status of its Ready condition. */
function track(initialized: 'True' | 'Unknown') {
  const revision: Revision = { metadata: { name: 'web' }, spec: { containers: [] } };
  const autoscaler = {
    status: { serviceName: 'web', conditions: [{ type: 'ScaleTargetInitialized', status: initialized }] },
  } as PodAutoscaler;
  return (pods: Pod[], availableReplicas = 0) => {
    const deployment = { spec: { replicas: pods.length }, status: { availableReplicas } } as Deployment;
    const conditions = nextConditions(revision, 0, revisionHealth(revision, deployment, pods, autoscaler));
    revision.status = { conditions };
    const ready = conditions.find(({ type }) => type === 'Ready');
    return ready?.reason ?? ready?.status;
  };
}

test('a new Revision fails at its first exit, and keeps the cause without pods', () => {
  const reconcile = track('Unknown');
  expect(reconcile([])).toBe('Deploying');
  expect(reconcile([exited({ running: {} })])).toBe('ExitCode3');
  expect(reconcile([])).toBe('ExitCode3');
});

test('a Revision that has started fails only in a crash loop, until a pod is available again', () => {
  const reconcile = track('True');
  expect(reconcile([exited({ running: {} })])).toBe('True');
  expect(reconcile([exited({ waiting: { reason: 'CrashLoopBackOff' } })])).toBe('ExitCode3');
  expect(reconcile([])).toBe('ExitCode3');
  expect(reconcile([exited({ running: {} })], 1)).toBe('True');
});
