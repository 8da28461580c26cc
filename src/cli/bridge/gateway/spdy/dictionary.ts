// The preset zlib dictionary of SPDY/3 header blocks: both ends prime their (de)compressors with these bytes (SPDY
// protocol draft 3, 2.6.10.1).
//
// Invariant: 1,423 bytes with Adler-32 e3c6a7c2, which is what a zlib stream names it by.

// Each is length-prefixed in the dictionary, as in a header block.
const terms =
  `options head post put delete trace accept accept-charset accept-encoding accept-language accept-ranges age allow authorization cache-control connection
content-base content-encoding content-language content-length content-location content-md5 content-range content-type date etag expect expires from host if-match
if-modified-since if-none-match if-range if-unmodified-since last-modified location max-forwards pragma proxy-authenticate proxy-authorization range referer
retry-after server te trailer transfer-encoding upgrade user-agent vary via warning www-authenticate method get status 200_OK version HTTP/1.1 url public
set-cookie keep-alive origin`
    .split(/\s+/)
    .map((term) => term.replace('_', ' '));

// These are concatenated without length prefixes.
const bareCodes =
  '100 101 201 202 205 206 300 302 303 304 305 306 307 402 405 406 407 408 409 410 411 412 413 414 415 416 417 502 504 505';
const phrases = [
  '203 Non-Authoritative Information',
  '204 No Content',
  '301 Moved Permanently',
  '400 Bad Request',
  '401 Unauthorized',
  '403 Forbidden',
  '404 Not Found',
  '500 Internal Server Error',
  '501 Not Implemented',
  '503 Service Unavailable',
  'Jan Feb Mar Apr May Jun Jul Aug Sept Oct Nov Dec 00:00:00 Mon, Tue, Wed, Thu, Fri, Sat, Sun, GMT',
  'chunked,text/html,image/png,image/jpg,image/gif,application/xml,application/xhtml+xml,text/plain,text/javascript,',
  'publicprivate',
  'max-age=gzip,deflate,sdch',
  'charset=utf-8',
  'charset=iso-8859-1,utf-,*,enq=0.',
];

function build(): Uint8Array {
  const lengthPrefixed = terms.map((term) => `\0\0\0${String.fromCharCode(term.length)}${term}`);
  return new TextEncoder().encode([...lengthPrefixed, bareCodes.replaceAll(' ', ''), ...phrases].join(''));
}

export const headerDictionary = build();
export const dictionaryAdler32 = 0xe3c6a7c2;
