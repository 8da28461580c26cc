import { expect, test } from 'vitest';
import { findRandomNames, Names, noRandomNames } from './names.ts';

const uid = '0a1b2c3d-1111-4222-8333-444455556666';
const pod = (name: string, generateName?: string) => ({ kind: 'Pod', metadata: { name, generateName, uid } });

test("a generated name is masked wherever it occurs, but a StatefulSet's ordinal is not", () => {
  const names = new Names(noRandomNames);
  names.observe(pod('web-x7k2p', 'web-'), false);
  names.observe({ kind: 'Pod', metadata: { name: 'db-0', generateName: 'db-', uid: 'other' } }, false);
  expect(names.maskValue('web-x7k2p follows db-0 since 2026-01-01T00:00:05Z')).toBe('web-* follows db-0 since <time>');
});

test('a UID stands for its object, and says whether that still exists', () => {
  const names = new Names(noRandomNames);
  names.observe(pod('web'), false);
  expect(names.maskValue(uid)).toBe('<UID of Pod/web>');
  names.observe(pod('web'), true);
  expect(names.maskValue(uid)).toBe('<UID of a deleted Pod/web>');
  expect(names.identityOf({ kind: 'Secret', metadata: { name: 'data-0a1b2c3d', namespace: 'shop' } })).toBe(
    'shop/Secret/data-*',
  );
});

test("a pod's name is masked as a whole, also if it contains a generated one", () => {
  const names = new Names(noRandomNames);
  names.observe({ kind: 'Job', metadata: { name: 'backup-x7k2p', generateName: 'backup-', uid: 'job' } }, false);
  names.observe(pod('backup-x7k2p-m4n9q', 'backup-x7k2p-'), false);
  expect(names.maskValue('backup-x7k2p-m4n9q failed')).toBe('backup-*-* failed');
});

test('an allocated IP address stands for its object', () => {
  const names = new Names(noRandomNames);
  const running = { ...pod('web'), status: { podIP: '10.244.0.2' } };
  names.observe(pod('web'), false);
  names.observe(running, false);
  expect(names.maskValue('10.244.0.2:80, 10.244.0.23:80')).toBe('<IP of Pod/web>:80, 10.244.0.23:80');
  names.observe(running, true);
  expect(names.maskValue('10.244.0.2')).toBe('<IP of a deleted Pod/web>');
});

test('names that differ between two runs are taken as random, and their neighbours are not', () => {
  const names = new Names(
    findRandomNames(new Set(['Pod/job-a81', 'Pod/job-main']), new Set(['Pod/job-a4f', 'Pod/job-main'])),
  );
  const objects = ['job-zzz', 'job-main'].map((name) => ({ kind: 'Pod', metadata: { name, uid: name } }));
  for (const object of objects) names.observe(object, false);
  expect(objects.map((object) => names.identityOf(object))).toEqual(['Pod/job-*', 'Pod/job-main']);
});
