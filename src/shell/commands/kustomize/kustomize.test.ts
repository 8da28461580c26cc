import { beforeEach, expect, test, vi } from 'vitest';
import { TextFiles } from '../../../base/files/testing/text-files.ts';
import { podsTerminal } from '../../../tools/kubectl/testing/pods-server.ts';
import { openShell } from '../../index.ts';

const files = new TextFiles();
const { io, seen } = podsTerminal(async () => Response.json({}));
io.files = files.io;
const overlay = '/opt/prod/kustomization.yaml';

async function run(line: string): Promise<string> {
  seen.out = seen.err = '';
  await (await openShell()).shell.run(`cd /opt/prod; ${line}`, io);
  return seen.out + seen.err;
}

beforeEach(async () => {
  files.clear();
  files.set(overlay, '# production\nnamePrefix: prod-\n');
  files.set('/opt/base/values.yaml', 'debug: true\n');
  files.set(
    '/opt/base/web.yaml',
    'apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {template: {spec: {containers: [{name: web, image: nginx}]}}}\n',
  );
  expect(
    await run('cd /opt/base; kustomize create --autodetect; cd ../prod; kustomize edit add resource ../base'),
  ).toBe('');
});

test('edits an overlay, keeps its comments, and builds it from any directory', async () => {
  const built = await run(`kustomize edit set image nginx=registry.test:5000/web:2
kustomize edit set image 'nginx=*:1.20'
kustomize edit set namespace on
kustomize edit set replicas web=3
kustomize build`);
  for (const line of ['name: prod-web', 'namespace: "on"', 'replicas: 3', 'image: registry.test:5000/web:1.20'])
    expect(built).toContain(line);
  expect(files.get(overlay)).toMatch(/^# production\n/);
  expect(await run('cd; kustomize build /opt/prod')).toBe(built);
  expect(await run('kustomize edit remove resource ../base')).toBe('');
  expect(files.get(overlay)).not.toContain('../base');
});

test('detects only manifests, and adds and removes resources by pattern', async () => {
  files.set('/opt/new/kind.yaml', 'kind: Cluster');
  files.set('/opt/new/pod.yaml', '---\n# empty\n---\nkind: Pod\nmetadata: {name: a}');
  async function resourcesAfter(line: string) {
    await run(`cd ../new; kustomize ${line}`);
    return files.get('/opt/new/kustomization.yaml')?.match(/(?<=^- ).*/gm);
  }
  expect(await resourcesAfter('create --autodetect')).toEqual(['pod.yaml']);
  expect(await resourcesAfter("edit add resource './k*.yaml'")).toEqual(['pod.yaml', './kind.yaml']);
  expect(await resourcesAfter("edit remove resource 'p*'")).toEqual(['./kind.yaml']);
});

test('an edit does not drop a second document', async () => {
  files.set(overlay, 'namePrefix: a\n---\nnameSuffix: b\n');
  expect(await run('kustomize edit set namespace a')).toContain('one YAML document');
});

test('writes one file per object to a directory', async () => {
  expect(await run('kustomize build -o . --load-restrictor LoadRestrictionsNone')).toBe('');
  expect(files.get('/opt/prod/apps_v1_deployment_prod-web.yaml')).toBe(await run('kustomize build'));
});

test.each([
  ['create', 'kustomization file already exists'],
  ['edit add resource missing.yaml', 'missing.yaml has no match'],
  ['edit add resource ../base', 'already in kustomization file'],
  ['edit set image nginx:1 nginx', 'invalid format of image'],
  ['edit set replicas web', 'invalid format of replica'],
  ['edit fix', 'not supported'],
  ['build --enable-helm', 'helm template'],
])('kustomize %s changes nothing', async (line, message) => {
  const before = files.get(overlay);
  expect(await run(`kustomize ${line}`)).toContain(message);
  expect(files.get(overlay)).toBe(before);
});

test('a refused kustomization gets a hint', async () => {
  files.set(overlay, 'resources: [../base/web.yaml]\n');
  const hint = vi.fn();
  await (await openShell()).shell.run('kustomize build /opt/prod', { ...io, hint });
  expect(seen.err).toContain("security; file '/opt/base/web.yaml' is not in or below '/opt/prod'");
  expect(hint).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('LoadRestrictionsNone'));
});
