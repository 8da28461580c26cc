import { expect, test } from 'vitest';
import { filesUnder } from '../../../../base/files/files-under.ts';
import { TextFiles } from '../../../../base/files/testing/text-files.ts';
import { render } from './render.ts';
import { commandOf, errorLocation, targetOf } from './target.ts';

const template = 'shop/templates/settings.yaml';
const project = {
  'shop/Chart.yaml': 'apiVersion: v2\nname: store\nversion: 1.0.0',
  'shop/values.yaml': 'size: 1',
  [template]: 'size: {{ .Values.size }}\nnamespace: {{ .Release.Namespace }}',
  'shop/charts/db/Chart.yaml': 'apiVersion: v2\nname: db\nversion: 1.0.0',
  'base/kustomization.yaml': 'configMapGenerator: [{name: settings}]',
};
const target = (name: string) => targetOf(name, Object.keys(project));

function preview(name: string, text: string) {
  const { io } = new TextFiles({ ...project, [name]: text });
  return render(target(name)!, 'dev', { ...io, filesUnder: (path) => filesUnder(io, path) });
}

test.each([
  [template, 'helm template shop -s templates/settings.yaml'],
  ['shop/templates/_helpers.tpl', 'helm template shop'],
  ['shop/charts/db/values.yaml', 'helm template shop'],
  ['shop/ci/test-values.yaml', 'helm template shop -f shop/ci/test-values.yaml'],
  ['shop/README.md', undefined],
  ['other/values.yaml', undefined],
])('%s is rendered by %s', (name, command) => {
  const found = target(name);
  expect(found && commandOf(found)).toBe(command);
});

test('renders values files and overlays', async () => {
  expect((await preview('values-prod.yaml', 'size: 3')).output).toContain('size: 3\nnamespace: dev');
  expect((await preview('kustomization.yaml', 'resources: [base]\nnamePrefix: prod-')).output).toContain(
    'name: prod-settings-',
  );
  expect(await preview(template, '{{ if false }}a: b{{ end }}')).toEqual({ output: '' });
});

test('reports errors, with their location or the invalid output', async () => {
  const { error } = await preview(template, 'a: b\nc: {{ .Values.no.such }}');
  expect(errorLocation(target(template)!, error!)).toEqual({ name: template, line: 2 });
  expect(await preview(template, 'a: [{{ 1 }}')).toEqual({
    error: expect.stringContaining('YAML parse error'),
    output: expect.stringContaining('a: [1'),
  });
  expect((await preview('kustomization.yaml', 'resources: [https://example.invalid/a.yaml]')).error).toContain(
    'does not download',
  );
});
