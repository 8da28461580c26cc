import { expect, test } from 'vitest';
import { explanationOf, glossary, piecesOf } from './terms.ts';

const marked = (text: string, all = false) =>
  piecesOf(text, all).flatMap((each) => (each.explained ? [each.text] : []));

test('finds each term once, including plural and capitalized forms', () => {
  const text = 'Followers elect a leader in a new term; the leader renews its Lease.';
  expect(marked(text)).toEqual(['Followers', 'leader', 'term', 'Lease']);
  expect(
    piecesOf(text)
      .map((each) => each.text)
      .join(''),
  ).toBe(text);
});

test('ignores terms in paths and hyphenated names', () => {
  expect(marked('kube-scheduler-1 writes default/leader and leader-1')).toEqual([]);
  expect(marked('a secret job, a lease on life')).toEqual([]);
});

test('marks everyday words only on request', () => {
  expect(marked('The pods of the node')).toEqual([]);
  expect(marked('API server', true)).toEqual(['API server']);
  expect(marked('Controller managers', true)).toEqual(['Controller managers']);
});

test('every term resolves to its own definition', () => {
  for (const [word, text] of Object.entries(glossary)) expect(explanationOf(word)).toBe(text);
});
