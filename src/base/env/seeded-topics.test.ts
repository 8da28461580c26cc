import { expect, test } from 'vitest';
import { type Random, randomForTopic, randomNameSuffix, seededRandom } from './random.ts';
import { withSeed } from './seeded-topics.ts';

const names = (random: Random, ...topics: string[]) =>
  topics.map((topic) => `${topic}${randomNameSuffix(randomForTopic(random, topic))}`);

test('a seed gives each topic the same sequence, regardless of the order of use', () => {
  const one = names(withSeed(seededRandom(1), 's'), 'web-', 'web-', 'db-');
  const other = names(withSeed(seededRandom(2), 's'), 'db-', 'job-', 'web-', 'web-');
  expect(other).toEqual(expect.arrayContaining(one));
  expect(new Set(one).size).toBe(3);
  expect(names(withSeed(seededRandom(1), 't'), 'web-')).not.toContain(one[0]);
});

test('values without a topic do not depend on the seed', () => {
  expect(withSeed(seededRandom(1), 's').next()).toBe(seededRandom(1).next());
  expect(withSeed(seededRandom(1), 's').next()).not.toBe(withSeed(seededRandom(2), 's').next());
});
