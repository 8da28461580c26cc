import { expect, test } from 'vitest';
import { openAuthority } from './authority.ts';
import { proofOf, userOfProof } from './client-proof.ts';

const now = Date.UTC(2030, 0, 1);
const authority = await openAuthority(now);
const ann = await authority.issueClient('ann', ['crew', 'cooks']);
const proof = await proofOf(ann.certificate, ann.key);
const userOf = (token: string, at = now) => userOfProof(token, authority.certificate, { now: at });

test('a certificate with its key authenticates a user and groups', async () => {
  const fingerprint = expect.stringMatching(/^[0-9a-f]{64}$/);
  expect(await userOf(proof)).toEqual({ user: 'ann', groups: ['crew', 'cooks'], fingerprint });
});

test('rejects a certificate that is expired, from another CA, for a server, or presented without its key', async () => {
  const foreign = await (await openAuthority(now)).issueClient('ann', []);
  const server = await authority.issueServer(['localhost'], []);
  const foreignProof = await proofOf(foreign.certificate, foreign.key);
  const borrowed = proof.replace(/[^.]*$/, foreignProof.replace(/.*\./, ''));
  expect(await userOf(proof, now + 366 * 86_400_000)).toBeUndefined();
  for (const token of [foreignProof, await proofOf(server.certificate, server.key), borrowed, 'x509.', 'x509.a.b'])
    expect(await userOf(token)).toBeUndefined();
});

test('a certificate is valid from its real date of issue, although the cluster lags', async () => {
  const lagging = now - 86_400_000;
  expect(await userOf(proof, lagging)).toBeUndefined();
  expect(await userOfProof(proof, authority.certificate, { now: lagging, realDate: now })).toBeDefined();
});

test('an invalid certificate or key is rejected with crypto/tls error messages', async () => {
  await expect(proofOf('words', ann.key)).rejects.toThrow('failed to find any PEM data in certificate input');
  await expect(proofOf(ann.certificate, ann.certificate)).rejects.toThrow('failed to find any PEM data in key input');
  await expect(proofOf(ann.certificate, ann.key.replaceAll('PRIVATE', 'EC PRIVATE'))).rejects.toThrow('PKCS #8');
});
