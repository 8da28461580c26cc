// Reads single fields of a certificate (RFC 5280, 4.1).

import { attempt } from '../../../base/lib/errors.ts';
import { type DerElement, derChildren, derElement, pemBytes } from '../../api/util/der.ts';

const utcTimeTag = 0x17;
const versionTag = 0xa0;
const generalizedTime = /^(?<year>\d{4})(?<month>\d\d)(?<day>\d\d)(?<hour>\d\d)(?<minute>\d\d)(?<second>\d\d)Z$/;

const malformedError = () => new Error('unable to parse certificate data: malformed certificate');

/** "260101000000Z" (UTCTime: years 1950 to 2049) or "20260101000000Z" (GeneralizedTime), in ms. */
function readTime(bytes: Uint8Array, { tag, start, end }: DerElement): number {
  let text = new TextDecoder().decode(bytes.subarray(start, end));
  if (tag === utcTimeTag) {
    const century = Number(text.slice(0, 2)) < 50 ? '20' : '19';
    text = century + text;
  }
  const parts = generalizedTime.exec(text)?.groups;
  if (!parts) throw malformedError();
  const { year, month, day, hour, minute, second } = parts;
  return Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
}

/** The fields of the first certificate in `pem`. Throws if it is malformed. */
function fieldsOf(pem: string) {
  const bytes = pemBytes(pem, 'CERTIFICATE');
  if (!bytes) throw new Error('expected the certificate associated with the CSR to be PEM encoded');
  const children = (parent: DerElement | undefined) => (parent && attempt(() => derChildren(bytes, parent))) ?? [];
  const [body] = children(attempt(() => derElement(bytes, 0)));
  const fields = children(body).filter(({ tag }) => tag !== versionTag);
  const [_serialNumber, _signature, _issuer, validity, subject, publicKey] = fields;
  const [_notBefore, notAfter] = children(validity);
  if (!validity || !notAfter || !subject || !publicKey) throw malformedError();
  return { bytes, validity, notAfter, subject, publicKey };
}

/** The expiry time, in cluster ms. Throws if the certificate is malformed. */
export function expiryOf(pem: string): number {
  const { bytes, notAfter } = fieldsOf(pem);
  return readTime(bytes, notAfter);
}

/** The subject and its SubjectPublicKeyInfo, in DER. Throws if the certificate is malformed. */
export function identityOf(pem: string): { subject: Uint8Array; publicKey: Uint8Array } {
  const { bytes, validity, subject, publicKey } = fieldsOf(pem);
  // Each element, with its tag and length, begins where the one before it ends.
  return { subject: bytes.subarray(validity.end, subject.end), publicKey: bytes.subarray(subject.end, publicKey.end) };
}
