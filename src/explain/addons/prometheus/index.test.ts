import { expect, test } from 'vitest';
import type { ClusterReader, KubeObject } from '../../cluster-reader.ts';
import { diagnoses } from './index.ts';

const object = (name: string, labels = {}) => ({ metadata: { name, namespace: 'monitoring', labels } }) as KubeObject;

async function explain(logs: Record<string, string[]>, name = 'prometheus') {
  const reader = {
    list: async () => [object('other'), object('prometheus-1', { 'app.kubernetes.io/name': 'prometheus' })],
    logTail: async (_: unknown, container: string) => logs[container],
  } as unknown as ClusterReader;
  return (await diagnoses.byKind['ConfigMap']?.(reader, object(name)))?.sentence;
}

const rejected = (error: string) => `Configuration rejected: failed to reload config: ${error}`;

test('reports the latest reload only if it was rejected', async () => {
  const lines = ['Configuration loaded', rejected('field x not found'), 'The previous files stay in use.'];
  expect(await explain({ 'config-reloader': lines })).toMatch(/: `field x not found`$/);
  expect(await explain({ 'config-reloader': lines }, 'kube-root-ca.crt')).toBeUndefined();
  expect(await explain({ 'config-reloader': [...lines, 'Configuration loaded'] })).toBeUndefined();
  expect(await explain({})).toBeUndefined();
});

test("takes a rule's error from the server's log", async () => {
  const logs = { 'config-reloader': [rejected('one or more errors occurred')] };
  const prometheus = [String.raw`level=error msg="loading groups failed" err="a.yml: group \"x\":\n bad"`];
  expect(await explain({ ...logs, prometheus })).toMatch(/`a.yml: group "x": {2}bad`$/);
  expect(await explain(logs)).toMatch(/`one or more errors occurred`$/);
});
