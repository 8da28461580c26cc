import { expect, test, vi } from 'vitest';
import { memoryFiles } from '../../../base/files/memory-files.ts';
import { runKubectl } from '../index.ts';
import { podsTerminal } from '../testing/pods-server.ts';

const manifest = 'apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec: {containers: [{name: a, image: b}]}\n';
const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'a', namespace: 'default', labels: { app: 'a' } },
  spec: { containers: [{ name: 'a' }] },
};

/** Returns the command's output and write requests. */
async function run(line: string) {
  const changes: string[] = [];
  const { io, seen } = podsTerminal(async (path, { method = 'GET' } = {}) => {
    if (method !== 'GET') changes.push(`${method} ${path}`);
    return Response.json(path.startsWith('/openapi') ? { paths: {} } : pod);
  });
  const files = memoryFiles({ 'a.yaml': manifest });
  const code = await runKubectl(line, { ...io, files });
  return { code, changes, ...seen };
}

const inTwo = 'create pdb x --min-available=1 --selector';

test.each([
  ['replace --force --dry-run=client -f a.yaml', '--dry-run can not be used when --force is set'],
  ['replace --force --dry-run=server -f a.yaml', '--dry-run can not be used when --force is set'],
  ['replace --grace-period=3 -f a.yaml', '--grace-period must have --force specified'],
  ['replace --timeout=3s -f a.yaml', '--timeout must have --force specified'],
  ['delete pod a --force --grace-period=5', '--force and --grace-period greater than 0 cannot be specified together'],
  ['delete pod a --force --now', '--force and --grace-period greater than 0 cannot be specified together'],
  ['run a --image=b --port=abc', 'strconv.Atoi: parsing "abc": invalid syntax'],
  ['run a --image=b --annotations=foo', 'invalid annotations format: foo'],
  ['run a --image=b --labels=a=b=c', 'unexpected label spec: a=b=c'],
  ['run a --image=b --labels==b', 'unexpected empty label key'],
  ['expose pod a --port=80 --selector=foo', 'unexpected label spec: foo'],
  ['expose pod a --port=80 -l foo', 'unexpected label spec: foo'],
  ['create ingress x --rule=/=a:80 --annotation=foo', 'annotation foo is invalid and should be in format key=[value]'],
  ['create secret tls x --cert=a.yaml --key=a.yaml', 'tls: failed to find any PEM data in certificate input'],
  ['attach pod a b', 'expected POD, TYPE/NAME, or TYPE NAME, (at most 2 arguments) saw 3: [pod a b]'],
  ['set env pod/a A=1 FOO', 'all resources must be specified before environment changes: pod/a A=1 FOO'],
  ['set env pod/a -e FOO', 'unknown environment variable: FOO'],
  ['set selector pod a app!=b', '"!=" is not a valid label selector operator'],
  ["set selector pod a 'a=b,x in (y, z)'", 'match expression [{x In [y z]}] not supported on this object'],
  [`${inTwo}='app!=b'`, '"!=" is not a valid label selector operator'],
  [
    `${inTwo}='app=('`,
    `couldn't parse the selector string "app=(": unable to parse requirement: found '(', expected: identifier`,
  ],
])('%s changes nothing', async (line, message) => {
  expect(await run(line)).toEqual({ code: 1, changes: [], out: '', err: `error: ${message}\n` });
});

test('a PodDisruptionBudget accepts a set-based selector', async () => {
  const { out } = await run(`${inTwo}='app in (b, a),c,d=e' --dry-run=client -o jsonpath={.spec.selector}`);
  expect(JSON.parse(out)).toEqual({
    matchExpressions: [
      { key: 'app', operator: 'In', values: ['a', 'b'] },
      { key: 'c', operator: 'Exists' },
    ],
    matchLabels: { d: 'e' },
  });
});

test('registry credentials may contain non-ASCII characters', async () => {
  const { out } = await run(
    'create secret docker-registry r --docker-username=ä --docker-password=пароль --dry-run=client -o jsonpath={.data}',
  );
  const text = (base64: string) => Buffer.from(base64, 'base64').toString();
  const { auths } = JSON.parse(text(JSON.parse(out)['.dockerconfigjson']));
  const [entry] = Object.values(auths) as { username: string; password: string; auth: string }[];
  expect({ ...entry, auth: text(entry!.auth) }).toEqual({ username: 'ä', password: 'пароль', auth: 'ä:пароль' });
});

test('removing a missing key is reported for labels but not for annotations', async () => {
  expect((await run('annotate pod a nope-')).out).toBe('pod/a annotated\n');
  expect((await run('label pod a nope-')).out).toBe('label "nope" not found.\npod/a not labeled\n');
});

test('a limit of zero is kept', async () => {
  const { out } = await run('set resources pod a --limits=cpu=0,memory=0 --dry-run=client -o jsonpath={.spec}');
  expect(JSON.parse(out).containers[0].resources).toEqual({ limits: { cpu: '0', memory: '0' } });
});

test.each(['a', 'pod/a', 'pod a'])('attach %s connects to the pod', async (target) => {
  const connect = vi.fn(async () => Response.json(pod));
  await runKubectl(`attach ${target}`, podsTerminal(connect).io);
  expect(connect).toHaveBeenLastCalledWith(expect.stringContaining('/pods/a/attach?'), expect.anything());
});

test.each([
  ['a-2,a,a', 'a-2 a a'],
  ['a,a', 'a a'],
  ['registry:5000/team/a:1,b@sha256:0', 'a b'],
])('create deployment --image=%s names the containers %s', async (images, names) => {
  const { out } = await run(`create deployment x --image=${images} --dry-run=client -o jsonpath={.spec..name}`);
  expect(out).toBe(names);
});
