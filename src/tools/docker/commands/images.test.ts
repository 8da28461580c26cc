import { expect, test } from 'vitest';
import { digestOf } from './images.ts';

const pushed = ['localhost:5000/shop@sha256:pushed'];

test.each([
  ['localhost:5000/shop:1', pushed, 'sha256:pushed'],
  ['', pushed, 'sha256:pushed'],
  ['', [], '<none>'],
  ['localhost:5000/other:1', pushed, '<none>'],
  ['docker.io/library/shop:1', pushed, 'sha256:stored'],
])('the digest of the image named %j with the repository digests %j', (name, repoDigests, digest) => {
  const manifest = { mediaType: '', digest: 'sha256:stored', size: 0 };
  expect(digestOf({ name, repoDigests, manifest })).toBe(digest);
});
