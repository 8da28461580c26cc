// Every reader of YAML refuses excessive aliasing, and names the limit.

import { describe, expect, test } from 'vitest';
import { parseMeshConfig } from '../../../addons/istio/api/mesh-config.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { parseClusterConfig } from '../../../cluster/config/parse-config.ts';
import { parseCourse } from '../../../lessons/courses/format.ts';
import { parseFrontMatter } from '../../../lessons/format/front-matter.ts';
import { yamlErrors } from '../../../lessons/format/warnings.ts';
import { parseKindConfig } from '../../../shell/commands/cluster-tools/kind-config.ts';
import { openTerminal } from '../../../tools/helm/testing/terminal.ts';
import { parseManifests } from '../../../tools/manifests/parse.ts';
import { composeDiagnostics } from '../../../tools/manifests/validation/compose.ts';
import { languageOf } from '../../../ui/editor/monaco/language.ts';
import { parsePolicy } from '../../apiserver/audit/parse-policy.ts';
import { parseManifest } from '../../kubelet/static/manifest.ts';
import { readSchedulerConfiguration } from '../../scheduler/config/read.ts';
import { parseDocument } from './documents.ts';
import { aliasBombs, characterLimitMessage, configMapHeader, manyDocuments } from './testing/alias-bombs.ts';

const chart = { 'chart/Chart.yaml': 'apiVersion: v2\nname: chart\nversion: 1.0.0\n' };

const command =
  (line: string, path = 'file.yaml', others = {}) =>
  async (text: string) =>
    (await openTerminal({ ...others, [path]: text }).run(line)).stderr;

/** Each returns or throws what it reports. */
const manifestReaders: Record<string, (text: string) => unknown> = {
  'kubectl apply': command('kubectl apply -f file.yaml'),
  kustomize: command('kubectl kustomize .', 'file.yaml', { 'kustomization.yaml': 'resources: [file.yaml]' }),
  'Helm templates': command('helm template chart', 'chart/templates/file.yaml', chart),
  'Helm values': command('helm template chart -f file.yaml', 'file.yaml', chart),
  yq: command('yq -o json file.yaml'),
  'the API server': (text) => parseDocument(text, 'yaml'),
  'the editor': (text) => languageOf('file.yaml', text).whyUnchecked,
  'a static pod': (text) => parseManifest('file.yaml', toBytes(text), 'node'),
  "a lesson's file": (text) => yamlErrors('file.yaml', text).map(messageOf),
};

const configurationReaders: typeof manifestReaders = {
  'a kustomization': command('kubectl kustomize .', 'kustomization.yaml'),
  'kustomize edit': command('kustomize edit set namespace a', 'kustomization.yaml'),
  'Chart.yaml': command('helm template chart', 'chart/Chart.yaml'),
  'docker compose': command('docker compose config', 'compose.yaml'),
  "the editor's Compose check": (text) => composeDiagnostics({ name: 'compose.yaml', text }, async () => undefined),
  'front matter': parseFrontMatter,
  'course.yaml': (text) => parseCourse(text).errors.map(messageOf),
  'the cluster configuration': parseClusterConfig,
  kind: parseKindConfig,
  'the scheduler': readSchedulerConfiguration,
  'an audit policy': (text) => parsePolicy(text, () => {}),
  Istio: parseMeshConfig,
};

async function reportOf(read: (text: string) => unknown, text: string): Promise<string> {
  try {
    return JSON.stringify(await read(text));
  } catch (error) {
    return messageOf(error);
  }
}

describe.each(Object.entries({ ...manifestReaders, ...configurationReaders }))('%s', (_, read) => {
  test.each(Object.entries(aliasBombs))('refuses %s', async (_, text) => {
    expect(await reportOf(read, configMapHeader('a') + text)).toContain(characterLimitMessage);
  });
});

test.each(Object.entries(manifestReaders))('%s counts all documents of a file', async (_, read) => {
  expect(await reportOf(read, manyDocuments)).toContain(characterLimitMessage);
});

test("the editor's checks count all documents of a file, also when they are cached", () => {
  const [first = ''] = manyDocuments.split('---\n');
  expect(parseManifests('aliases.yaml', first).manifests).toHaveLength(1);
  expect(parseManifests('aliases.yaml', manyDocuments).manifests).toEqual([]);
  expect(parseManifests('aliases.yaml', manyDocuments).manifests).toEqual([]);
});

test('yq reads a file whose aliases stay just within the limit', async () => {
  const [first = ''] = manyDocuments.split('---\n');
  const result = await openTerminal({ 'file.yaml': first }).run(`yq '.["x-c"][29][29] | length' file.yaml`);
  expect(result).toMatchObject({ code: 0, stdout: '9000\n' });
}, 60_000);
