import { expect, test } from 'vitest';
import { fileNameOf, formatAgo, sentenceOf, titleFrom } from './format.ts';

test('a title is one line, cut between characters', () => {
  expect(titleFrom('\n Fix\tthe  rollout \r\nHint: look at the image')).toBe('Fix the rollout');
  expect(titleFrom('🌊'.repeat(61))).toBe(`${'🌊'.repeat(59)}…`);
});

test('any title gives a portable file name', () => {
  expect(fileNameOf('Übung 3: CI/CD?', 0)).toBe('übung-3-ci-cd-1970-01-01.sandbox');
  expect(fileNameOf('../..', 0)).toBe('drydock-1970-01-01.sandbox');
});

test('ages are rounded down, and a clock set back is not the future', () => {
  expect([-1e9, 119_000, 2e8].map(formatAgo)).toEqual(['just now', '1 minute ago', '2 days ago']);
});

test('errors become sentences without changing names', () => {
  const messages = ['it failed', 'It failed.', 'etcd is down', 'is it running?'];
  expect(messages.map(sentenceOf)).toEqual(['It failed.', 'It failed.', 'etcd is down.', 'Is it running?']);
});
