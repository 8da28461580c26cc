// Teachers' lessons match trace records with `happened GATE ~ words`, so released phrases must keep matching.

import { beforeAll, expect, test } from 'vitest';
import { useSimulatedCluster } from '../../src/cluster/testing/simulated-cluster.ts';
import { lookAt } from '../../src/lessons/check.ts';
import { checksOf } from '../../src/lessons/checks/evaluate.ts';
import { parseLesson } from '../../src/lessons/format/format.ts';

const deployments = '/apis/apps/v1/namespaces/default/deployments';
const { cluster, pass, send } = useSimulatedCluster();

async function write(method: string, path: string, body: object): Promise<void> {
  await send(method, path, body);
  await pass(4);
}

function happened(condition: string) {
  const lesson = parseLesson(
    `---\ntitle: Trace\nsummary: Trace.\nminutes: 1\n---\n\n## Step\n\n- [ ] \`task\` Wait.\n  - check: happened ${condition}\n`,
  );
  return checksOf(lesson)['task']?.(lookAt(cluster));
}

beforeAll(async () => {
  const labels = { app: 'web' };
  const metadata = { name: 'web' };
  const containers = [{ name: 'main', image: 'nginx', readinessProbe: { httpGet: { port: 80 }, periodSeconds: 1 } }];
  await write('POST', deployments, {
    metadata,
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
  });
  await write('POST', '/api/v1/namespaces/default/services', {
    metadata,
    spec: { selector: labels, ports: [{ port: 80 }] },
  });
  await write('POST', '/api/v1/namespaces/default/pods', {
    metadata: { name: 'typo' },
    spec: { containers: [{ name: 'main', image: 'nginx:does-not-exist' }] },
  });
  await write('DELETE', `${deployments}/web`, {});
  cluster.faults.cut('node-1', 'node-2');
  cluster.faults.kill('node-2');
}, 60_000);

test.each([
  'request ~ POST /apis/apps/v1',
  'committed by you ~ create Deployment default/web',
  'raft ~ be leader in term',
  'watch event Deployment/web',
  'dequeue ~ find a node for it',
  'reconcile ~ create 1 Pod',
  'reconcile ~ its owner is gone',
  'reconcile ~ give Node node-1',
  'schedule ~ bind to node-',
  'bind ~ bind to node-',
  'sync pod ~ create the sandbox, start main',
  'runtime ~ do without image',
  'container ~ container main runs',
  'container ~ container main ended',
  'probe ~ readiness probe of main: success',
  'sync proxy ~ rules of kube-proxy',
  'leader ~ became leader',
  'process ~ cut off from node-2',
  'process ~ was killed',
])('the released phrase matches: %s', async (condition) => {
  expect(await happened(condition)).toBe(true);
});

test.each([
  'raft ~ become leader',
  'reconcile ~ its owner was deleted',
  'reconcile ~ assign Node node-1 the pod CIDR',
  'runtime ~ fail to pull image',
  'container ~ container main terminated',
])('the displayed record matches: %s', async (condition) => {
  expect(await happened(condition)).toBe(true);
});

test('a phrase does not match events of another type', async () => {
  expect(await happened('bind ~ its owner was deleted')).toMatch(/not happened/);
});
