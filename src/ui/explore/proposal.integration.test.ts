import { expect, test } from 'vitest';
import { describeChange } from '../../experiments/explore/scenario.ts';
import { open } from '../share/testing/sharer.ts';
import { openClusterReader } from './cluster-reader.ts';
import { manifestFilesOf } from './manifest-files.ts';
import { proposeChanges } from './proposal.ts';

const web = `apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: nginx, image: nginx, ports: [{ containerPort: 80 }] }] }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: settings }
data: { color: red }
`;

test("proposes the user's commands, without what others wrote", async () => {
  const { cluster, history, kubectl, simulation, type, items } = await open(1);
  await type('create configmap given --from-literal=a=1 --field-manager=lesson');
  await type('create configmap unused --field-manager=lesson');
  await kubectl('apply -f a.yaml', web);
  await simulation.run(1000);
  // A program has the user's credentials.
  const finalizer = JSON.stringify({ metadata: { finalizers: ['example.com/keep'] } });
  const headers = { 'content-type': 'application/merge-patch+json', 'user-agent': 'keeper' };
  await simulation.finish(
    cluster.fetch('/api/v1/namespaces/default/configmaps/given', { method: 'PATCH', headers, body: finalizer }),
  );
  const [pod] = await items<{ metadata: { name: string } }>('pods');
  await type(
    `delete pod ${pod!.metadata.name}`,
    'scale deployment web --replicas=2',
    'label node node-1 disk=fast',
    'label configmap given tier=db',
    'delete deployment web --cascade=foreground',
  );

  const { read } = await simulation.finish(openClusterReader(cluster.fetch));
  const files = manifestFilesOf([{ name: 'web.yaml', text: web }], 'default');
  const proposed = await simulation.finish(proposeChanges({ marks: history.marks, read, files }));
  const changes = proposed.map(({ change }) => change);
  expect(changes.map(describeChange)).toEqual([
    'apply web.yaml',
    'apply Deployment/web with spec.replicas: 2',
    'apply ConfigMap/given',
    'apply ConfigMap/given with metadata.labels: {"tier":"db"}',
    'delete deployment/web',
  ]);
  const metadata = { name: 'given', namespace: 'default', labels: { tier: 'db' } };
  expect(changes[3]).toHaveProperty('apply', [{ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { a: '1' } }]);
  expect(changes[4]).toMatchObject({ cascade: 'foreground' });
});
