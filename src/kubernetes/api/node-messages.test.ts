import { expect, test } from 'vitest';
import {
  exceedsSizeLimit,
  formatImageAdvice,
  type ImageAdvice,
  imageSizeLimit,
  lacksEgress,
  parseImageAdvice,
} from './node-messages.ts';
import { parsePullProgress, pullProgress } from './pull-progress.ts';

const failure = (advice: string) => `failed to resolve reference "ngnix": ngnix: not found ${advice}`;

test.each<[ImageAdvice, stored: string]>([
  [{ kind: 'typo', image: 'nginx' }, '(did you mean nginx? This page cannot reach its registry: offline)'],
  [{ kind: 'renamed', image: 'a/b' }, '(this cluster has it as a/b; this page cannot ask its registry: offline)'],
  [{ kind: 'list', images: 'a, b' }, '(available images: a, b; this page cannot reach its registry: offline)'],
  [{ kind: 'list', images: 'a, b' }, '(images that can be had: a, b; this page cannot ask its registry: offline)'],
  [{ kind: 'specific', text: 'too large (2 GB)' }, '(too large (2 GB); this page cannot reach its registry: offline)'],
])('reads %j back, and from a stored message', (advice, stored) => {
  const messages = [formatImageAdvice(advice), formatImageAdvice(advice, 'offline'), stored].map(failure);
  expect(messages.map(parseImageAdvice)).toEqual([advice, advice, advice]);
  expect(messages.map(lacksEgress)).toEqual([false, true, true]);
});

test('recognizes the size limit and the progress that it formats', () => {
  expect(exceedsSizeLimit(imageSizeLimit(2 ** 30))).toBe(true);
  expect(parsePullProgress(`Pulling image "web": ${pullProgress(1e8, 4e8)}`)).toMatchObject({
    image: 'web',
    percent: 25,
  });
});
