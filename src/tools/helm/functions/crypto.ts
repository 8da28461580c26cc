// Sprig's functions for digests, random values, passwords and certificates.

import { sha1 } from '@noble/hashes/legacy.js';
import { sha256, sha512 } from '@noble/hashes/sha2.js';
import type { Clock } from '../../../base/env/clock.ts';
import { withCrypto } from '../../../base/env/crypto.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { randomInt, randomUuid, shuffled } from '../../../base/env/random.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { base64OfBytes, bytesOfBase64, textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { concat, hexOf } from '../../../base/lib/encoding/bytes.ts';
import { type Functions, fn } from '../../../base/lib/go-template/function.ts';
import { bytesOf, checkSize, Struct, stringOf } from '../../../base/lib/go-template/value.ts';
import type { CertificateRequest } from './certificates.ts';

const adlerModulus = 65521;
const bcryptSaltBytes = 16;
const aesKeyBytes = 32;
const aesIvBytes = 16;
const privateKeyBits = 4096;

function randomBytes(length: number, bound = 256): Uint8Array<ArrayBuffer> {
  checkSize(length);
  return Uint8Array.from({ length }, () => randomInt(systemRandom, bound));
}

/** The printable ASCII characters, from the space to "~". */
const printable = String.fromCharCode(...Array.from({ length: 95 }, (_, i) => 32 + i));

function randomString(pattern: RegExp) {
  const alphabet = printable.match(pattern)!;
  return fn('int', (length) => Array.from(randomBytes(length, alphabet.length), (i) => alphabet[i]).join(''));
}

function adler32(text: string): string {
  let a = 1;
  let b = 0;
  for (const byte of bytesOf(text)) {
    a = (a + byte) % adlerModulus;
    b = (b + a) % adlerModulus;
  }
  return String(b * 65536 + a);
}

async function bcrypt(password: string): Promise<string> {
  const { hashSync, encodeBase64 } = await loadModule(() => import('bcryptjs'));
  return hashSync(password, `$2a$10$${encodeBase64(randomBytes(bcryptSaltBytes), bcryptSaltBytes)}`);
}

function aes(operation: 'encrypt' | 'decrypt', password: string, iv: BufferSource, data: Uint8Array) {
  const padded = concat([bytesOf(password), new Uint8Array(aesKeyBytes)]).slice(0, aesKeyBytes);
  return withCrypto(async (subtle) => {
    const key = await subtle.importKey('raw', padded, 'AES-CBC', false, [operation]);
    return new Uint8Array(await subtle[operation]({ name: 'AES-CBC', iv }, key, data.slice()));
  });
}

const certificates = () => loadModule(() => import('./certificates.ts'));
const certificate = (Cert: string, Key: string) => new Struct('sprig.certificate', { Cert, Key });

export function cryptoFunctions(clock: Clock): Functions {
  const issue = async (request: CertificateRequest) => {
    const generator = await certificates();
    const [cert, key] = await generator.issue(request, clock.now());
    return certificate(cert, key);
  };
  return {
    sha1sum: fn('string', (text) => hexOf(sha1(bytesOf(text)))),
    sha256sum: fn('string', (text) => hexOf(sha256(bytesOf(text)))),
    sha512sum: fn('string', (text) => hexOf(sha512(bytesOf(text)))),
    adler32sum: fn('string', adler32),
    randAlphaNum: randomString(/[a-z\d]/gi),
    randAlpha: randomString(/[a-z]/gi),
    randNumeric: randomString(/\d/g),
    randAscii: randomString(/./g),
    randBytes: fn('int', (length) => base64OfBytes(randomBytes(length))),
    randInt: fn('int int', (min, max) => BigInt(min + randomInt(systemRandom, max - min))),
    shuffle: fn('string', (text) => shuffled(systemRandom, [...text]).join('')),
    uuidv4: fn('', () => randomUuid(systemRandom)),
    bcrypt: fn('string', bcrypt),
    htpasswd: fn('string string', async (user, password) =>
      user.includes(':') ? `invalid username: ${user}` : `${user}:${await bcrypt(password)}`,
    ),
    encryptAES: fn('string string', async (password, text) => {
      const iv = randomBytes(aesIvBytes);
      return text && base64OfBytes(concat([iv, await aes('encrypt', password, iv, bytesOf(text))]));
    }),
    decryptAES: fn('string string', async (password, text) => {
      const bytes = bytesOfBase64(text);
      return text && stringOf(await aes('decrypt', password, bytes.slice(0, aesIvBytes), bytes.slice(aesIvBytes)));
    }),
    derivePassword: fn('...any', () => {
      throw new Error("not supported by Drydock's helm");
    }),
    genPrivateKey: fn('string', async (type) => (await certificates()).generateKey(type || 'rsa', privateKeyBits)),
    buildCustomCert: fn('string string', (cert, key) => certificate(textOfBase64(cert), textOfBase64(key))),
    genCA: fn('string int', (name, days) => issue({ name, days, isCa: true })),
    genCAWithKey: fn('string int string', (name, days, key) => issue({ name, days, key, isCa: true })),
    genSelfSignedCert: fn('string any any int', (name, ip, dns, days) => issue({ name, ip, dns, days })),
    genSelfSignedCertWithKey: fn('string any any int string', (name, ip, dns, days, key) =>
      issue({ name, ip, dns, days, key }),
    ),
    genSignedCert: fn('string any any int any', (name, ip, dns, days, ca) =>
      issue({ name, ip, dns, days, ca: ca ?? null }),
    ),
    genSignedCertWithKey: fn('string any any int any string', (name, ip, dns, days, ca, key) =>
      issue({ name, ip, dns, days, ca: ca ?? null, key }),
    ),
  };
}
