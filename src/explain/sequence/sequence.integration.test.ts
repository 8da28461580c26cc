import { beforeAll, expect, it } from 'vitest';
import { isDecision } from '../../base/trace/decisions.ts';
import type { TraceEvent } from '../../base/trace/event.ts';
import { describeIntents } from '../../base/trace/intent-text.ts';
import { useSimulatedCluster } from '../../cluster/testing/simulated-cluster.ts';
import { buildSequence, type Sequence, type SequenceOptions } from './sequence.ts';
import { describeRow, toMermaid } from './text.ts';
import { TraceIndex } from './trace-index.ts';

const deployments = '/apis/apps/v1/namespaces/default/deployments';
const configMaps = '/api/v1/namespaces/default/configmaps';
const { cluster, call } = useSimulatedCluster();

/** Waits afterwards, so that each write is an action of its own. */
async function send(method: string, path: string, body?: object, session = '') {
  const headers = {
    'user-agent': 'kubectl',
    'kubectl-session': session,
    'content-type': `application/${method === 'PATCH' ? 'merge-patch+' : ''}json`,
  };
  const response = await call(method, path, body, headers);
  await cluster.simulation.run(2000);
  return response.body;
}

function diagram(options: SequenceOptions = {}, position = -1, events = cluster.trace.events()): Sequence {
  const index = new TraceIndex(events);
  return buildSequence(index, index.actions.at(position)!, options);
}

/** Numbers resourceVersions in order of appearance, and replaces generated names. */
function lines({ rows }: Sequence): string[] {
  const text = rows.map(describeRow).join('\n');
  const versions = [...new Set(text.match(/rv \d+/g))];
  return text
    .replace(/rv \d+/g, (version) => `rv ${versions.indexOf(version) + 1}`)
    .replace(/web-[\w-]+/g, 'web-x')
    .replace(/node-\d/g, 'node-n')
    .split('\n');
}

beforeAll(async () => {
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'nginx', image: 'nginx' }] } };
  const spec = { replicas: 6, selector: { matchLabels: { app: 'web' } }, template };
  await send('POST', deployments, { metadata: { name: 'web' }, spec });
  await cluster.simulation.run(5000);
}, 120_000);

const creation = [
  'You (kubectl) to API server: POST Deployment web; API server to etcd: put if absent',
  'etcd to API server: commit rv 1; API server to You (kubectl): 201 Created (rv 1)',
  'API server to Deployment controller: watch ADDED Deployment web (rv 1)',
  'Deployment controller: create ReplicaSet web-x with 6 replicas',
  'Deployment controller to API server: POST ReplicaSet web-x; API server to etcd: commit rv 2',
  'API server to ReplicaSet controller: watch ADDED ReplicaSet web-x (rv 2)',
  'ReplicaSet controller: create 6 Pods',
  'ReplicaSet controller to API server: POST Pod web-x; API server to etcd: commit rv 3 [+5 similar]',
  'API server to scheduler: watch ADDED Pod web-x (rv 3)',
  'scheduler: filter and score: choose node-n [+5 similar]',
  'scheduler to API server: POST Pod web-x/binding (nodeName=node-n); API server to etcd: commit rv 4 [+5 similar]',
  'API server to kubelet node-n: watch ADDED Pod web-x (rv 4)',
  'kubelet node-n: create the sandbox, start nginx [+5 similar]',
  'kubelet node-n: container nginx runs [+5 similar]',
  'kubelet node-n to API server: PATCH Pod web-x/status (phase=Running, Ready=True); API server to etcd: commit rv 5 [+5 similar]',
];

it.each<[string, (event: TraceEvent) => boolean]>([
  ['nothing', () => false],
  ['the API server', ({ component }) => component.startsWith('kube-apiserver')],
  ['the controller manager', ({ component }) => component.startsWith('kube-controller')],
  ['each commit', ({ gate }) => gate === 'committed'],
])('follows one pod of a Deployment in causal order when %s is reported late', (_, isLate) => {
  const events = cluster.trace.events().sort((a, b) => Number(isLate(a)) - Number(isLate(b)));
  expect(
    lines(
      diagram(
        {},
        0,
        events.map((event, i) => ({ ...event, seq: i + 1 })),
      ),
    ),
  ).toEqual(creation);
});

it('draws every commit when nothing is left out, and respects the namespace filter', () => {
  const drawn = diagram({ detail: 'all', foldBefore: 0 }, 0).rows.map(({ event }) => event);
  const commits = cluster.trace
    .events({ gates: ['committed'] })
    .filter((event) => /^\w+ (Pod|ReplicaSet|Deployment)\S* default\/web/.test(describeIntents(event) ?? ''));
  expect(commits.length).toBeGreaterThan(18);
  expect(commits.filter((commit) => !drawn.includes(commit))).toEqual([]);
  expect(lines(diagram({ inNamespace: () => false }, 0))).toEqual(creation.slice(0, 2));
});

it("shows a user's whole conflict for each action that takes part", async () => {
  const path = `${configMaps}/settings`;
  await send('POST', configMaps, { metadata: { name: 'settings' } });
  const stale = await send('GET', path);
  await send('PATCH', path, { data: { a: '1' } });
  await send('PUT', path, stale);
  await send('PUT', path, { ...(await send('GET', path)), data: { a: '2' } });
  for (const position of [-1, -2, -3])
    expect(lines(diagram({}, position))).toEqual([
      'You (kubectl) to API server: GET ConfigMap settings [read]',
      'API server to You (kubectl): 200 OK (rv 1)',
      'You (other command) to API server: PATCH ConfigMap settings (a=1); API server to etcd: put if rv 1 [competing write]',
      'etcd to API server: commit rv 2; API server to You (other command): 200 OK (rv 2)',
      'You (kubectl) to API server: PUT ConfigMap settings (rv 1) [stale write]',
      'API server to You (kubectl): 409 Conflict (sent rv 1, stored rv 2)',
      'You (kubectl) to API server: GET ConfigMap settings [read again]',
      'API server to You (kubectl): 200 OK (rv 2)',
      'You (kubectl) to API server: PUT ConfigMap settings (rv 2, a=2); API server to etcd: put if rv 2 [retry]',
      'etcd to API server: commit rv 3; API server to You (kubectl): 200 OK (rv 3)',
    ]);
  await send('POST', configMaps, { metadata: { name: 'settings' } });
  expect(diagram().conflicts).toBe(0);
  expect(lines(diagram())[1]).toMatch(/compare failed.*409 AlreadyExists/);
});

it("shows a controller's conflict, and keeps it out of earlier actions", async () => {
  cluster.conductor.select((event) => event.gate === 'reconcile' && isDecision(event));
  cluster.conductor.pause();
  await send('PATCH', `${deployments}/web/scale`, { spec: { replicas: 7 } });
  await send('PATCH', `${deployments}/web`, { metadata: { labels: { team: 'a' } } });
  cluster.conductor.resume();
  await cluster.simulation.run(5000);
  expect(lines(diagram({ detail: 'conflicts' }))).toEqual([
    'API server to Deployment controller: watch MODIFIED Deployment web (rv 1) [read]',
    'Deployment controller: start reconciling default/web',
    'You (kubectl) to API server: PATCH Deployment web (team=a); API server to etcd: put if rv 1 [competing write]',
    'etcd to API server: commit rv 2; API server to You (kubectl): 200 OK (rv 2)',
    'API server to Deployment controller: watch MODIFIED Deployment web (rv 2) [cache updated]',
    'Deployment controller to API server: PUT Deployment web/status (rv 1) [stale write]',
    'API server to Deployment controller: 409 Conflict (sent rv 1, stored rv 2)',
    'Deployment controller: start reconciling default/web',
    expect.stringMatching(/^Deployment controller .* PUT Deployment web\/status \(rv 2.*put if rv 2 \[retry]$/),
    'etcd to API server: commit rv 3; API server to Deployment controller: 200 OK (rv 3)',
  ]);
  expect(lines(diagram({}, 0))).toEqual(creation);
});

it('keeps names and values as text in Mermaid', async () => {
  await send('POST', configMaps, { metadata: { name: 'odd' } });
  await send('PATCH', `${configMaps}/odd?fieldManager=${encodeURIComponent('a;%%<b>')}`, { data: { x: '#\nend' } });
  const source = toMermaid(diagram());
  expect(source).toContain('participant user2 as a#59;#37;#37;#60;b#62; (kubectl)\n');
  expect(source).toContain('user2->>server1: PATCH ConfigMap odd (x=#35; end)\n');
});

it('shows work that waited for a restart under the action that asked for it', async () => {
  for (const n of [1, 2]) cluster.faults.kill(`kube-controller-manager-${n}`);
  await send('PATCH', `${deployments}/web/scale`, { spec: { replicas: 8 } });
  cluster.faults.start('kube-controller-manager-1');
  await cluster.simulation.run(30_000);
  expect(lines(diagram()).join('\n')).toMatch(/starts.*became leader/s);
  expect(lines(diagram({}, -2)).join('\n')).toMatch(/LIST Deployment.* s later.*POST Pod.*binding.*phase=Running/s);
});

it('follows a node failure through its timeout', async () => {
  cluster.faults.kill('node-2');
  await cluster.simulation.run(60_000);
  expect(lines(diagram()).join('\n')).toMatch(
    /was killed\n.*Unknown \[\d+ s later].*PUT Pod \S+ \(rv \d+, Ready=False/s,
  );
});

it('keeps the writes of a slow command in one action', async () => {
  for (const [name, session] of Object.entries({ first: 'a', second: 'a', third: 'b' }))
    await send('POST', configMaps, { metadata: { name } }, session);
  const actions = new TraceIndex(cluster.trace.events()).actions.slice(-2);
  expect(actions.map(({ requests }) => requests.map(({ object }) => object.name))).toEqual([
    ['first', 'second'],
    ['third'],
  ]);
});
