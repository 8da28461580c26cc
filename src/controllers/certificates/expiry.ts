// Reads notAfter from a DER-encoded certificate (RFC 5280, 4.1).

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

/** The expiry time (cluster ms) of the first certificate in `pem`. Throws if it is malformed. */
export function expiryOf(pem: string): number {
  const bytes = pemBytes(pem, 'CERTIFICATE');
  if (!bytes) throw new Error('expected the certificate associated with the CSR to be PEM encoded');
  let notAfter: DerElement | undefined;
  try {
    const [body] = derChildren(bytes, derElement(bytes, 0));
    // version [0] (optional), serialNumber, signature, issuer, validity
    const fields = body ? derChildren(bytes, body) : [];
    const hasVersion = fields[0]?.tag === versionTag;
    const validity = fields[hasVersion ? 4 : 3];
    notAfter = validity && derChildren(bytes, validity)[1];
  } catch {
    throw malformedError();
  }
  if (!notAfter) throw malformedError();
  return readTime(bytes, notAfter);
}
