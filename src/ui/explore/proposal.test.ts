import { expect, test } from 'vitest';
import type { Mark } from '../../base/trace/history.ts';
import { type Change, describeChange } from '../../experiments/explore/scenario.ts';
import { defaults } from '../../experiments/explore/search.ts';
import type { CustomResourceDefinition } from '../../kubernetes/api/generated/types.ts';
import { ChangeList } from './change-list.svelte.ts';
import { manifestFilesOf } from './manifest-files.ts';
import { neededDefinitions, withNamespaces } from './prerequisites.ts';
import { proposeChanges } from './proposal.ts';
import { terminalCommand } from './terminal-command.ts';

const app = (size: number, namespace?: string) => ({
  apiVersion: 'example.com/v1',
  kind: 'App',
  metadata: { name: 'web', ...(namespace && { namespace }) },
  spec: { size },
});

const definitionOf = (kind: string, plural: string) =>
  ({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.example.com` },
    spec: { group: 'example.com', scope: 'Namespaced', names: { kind, plural }, versions: [] },
  }) as CustomResourceDefinition;

const filesOf = (objects: Record<string, object>) =>
  manifestFilesOf(
    Object.entries(objects).map(([name, object]) => ({ name, text: JSON.stringify(object) })),
    'default',
  );
const files = filesOf({ 'crd.yaml': definitionOf('App', 'apps'), 'my app.yaml': app(2) });

/** The user applies size N at revision N. */
function propose(sizes: number[], { compactedBefore = 0 } = {}) {
  const marks = sizes.map((revision): Mark => {
    const object = { apiVersion: 'example.com/v1', kind: 'App', namespace: 'default', name: 'web' };
    const sent = { command: `${revision}`, revision };
    return { time: revision, kind: 'you', text: '', wrote: { verb: 'patch', object }, sent };
  });
  async function read(_: unknown, revision: number) {
    if (revision < Math.max(1, compactedBefore)) return undefined;
    const object = app(revision, 'default');
    const managedFields = [{ manager: 'kubectl', fieldsV1: { 'f:spec': { 'f:size': {} } } }];
    return { ...object, metadata: { ...object.metadata, managedFields }, status: { ready: true } };
  }
  return proposeChanges({ marks, read, files });
}

const textsOf = (entries: readonly { change: Change }[]) => entries.map(({ change }) => describeChange(change));

test('a change is named by its file, or else by what it changes', async () => {
  expect(textsOf(await propose([1, 2, 3]))).toEqual([
    'apply App/web',
    'apply my app.yaml',
    'apply App/web with spec.size: 3',
  ]);
});

test('of many commands, the latest are proposed, after the state that they found', async () => {
  const proposed = await propose(Array.from({ length: 30 }, (_, i) => i + 1));
  expect(proposed).toHaveLength(9);
  expect(proposed[0]?.change).toHaveProperty('apply', [app(22, 'default')]);
});

test('compacted revisions are left out', async () => {
  expect(textsOf(await propose([1, 2, 3], { compactedBefore: 3 }))).toEqual(['apply App/web']);
});

test("a new proposal keeps the user's choices, and an added file follows its edits", async () => {
  const list = new ChangeList();
  list.update(await propose([1, 2]), files);
  list.include(0, false);
  list.move(1, 0);
  list.add(files.all[1]!);
  list.update(await propose([1, 2, 3]), filesOf({ 'my app.yaml': app(7) }));
  expect(list.entries.map(({ isIncluded }) => isIncluded)).toEqual([true, false, true, true]);
  expect(list.included).toMatchObject([2, 7, 3].map((size) => ({ apply: [{ spec: { size } }] })));
});

test('the definitions are those that the changes or the program need', () => {
  const installed = [definitionOf('App', 'apps'), definitionOf('Backup', 'backups'), definitionOf('Route', 'routes')];
  const namesFor = (changes: Change[]) =>
    neededDefinitions(installed, changes, "// Route\napi.list('Backup')").map(({ metadata }) => metadata.name);
  expect(namesFor([files.all[1]!])).toEqual(['apps.example.com', 'backups.example.com']);
  expect(namesFor([...files.all])).toEqual(['backups.example.com']);
});

test('a namespace is created by the first change that uses it', () => {
  const changes = withNamespaces(
    [1, 2].map((size) => ({ apply: [app(size, 'shop')], source: '' })),
    'default',
  );
  expect(changes).toMatchObject([{ apply: [{ kind: 'Namespace' }, { kind: 'App' }] }, { apply: [{ kind: 'App' }] }]);
});

test('there is a terminal command only if files have all the objects', () => {
  const commandOf = (...changes: Change[]) =>
    terminalCommand('a.ts', { changes, invariants: ['size(pods) < 3'] }, { ...defaults, maxFaults: 1 }, files);
  const definitions = { apply: [definitionOf('App', 'apps')], source: 'definitions' };
  expect(commandOf(definitions, files.all[1]!, { delete: 'app/web' })).toBe(
    "explore a.ts -f crd.yaml -f 'my app.yaml' --delete=app/web --invariant='size(pods) < 3' --faults=1",
  );
  expect(commandOf({ apply: [app(1)], source: 'my app.yaml' })).toBeUndefined();
  expect(commandOf(files.all[1]!, { delete: 'app/web', namespace: 'shop' })).toBeUndefined();
});
