// `openssl verify`, `dgst` and `pkey`.

import { isNotYetValid, type ValidationDates, validationDates } from '../../../base/lib/async/date-steps.ts';
import '../../../base/lib/reflect-metadata.ts';
import * as x509 from '@peculiar/x509';
import { withCrypto } from '../../../base/env/crypto.ts';
import { hexOf } from '../../../base/lib/encoding/bytes.ts';
import { type CommandContext, err, out } from '../../command.ts';
import { readKeys } from './keys.ts';
import { bytesOf, type Options, rejectUnknown, textOf, write } from './options.ts';

/** OpenSSL's X509_V_ERR_* codes. */
const verifyError = { notYetValid: 9, expired: 10, selfSigned: 18, unknownIssuer: 20, invalidCa: 79 };

/** The file operands. Without any, one undefined entry stands for standard input. */
const operandsOf = (flags: Options) => flags.get('')?.split('\n') ?? [undefined];

async function readBlocks(name: string | undefined, type: string, run: CommandContext) {
  const blocks = x509.PemConverter.decodeWithHeaders(await textOf(name, run)).filter((block) => block.type === type);
  if (blocks.length === 0) throw new Error(`Could not read ${type.toLowerCase()} from ${name ?? '<stdin>'}`);
  return blocks.map(({ rawData }) => rawData);
}

export const readCertificates = async (name: string | undefined, run: CommandContext) =>
  (await readBlocks(name, 'CERTIFICATE', run)).map((der) => new x509.X509Certificate(der));

/** Checks signatures, validity periods and CA flags up to a trusted root. */
async function chainError(leaf: x509.X509Certificate, trusted: x509.X509Certificate[], dates: ValidationDates) {
  for (let depth = 0, current = leaf; ; depth++) {
    const failure = (code: number, text: string) =>
      `${current.subject}\nerror ${code} at ${depth} depth lookup: ${text}`;
    if (isNotYetValid(current.notBefore.getTime(), dates))
      return failure(verifyError.notYetValid, 'certificate is not yet valid');
    if (dates.now > current.notAfter.getTime()) return failure(verifyError.expired, 'certificate has expired');
    const isSelfSigned = await current.isSelfSigned();
    if (depth > 0 && !(current.getExtension(x509.BasicConstraintsExtension)?.ca ?? isSelfSigned))
      return failure(verifyError.invalidCa, 'invalid CA certificate');
    if (isSelfSigned)
      return trusted.some((each) => each.equal(current))
        ? undefined
        : failure(verifyError.selfSigned, 'self-signed certificate');
    const named = trusted.filter(({ subject }) => subject === current.issuer);
    const signed = await Promise.all(named.map(({ publicKey }) => current.verify({ publicKey, signatureOnly: true })));
    const issuer = named[signed.indexOf(true)];
    if (!issuer || depth > trusted.length)
      return failure(verifyError.unknownIssuer, 'unable to get local issuer certificate');
    current = issuer;
  }
}

export async function verify(flags: Options, run: CommandContext): Promise<number> {
  rejectUnknown(flags, /^-(CAfile|verbose)$/);
  const trusted = flags.has('-CAfile') ? await readCertificates(flags.get('-CAfile'), run) : [];
  let code = 0;
  for (const name of operandsOf(flags)) {
    const [leaf] = await readCertificates(name, run);
    const error = await withCrypto(() => chainError(leaf!, trusted, validationDates(run.io.clock)));
    if (error) {
      err(run, `${error}\nerror ${name ?? 'stdin'}: verification failed\n`);
      code = 2;
    } else out(run, `${name ?? 'stdin'}: OK\n`);
  }
  return code;
}

/** The number in an option such as -sha256. */
export const shaVariant = (flags: Options) => [1, 256, 384, 512].find((variant) => flags.has(`-sha${variant}`));

export const sha = async (variant: number, data: BufferSource) =>
  new Uint8Array(await withCrypto((subtle) => subtle.digest(`SHA-${variant}`, data)));

export async function digest(flags: Options, run: CommandContext): Promise<void> {
  rejectUnknown(flags, /^-(sha(1|256|384|512)|hex|binary)$/);
  const variant = shaVariant(flags) ?? 256;
  const label = variant === 1 ? 'SHA1' : `SHA2-${variant}`;
  for (const name of operandsOf(flags)) {
    const hash = await sha(variant, (await bytesOf(name, run)).slice());
    out(run, flags.has('-binary') ? hash : `${label}(${name ?? 'stdin'})= ${hexOf(hash)}\n`);
  }
}

/** Also serves `rsa` and `ec`, for either key type: guides assume kubeadm's RSA keys, and the cluster's are ECDSA. */
export async function publicKey(flags: Options, run: CommandContext): Promise<void> {
  rejectUnknown(flags, /^-(in|out|outform|pubin|pubout)$/);
  const name = flags.get('-in');
  let der: ArrayBuffer;
  if (flags.has('-pubin')) der = (await readBlocks(name, 'PUBLIC KEY', run))[0]!;
  else if (flags.has('-pubout')) {
    const { keys } = await readKeys(name, run);
    der = await withCrypto((subtle) => subtle.exportKey('spki', keys.publicKey));
  } else throw new Error('only public keys can be written here: use -pubout or -pubin');
  const isDer = flags.get('-outform')?.toLowerCase() === 'der';
  await write(flags.get('-out'), isDer ? new Uint8Array(der) : `${x509.PemConverter.encode(der, 'PUBLIC KEY')}\n`, run);
}
