import { expect, test } from 'vitest';
import type { NotModelled, NotModelledReason } from '../scenario.ts';
import { deploymentNamed, reportOf } from '../testing/reports.ts';
import { assumptionList, notModelledLists } from './notes.ts';
import { summaryText } from './summary-text.ts';

const entries = (kind: string, names: string[], reason: NotModelledReason, blocksVerdict = false): NotModelled[] =>
  names.map((name) => ({ object: { kind, name }, reason, blocksVerdict }));

const listsOf = (notModelled: NotModelled[]) => notModelledLists(reportOf(['web'], [], { notModelled }));

test('what blocks the verdict comes first, and other custom resources are counted by kind', () => {
  const reason = { type: 'customResource' } as const;
  const lists = listsOf([
    ...entries('Rule', ['a', 'b', 'c'], reason),
    ...entries('Database', ['main'], reason, true),
    ...entries('Gateway', ['public'], reason),
  ]);
  expect(lists).toMatchObject([
    { heading: 'Not modelled, which keeps the run from passing', notes: [{ names: 'Database main' }] },
    { heading: expect.stringContaining('without effect'), notes: [{ names: '3 Rule objects and Gateway public' }] },
  ]);
});

test('add-ons share one note, and do not change the summary', () => {
  const notModelled = [
    ...entries('Deployment', ['dns'], { type: 'addon', addon: 'dns' }),
    ...entries('Deployment', ['issuer', 'webhook'], { type: 'addon', addon: 'certificates' }),
  ];
  expect(listsOf(notModelled).flatMap(({ notes }) => notes)).toEqual([
    { names: 'dns and certificates', text: "Drydock's add-ons are not simulated." },
  ]);
  const report = reportOf(['web'], [], { result: 'survives' });
  expect(summaryText({ ...report, notModelled })).toBe(summaryText(report));
});

test('a note agrees with the number of its objects', () => {
  const textFor = (...names: string[]) => listsOf(entries('Service', names, { type: 'noSelector' }))[1]?.notes[0]?.text;
  expect(textFor('a')).toMatch(/^Its endpoints/);
  expect(textFor('a', 'b')).toMatch(/^Their endpoints/);

  const volume = { type: 'volumeOnEveryNode', volume: 'media', volumeType: 'nfs' } as const;
  const assumptions = ['a', 'b'].map((name) => ({ object: deploymentNamed(name), ...volume }));
  expect(assumptionList(reportOf([], [], { assumptions })).notes).toEqual([
    { names: 'Deployment a and Deployment b', text: expect.stringMatching(/^Their nfs volume/) },
  ]);
});
