import { describe, expect, test } from 'vitest';
import { type FaultKind, faultKinds, kindOf } from './faults.ts';
import type { ProgramScenario } from './scenario.ts';
import { type SearchOptions, search } from './search.ts';
import { createProgramExplorer } from './simulation/create-explorer.ts';
import { apply, type CaseName, caseScenario, remove, scenarioOf } from './testing/cases.ts';
import { failureSentences } from './text/report-text.ts';

const explore = (scenario: ProgramScenario, options: SearchOptions = { maxFaults: 1 }) =>
  search(scenario, [createProgramExplorer()], options, { now: () => 0 });

async function sentences(scenario: ProgramScenario, options?: SearchOptions): Promise<string | undefined> {
  const { failure, changes } = await explore(scenario, options);
  return failure && failureSentences(failure, changes).join(' ');
}

/** The reconcile is on line 3. */
const programOf = (reconcile: string) => `import { controller } from 'drydock';
const map = (name, data) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data });
controller({ name: 'test', watches: 'App', async reconcile(app, api) { if (!app) return; ${reconcile} } });`;

const withoutFaults = { token: 'none' };

test.each<[CaseName, string]>([
  [
    'second-object-skipped',
    'crashes after its apply of ConfigMap/web (line 14). Once the cluster has settled, Service/web is missing',
  ],
  ['cleanup-on-event', 'is down during `delete app/web`. Once the cluster has settled, ConfigMap/web exists, although'],
  [
    'old-switch',
    'from before an update of App/web in `apply expose-true`. It deletes Service/web (line 18), which it keeps',
  ],
])('it finds %s, and its token repeats the failure', async (name, text) => {
  const scenario = caseScenario(name, 'buggy');
  const { failure, changes } = await explore(scenario);
  expect(failureSentences(failure!, changes).join(' ')).toContain(text);
  const options = { token: failure!.token };
  expect((await explore(scenario, options)).failure).toEqual(failure);
  expect((await explore(caseScenario(name, 'corrected'), options)).failure).toBeUndefined();
});

test('a correct program passes every single fault, and each of them occurs', async () => {
  const { result, coverage } = await explore(caseScenario('old-deletion', 'corrected'));
  expect(result).toBe('nothing found');
  expect(coverage).toMatchObject([{ tried: coverage[0]!.total, missed: 0 }]);
  expect(coverage[0]!.total).toBeGreaterThan(50);
});

test('a failure that needs two faults is found among the pairs', async () => {
  const retryOnce = `const write = () => api.apply(map('web', {})); await write().catch(() => api.apply(map('web', { retried: 'yes' })).then(write).catch(() => {}));`;
  const { failure, coverage } = await explore(scenarioOf(programOf(retryOnce), apply()), {});
  expect(failure?.faults).toHaveLength(2);
  expect(coverage[0]!.tried).toBe(coverage[0]!.total);
});

test('a second replica repeats what the first is about to do', async () => {
  const createOnce = `if ((await api.list('Secret')).length === 0) await api.create({ apiVersion: 'v1', kind: 'Secret', metadata: { generateName: 'token-' } });`;
  expect(await sentences(scenarioOf(programOf(createOnce), apply()))).toContain(
    'while a second replica takes over. Once the cluster has settled, the number of Secret/token-* is 2, but 1',
  );
});

describe('a correct program passes', () => {
  /** Tries only the faults of one kind. */
  const only = (kind: FaultKind, scenario: ProgramScenario) => ({
    ...scenario,
    withoutFaults: faultKinds.filter((each) => each !== kind),
  });

  test('if a late write fails once', async () => {
    const source = programOf(`await api.apply(map('web', {})); return { afterSeconds: 60 };`);
    const { result, coverage } = await explore(only('error', scenarioOf(source, apply())));
    expect([result, coverage[0]!.tried]).toEqual(['nothing found', 2]);
  });

  test('if two changes overtake its concurrent writes', async () => {
    const source = programOf(`await Promise.all(['a', 'b'].map((name) => api.apply(map(name, app.spec))));`);
    const { result } = await explore(only('early', scenarioOf(source, apply({ v: '1' }), apply({ v: '2' }))), {});
    expect(result).toBe('nothing found');
  });

  test('if it writes an object of the new cluster, and a fault makes it skip that', async () => {
    const source = programOf(`const node = await api.get('Node', 'node-1');
      if (node.metadata.labels.gpu !== app.spec.gpu) await api.update({ ...node, metadata: { ...node.metadata, labels: { ...node.metadata.labels, gpu: app.spec.gpu } } });`);
    const scenario = {
      ...scenarioOf(source, apply({ gpu: 'yes' }), apply({ size: 1 })),
      invariants: ['nodes.size() == 1'],
    };
    expect((await explore(only('down', scenario))).result).toBe('nothing found');
  });
});

test('a write that a change has overtaken does not hide the faults of the next one', async () => {
  const explorer = createProgramExplorer();
  const source = programOf(`await api.apply(map('web', app.spec));`);
  const { outcome } = await explorer.load(scenarioOf(source, apply({ v: '1' }), apply({ v: '2' })));
  const { points } = await explorer.run([outcome.points.find(({ id }) => kindOf(id) === 'early')!.id]);
  expect(new Set(points.map(({ id }) => id).filter((id) => kindOf(id) === 'lost')).size).toBe(2);
});

test('a crash is also tried after a write of an excluded object', async () => {
  const source = programOf(
    `if (await api.get('ConfigMap', 'done')) return; await api.apply(map('done', {})); await api.apply(map('web', {}));`,
  );
  expect(await sentences({ ...scenarioOf(source, apply()), exclude: ['ConfigMap/done'] })).toContain(
    'crashes after its apply of ConfigMap/done',
  );
});

describe('a run that never settles', () => {
  const counter = programOf(`await api.updateStatus({ ...app, status: { count: (app.status?.count ?? 0) + 1 } });`);

  test('because it keeps writing', async () => {
    expect(await sentences(scenarioOf(counter, apply()))).toContain(
      'It never settles: status.count of App/web keeps changing (line 3).',
    );
  });

  const periodic = (value: string) =>
    programOf(`await api.apply(map('web', { at: ${value} })); return { afterSeconds: 300 };`);

  test('because it keeps writing slowly, which is not blamed on a fault', async () => {
    const text = await sentences(scenarioOf(periodic('String(api.now())'), apply()));
    expect(text).toContain('fails without any fault. It never settles: data.at of ConfigMap/web keeps changing');
  });

  test('is not one with a heartbeat', async () => {
    const scenario = scenarioOf(periodic('new Date(api.now()).toISOString()'), apply());
    expect((await explore(scenario)).result).toBe('nothing found');
  });

  test.each([
    [
      'a heartbeat of two writes',
      `for (const at of [0, 1]) await api.apply(map('web', { at: new Date(api.now() + at).toISOString() }));`,
    ],
    [
      'a few late writes',
      `await api.apply(map('web', { step: String([11, 25].filter((minutes) => api.now() > Date.parse(app.metadata.creationTimestamp) + minutes * 60_000).length) }));`,
    ],
  ])('is not one with %s', async (_, work) => {
    const scenario = scenarioOf(programOf(`${work} return { afterSeconds: 400 };`), apply());
    expect((await explore(scenario, withoutFaults)).result).toBe('nothing found');
  });

  test('because every retry fails', async () => {
    const text = await sentences(scenarioOf(programOf(`await api.create(map('web', {}));`), apply()));
    expect(text).toMatch(/crashes after its creation .* every retry fails.*configmaps "web" already exists/);
  });

  test('because a finalizer stays', async () => {
    const source = programOf(
      `await api.update({ ...app, metadata: { ...app.metadata, finalizers: ['example.com/hold'] } });`,
    );
    expect(await sentences(scenarioOf(source, apply(), remove))).toContain(
      'metadata.finalizers still has example.com/hold',
    );
  });
});

describe('what varies', () => {
  test('random names, random values and times are no difference', async () => {
    const source =
      programOf(`if (!(await api.get('ConfigMap', 'web'))) await api.apply(map('web', { id: crypto.randomUUID(), at: String(Date.now()), rv: app.metadata.resourceVersion }));
      if ((await api.list('Secret')).length === 0) await api.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'key-' + crypto.randomUUID().slice(0, 4) } });`);
    const explorer = createProgramExplorer();
    const { varying, outcome } = await explorer.load(scenarioOf(source, apply()));
    expect(varying).toEqual(['ConfigMap/web:data.at', 'ConfigMap/web:data.id', 'ConfigMap/web:data.rv']);
    for (const { id } of outcome.points.filter(({ id }) => /crash|error/.test(id)))
      expect(await explorer.run([id])).toMatchObject({ faults: [{ id }], violation: undefined });
  });

  test('a random value must survive a restart', async () => {
    const source = `const password = crypto.randomUUID();\n${programOf(`await api.apply(map('web', { password }));`)}`;
    expect(await sentences(scenarioOf(source, apply()))).toContain(
      'data.password of ConfigMap/web has a new random value',
    );
  });

  test('an excluded field is no difference', async () => {
    const source = `let count = 0;\n${programOf(`await api.apply(map('web', { count: String(++count), size: String(app.spec.size) }));`)}`;
    const scenario = scenarioOf(source, apply({ size: 1 }), apply({ size: 2 }));
    const { failure } = await explore(scenario);
    expect(failure?.violation).toMatchObject({ differences: [{ object: 'ConfigMap/web', field: 'data.count' }] });
    const excluded = await explore({ ...scenario, exclude: ['configmaps/web:data.count'] }, { token: failure!.token });
    expect(excluded.result).toBe('nothing found');
  });
});

test('an invariant is checked after every write', async () => {
  const source = programOf(`const temporary = await api.apply(map('temporary', {})); await api.delete(temporary);`);
  const scenario = {
    ...scenarioOf(source, apply()),
    invariants: ['// one App\napps.size() <= 1', 'configmaps.size() == 0'],
  };
  expect(await sentences(scenario, withoutFaults)).toContain(
    'without any fault. A write of ConfigMap/temporary (line 3) breaks the invariant configmaps.size() == 0.',
  );
});

test("an invariant that the user's own change breaks is no sign of an idle program", async () => {
  const scenario = { ...scenarioOf(programOf(''), apply()), invariants: ['apps.size() == 0'] };
  expect(await sentences(scenario)).toContain('A write of App/web breaks the invariant');
});

test.each<[Partial<ProgramScenario>, string]>([
  [{ source: 'let x = ;' }, 'the program does not compile: line 1'],
  [{ source: 'let x = 1;' }, 'the program does not start: the file starts nothing'],
  [
    { source: programOf('app.missing.field;') },
    'the program changed nothing, so there is nothing to explore. Its last error: line 3',
  ],
  [{ changes: [apply()] }, 'no matches for kind "App"'],
  [scenarioOf(programOf('')), 'there is no change to explore'],
  [
    { changes: scenarioOf('', apply(), { delete: 'app/wep' }).changes },
    'cannot delete app/wep: apps.example.com "wep" not found',
  ],
  [{ invariants: ['podz.size() < 1'] }, "undeclared reference to 'podz'"],
  [{ invariants: ['apps.all(a, a.status.ready)'] }, 'cannot be evaluated: no such key: status'],
  [{ exclude: ['status.count'] }, 'cannot exclude "status.count"'],
  [{ controllers: ['-replicas'] }, '"replicas" is not in the list of known controllers'],
])('bad input %# is refused', async (change, message) => {
  const scenario = scenarioOf(programOf(`await api.apply(map('web', {}));`), apply());
  await expect(explore({ ...scenario, ...change })).rejects.toThrow(message);
});
