import { describe, expect, test } from 'vitest';
import type { Explorer } from './explorer.ts';
import type { Fault, Schedule } from './faults.ts';
import type { Outcome, Violation } from './report.ts';
import { type SearchOptions, search } from './search.ts';
import { reportLines } from './text/report-text.ts';

const points = ['1.lost.a', '1.crash.b', '2.crash.c'];
const violation: Violation = { type: 'deletion', object: 'Secret/web', change: 1, time: 0 };

/** Every later point can follow a fault. The last one comes after the cluster has recovered. */
function scripted(fails: (schedule: Schedule) => boolean, runs: string[] = []): Explorer {
  const outcomeOf = (schedule: Schedule): Outcome => ({
    faults: schedule
      .filter((id) => points.includes(id))
      .map((id): Fault => ({ id, kind: 'crash', change: 1, time: 0 })),
    violation: fails(schedule) ? violation : undefined,
    points: points
      .slice(points.indexOf(schedule.at(-1) ?? '') + 1)
      .map((id) => (id === points.at(-1) ? { id, key: id } : { id })),
  });
  return {
    load: async () => ({ outcome: outcomeOf([]), changes: ['apply a.yaml'], varying: [] }),
    async run(schedule) {
      runs.push(schedule.join('+'));
      return outcomeOf(schedule);
    },
    record: async (schedule) => ({ outcome: outcomeOf(schedule), replay: undefined as never }),
  };
}

const searchWith = (explorers: Explorer[], options: SearchOptions = {}, now = () => 0) =>
  search({ changes: [] }, explorers, options, { now });

test('it tries single faults before pairs, and skips those after a recovery', async () => {
  const runs: string[] = [];
  const report = await searchWith([scripted(() => false, runs)]);
  expect(runs).toEqual(['1.crash.b', '2.crash.c', '1.lost.a', '1.lost.a+1.crash.b']);
  expect(reportLines(report)).toEqual([
    'Nothing found.',
    'Tried all 4 schedules with up to 2 faults, in 0 s.',
    'Apart from these, it skips 2 schedules that would only repeat another.',
  ]);
});

test.each([1, 3])('it reports the first of the shortest failures on %i threads', async (length) => {
  const explorers = Array.from({ length }, () =>
    scripted((schedule) => schedule.length > 1 || /[ac]$/.test(schedule[0] ?? '')),
  );
  expect((await searchWith(explorers)).failure?.token).toBe('2.crash.c');
});

test('a search that the budget ends is inconclusive', async () => {
  const runs: string[] = [];
  const report = await searchWith([scripted(() => false, runs)], { budgetMs: 3000 }, () => runs.length * 1000);
  expect(reportLines(report).slice(0, 2)).toEqual([
    'Inconclusive.',
    'The budget of 3 s ended after 0 of 1 schedule with 2 faults. Neither those nor the 3 schedules with fewer faults failed.',
  ]);
});

test('a search in which no fault occurs is inconclusive', async () => {
  const run = async () => ({ faults: [], violation: undefined, points: [] });
  const report = await searchWith([{ ...scripted(() => false), run }]);
  expect(reportLines(report).slice(0, 2)).toEqual(['Inconclusive.', 'No fault occurred.']);
});

describe('a token', () => {
  const explorer = scripted((schedule) => schedule.length === 2);

  test.each([
    ['1.lost.a+1.crash.b', 'failure'],
    ['1.lost.a', 'nothing found'],
    ['1.lost.gone', 'inconclusive'],
  ])('%s gives "%s"', async (token, result) => {
    expect(await searchWith([explorer], { token })).toMatchObject({ result, repeated: token, coverage: [] });
  });

  test('that is malformed is refused', async () => {
    await expect(searchWith([explorer], { token: '1.lots.a' })).rejects.toThrow('"1.lots.a" is not a token');
  });
});

test.each<[Schedule]>([[[]], [['1.crash.b']]])(
  'in real time, one failure of %j is neither reported nor a pass',
  async (flaky) => {
    let failures = 1;
    const explorer = scripted((schedule) => schedule.length === flaky.length && failures-- > 0);
    const report = await searchWith([explorer], { isRealTime: true, maxFaults: 1 });
    expect(report).toMatchObject({ result: 'inconclusive', unconfirmed: [flaky] });
  },
);
