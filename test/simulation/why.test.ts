import { beforeAll, expect, test } from 'vitest';
import { memoryFiles } from '../../src/base/files/memory-files.ts';
import { useSimulatedCluster } from '../../src/cluster/testing/simulated-cluster.ts';
import { conclude } from '../../src/explain/causes/render.ts';
import type { ShellIo } from '../../src/shell/command.ts';
import { format, toReport } from '../../src/shell/commands/why/report.ts';
import { collector } from '../../src/shell/interpreter/streams.ts';
import { Shell } from '../../src/shell/shell.ts';
import { createKubeconfig } from '../../src/tools/kubectl/index.ts';

const { cluster } = useSimulatedCluster();
let io: ShellIo;

async function run(script: string) {
  const { write, text } = collector();
  const code = await cluster.simulation.finish(new Shell().run(script, { ...io, stdout: write, stderr: write }));
  return { code, text: text() };
}

beforeAll(async () => {
  // Virtual time does not wait for modules that load on demand.
  await Promise.all([
    import('../../src/shell/commands/why/why.ts'),
    import('../../src/shell/completion/complete.ts'),
    import('../../src/tools/kubectl/commands/get.ts'),
    import('../../src/tools/kubectl/commands/create.ts'),
    import('../../src/tools/kubectl/commands/scale.ts'),
  ]);
  const { fetch, simulation } = cluster;
  const { clock } = simulation.env('terminal');
  io = {
    fetch,
    clock,
    config: createKubeconfig(),
    files: memoryFiles(),
    stdout: () => {},
    stderr: () => {},
  };
  await run('kubectl create ns shop; kubectl create service clusterip api --tcp=80 -n shop');
}, 120_000);

test.each([
  [
    'why svc/api -n shop',
    0,
    /^Service api: stuck\nIt selects `app=api`.*\nEvidence:\n {2}Service api, spec.selector: app=api\n.*\nNext: /,
  ],
  ['why --namespace=shop service api', 0, /^Service api: stuck/],
  ['why node/node-1', 0, /^Node node-1: no problem found/],
  ['why sa/default', 0, /unknown\nThere are no checks for the kind ServiceAccount/],
  ['why --help', 0, /Usage:/],
  ['why svc/api', 1, /services "api" not found/],
  ['why gadget/a', 1, /doesn't have a resource type "gadget"/],
  ['why pods', 2, /expected one KIND\/NAME/],
  ['why pod/a pod/b', 2, /expected one KIND\/NAME/],
  ['why pod/a -o yaml', 2, /^why: unknown output format "yaml"/],
  ['why pod/a --all', 2, /unknown flag: --all/],
])('%s', async (line, code, text) => {
  expect(await run(line)).toEqual({ code, text: expect.stringMatching(text) });
});

test('JSON output', async () => {
  const selector = { type: 'field', text: 'Service api, spec.selector: app=api' };
  const observations = expect.arrayContaining([expect.objectContaining(selector)]);
  expect(JSON.parse((await run('why svc/api -n shop -o json')).text)).toEqual({
    version: 1,
    object: { kind: 'Service', namespace: 'shop', name: 'api' },
    state: 'stuck',
    summary: 'It selects `app=api`, and there are no pods in the namespace shop.',
    details: [],
    evidence: [],
    findings: [expect.objectContaining({ basis: 'observed', headline: true, observations })],
    observations,
    ruledOut: [],
    checked: ['its spec and status', 'reverted edits'],
    next: { advice: 'Create the pods, for example with a Deployment.' },
  });
});

test('escape sequences from a log do not reach the terminal', () => {
  const why = conclude({ state: 'stuck' as const, sentence: 'a\x1b[2Jb' });
  const report = toReport({ kind: 'Pod', metadata: { name: 'web' } }, why, 0);
  expect(format(report)).toContain('a [2Jb');
});

test.each([
  ['why', 'why'],
  ['why -n shop svc/a', 'svc/api'],
  ['why svc/api -o ', 'json'],
])('completes %j', async (line, word) => {
  expect((await cluster.simulation.finish(new Shell().complete(line, io))).candidates).toEqual([word]);
});

test('a denied request is evidence until it is granted', async () => {
  await run(`kubectl create sa clerk
    kubectl create role notes --verb=create --resource=configmaps --resource-name=notes
    kubectl create rolebinding notes --role=notes --serviceaccount=default:clerk
    kubectl create cm notes --as=system:serviceaccount:default:clerk`);
  for (const target of ['sa/clerk', 'role/notes', 'rolebinding/notes'])
    expect((await run(`why ${target}`)).text).toMatch(/: warning\n.*Forbidden.*never match create/);
  await run('kubectl create rolebinding edit --clusterrole=cluster-admin --serviceaccount=default:clerk; sleep 1');
  expect((await run('why role/notes')).text).toMatch(/no problem found\n.*\nChecked: .*denied API requests/);
});

test('a reverted edit names the owner, until the owner is changed', async () => {
  await run('kubectl create deployment web --image=nginx --replicas=0; sleep 2');
  const replicaSet = (await run('kubectl get rs -l app=web -o name')).text.trim();
  await run(`kubectl scale ${replicaSet} --replicas=1; sleep 5`);
  expect((await run(`why ${replicaSet}`)).text).toMatch(/`spec.replicas`.*overwritten.*Deployment `web` manages/);
  await run('kubectl scale deployment web --replicas=1; sleep 5');
  expect((await run(`why ${replicaSet}`)).text).not.toMatch(/overwritten/);
});
