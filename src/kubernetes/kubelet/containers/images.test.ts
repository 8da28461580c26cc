import { expect, test } from 'vitest';
import type { Pod } from '../../api/generated/types.ts';
import type { Credentials } from '../../cri/runtime.ts';
import { type ImageCalls, ImageManager } from './images.ts';

test("an hour-long pull reports progress early without exhausting the pod's Event rate limit", async () => {
  let now = 0;
  const reported: number[] = [];
  const calls = {
    imageStatus: async () => undefined,
    async pullImage(_: string, progress: (message: string) => void) {
      for (; now < 3_600_000; now += 100) progress('1.0 MB of 9.0 MB');
      return 'id';
    },
  };
  const images = new ImageManager({ now: () => now, after: () => () => {} });
  await images.ensureImageExists({ metadata: { uid: 'u' } } as Pod, { image: 'node' }, calls, (_, __, message) => {
    if (message === 'Pulling image "node": 1.0 MB of 9.0 MB') reported.push(now);
  });
  expect(reported.slice(0, 3)).toEqual([1500, 3800, 7200]);
  expect(reported).toHaveLength(17);
});

test.each([
  ['localhost:5000/shop:1', ['alice', 'alice', 'bob', '', 'carol'], ['alice', 'bob', '']],
  ['localhost:5000/shop:1', ['', 'alice'], ['']],
  ['ghcr.io/acme/shop:1', ['alice', ''], ['alice']],
])('IfNotPresent pulls %s again only for other credentials: %j', async (image, users, expected) => {
  const images = new ImageManager({ now: () => 0, after: () => () => {} });
  const pulls: string[] = [];
  for (const username of users) {
    const calls = {
      imageStatus: async () => (pulls.length > 0 ? { id: 'id', size: 1 } : undefined),
      credentials: async () => (username ? [{ username, password: 's3cret' }] : []),
      pullImage: async () => String(pulls.push(username)),
    };
    await images.ensureImageExists({ metadata: { uid: 'u' } } as Pod, { image }, calls, () => {});
  }
  expect(pulls).toEqual(expected);
});

test("a built image needs no credentials, even after a pull with another pod's", async () => {
  const images = new ImageManager({ now: () => 0, after: () => () => {} });
  const ensure = (imagePullPolicy: string, credentials: Credentials[]) => {
    const calls = {
      imageStatus: async () => ({ id: 'id', size: 1, local: true }),
      credentials: async () => credentials,
      pullImage: async () => 'id',
    };
    const wanted = { image: 'localhost:5000/shop:1', imagePullPolicy };
    return images.ensureImageExists({ metadata: { uid: 'u' } } as Pod, wanted, calls, () => {});
  };
  await ensure('Always', [{ username: 'alice', password: 's3cret' }]);
  await expect(ensure('Never', [])).resolves.toBeUndefined();
});

test('a pull that waits for approval says so, holds up no other pull, and continues with the answer', async () => {
  const images = new ImageManager({ now: () => 0, after: () => () => {} });
  let answer = () => {};
  const answered = new Promise<void>((resolve) => {
    answer = resolve;
  });
  const calls: ImageCalls = {
    imageStatus: async () => undefined,
    async pullImage(image, _, onWait) {
      if (image === 'nginx') return 'id';
      onWait('author.test', answered);
      return answered.then(() => 'id');
    },
  };
  const reasons: string[] = [];
  const pod = { metadata: { uid: 'u' } } as Pod;
  const waiting = images.ensureImageExists(pod, { image: 'author.test/a' }, calls, (_, reason) => reasons.push(reason));
  await images.ensureImageExists(pod, { image: 'nginx' }, calls, () => {});
  expect(reasons).toEqual(['Pulling', 'WaitingForApproval']);
  answer();
  await waiting;
  expect(reasons.slice(2)).toEqual(['Pulling', 'Pulled']);
});
