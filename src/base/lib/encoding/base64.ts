// Base64 and base64url encoding.

import { byteString, bytesOfBinary } from './bytes.ts';

/** Throws for invalid base64 (RFC 4648, standard alphabet). */
export const bytesOfBase64 = (text: string): Uint8Array<ArrayBuffer> => bytesOfBinary(atob(text));

/** Decodes to UTF-8 text. Throws for invalid base64. */
export const textOfBase64 = (text: string): string => new TextDecoder().decode(bytesOfBase64(text));

/** The URL alphabet (RFC 4648 section 5), with or without padding. */
export const bytesOfBase64Url = (text: string): Uint8Array<ArrayBuffer> =>
  bytesOfBase64(text.replaceAll('-', '+').replaceAll('_', '/'));

export const base64OfBytes = (bytes: Uint8Array): string => btoa(byteString(bytes));

/** Unpadded, for URLs and tokens. */
export const base64UrlOfBytes = (bytes: Uint8Array): string =>
  base64OfBytes(bytes).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
