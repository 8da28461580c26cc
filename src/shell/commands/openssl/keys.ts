// Generates and reads RSA and P-256 keys, in PKCS #8.

import { withCrypto } from '../../../base/env/crypto.ts';
import { base64OfBytes, bytesOfBase64 } from '../../../base/lib/encoding/base64.ts';
import type { CommandContext } from '../../command.ts';
import { textOf } from './options.ts';

const pemLine = /.{1,64}/g;

type Algorithm = RsaHashedKeyGenParams | (EcKeyGenParams & { hash: string });

export const rsa = (bits: number): Algorithm => ({
  name: 'RSASSA-PKCS1-v1_5',
  hash: 'SHA-256',
  publicExponent: new Uint8Array([1, 0, 1]),
  modulusLength: bits,
});
export const elliptic: Algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

export async function makeKeys(
  algorithm: Algorithm,
): Promise<{ keys: CryptoKeyPair; pem: string; algorithm: Algorithm }> {
  const keys = (await withCrypto((subtle) => subtle.generateKey(algorithm, true, ['sign', 'verify']))) as CryptoKeyPair;
  const der = new Uint8Array(await withCrypto((subtle) => subtle.exportKey('pkcs8', keys.privateKey)));
  const body = base64OfBytes(der).match(pemLine)?.join('\n');
  const pem = `-----BEGIN PRIVATE KEY-----\n${body}\n-----END PRIVATE KEY-----\n`;
  return { keys, pem, algorithm };
}

export async function readKeys(
  name: string | undefined,
  run: CommandContext,
): Promise<{ keys: CryptoKeyPair; algorithm: Algorithm }> {
  const text = await textOf(name, run);
  const body = /-----BEGIN PRIVATE KEY-----([\s\S]+?)-----END/.exec(text)?.[1];
  if (!body) throw new Error(`Could not read private key from ${name}`);
  const der = bytesOfBase64(body.replace(/\s/g, ''));
  for (const algorithm of [rsa(2048), elliptic]) {
    const privateKey = await withCrypto((subtle) => subtle.importKey('pkcs8', der, algorithm, true, ['sign'])).catch(
      () => undefined,
    );
    if (!privateKey) continue;
    // The public key is the private key's JWK without its private members.
    const {
      d: _d,
      p: _p,
      q: _q,
      dp: _dp,
      dq: _dq,
      qi: _qi,
      key_ops: _ops,
      ...publicJwk
    } = await withCrypto((subtle) => subtle.exportKey('jwk', privateKey));
    const publicKey = await withCrypto((subtle) => subtle.importKey('jwk', publicJwk, algorithm, true, ['verify']));
    return { keys: { privateKey, publicKey }, algorithm };
  }
  throw new Error(`Could not read private key from ${name}`);
}
