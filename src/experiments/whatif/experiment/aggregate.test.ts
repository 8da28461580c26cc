import { expect, test } from 'vitest';
import type { Outcome } from '../report.ts';
import { rowsOf } from './aggregate.ts';

const reduced: Outcome = {
  verdict: 'reduced',
  working: { before: 2, fewest: 1 },
  reducedSeconds: 60,
  downSeconds: 0,
  deadTrafficSeconds: 60,
  staysDown: false,
  causes: [],
};

test.each([{ seed: 2 }, { seed: 1, isSlowStart: true }])('a cell fails if only the variant %o does', (variant) => {
  const failing = { ...reduced, reducedSeconds: 5, deadTrafficSeconds: 5, hasDeadTrafficAtStart: true };
  const results = [
    { variant: { seed: 1 }, disruptions: [], outcomes: { web: reduced } },
    { variant, disruptions: [], outcomes: { web: failing } },
  ];
  expect(rowsOf(results, { source: 'files', seeds: 1 })[0]?.cells['web']).toMatchObject({ ...failing, ...variant });
});
