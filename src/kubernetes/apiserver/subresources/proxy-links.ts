// Rewrites the redirects and HTML links of a proxied response so that they lead back through the proxy
// (apimachinery/pkg/util/proxy transport.go). Unlike upstream, it leaves the rest of a tag as it was written.

import { bodyOf, byteString, bytesOfBinary } from '../../../base/lib/encoding/bytes.ts';
import { newResponse } from '../../../base/lib/http/new-response.ts';

/** HTML is rewritten in the server's memory, so a larger page is passed on unchanged. */
const maxHtmlBytes = 2 * 1024 * 1024;
/** The elements in which each attribute is a URL. */
const urlAttributes = new Map(
  Object.entries({
    action: 'form',
    background: 'body',
    cite: 'blockquote del ins q',
    classid: 'object',
    codebase: 'applet object',
    data: 'object',
    formaction: 'button input',
    href: 'a area base link',
    icon: 'command',
    longdesc: 'frame iframe img',
    manifest: 'html',
    poster: 'video',
    profile: 'head',
    src: 'audio embed frame iframe img input script source video',
    usemap: 'img input object',
  }).map(([name, elements]) => [name, elements.split(' ')]),
);
/** Elements whose content is text, even if it looks like markup. */
const rawText = /^(iframe|noembed|noframes|noscript|script|style|textarea|title|xmp)$/;
/** Captures the name, the equals sign, and a double-quoted, single-quoted or bare value. */
const attribute = /([^\s=/]+)(?:(\s*=\s*)(?:"([^"]*)"|'([^']*)'|(\S*)))?/g;
const hostAndPath = /^(?:(?:[a-z][a-z\d+.-]*:)?\/\/(?<host>[^/?#]*))?(?<path>.*)/is;

function rewriteHtml(html: string, rewrite: (url: string) => string): string {
  // Matches a comment or a start tag.
  const markup = /<!--.*?(?:-->|$)|<(?<element>[a-z][^\s/>]*)(?<attributes>(?:=\s*"[^"]*"|=\s*'[^']*'|[^>])*)/gis;
  let result = '';
  let copied = 0;
  for (let tag = markup.exec(html); tag; tag = markup.exec(html)) {
    const element = tag.groups?.['element']?.toLowerCase() ?? '';
    const attributes = tag.groups?.['attributes'] ?? '';
    result += html.slice(copied, markup.lastIndex - attributes.length);
    result += attributes.replace(attribute, (whole, name: string, equals, double, single, bare) => {
      if (!equals || !urlAttributes.get(name.toLowerCase())?.includes(element)) return whole;
      if (double !== undefined) return `${name}${equals}"${rewrite(double)}"`;
      if (single !== undefined) return `${name}${equals}'${rewrite(single)}'`;
      return name + equals + rewrite(bare);
    });
    copied = markup.lastIndex;
    if (!rawText.test(element)) continue;
    const end = new RegExp(`</${element}|$`, 'gi');
    end.lastIndex = copied;
    markup.lastIndex = end.exec(html)?.index ?? html.length;
  }
  return result + html.slice(copied);
}

/**
 * Puts `prefix` before absolute paths, and in place of the origin in URLs of `backend` (host:port).
 * The response must be a redirect or HTML.
 */
export async function rewriteLinks(response: Response, prefix: string, backend: string): Promise<Response> {
  const rewrite = (url: string) => {
    const { host = backend, path = '' } = hostAndPath.exec(url)?.groups ?? {};
    if (host !== backend || !path.startsWith('/')) return url;
    return path.startsWith(prefix) ? path : prefix + path;
  };
  const { status, headers, body } = response;
  const location = headers.get('location');
  if (location) headers.set('location', rewrite(location));
  const encoding = headers.get('content-encoding');
  if (location || !body || (encoding && encoding !== 'gzip')) return response;
  const [copy, original] = body.tee();
  const decoded = encoding ? copy.pipeThrough(new DecompressionStream('gzip')) : copy;
  const bytes = await bodyOf({ body: decoded }, (size) => {
    if (size > maxHtmlBytes) throw new RangeError();
  }).catch(() => undefined);
  if (!bytes) return newResponse(original, { status, headers });
  // A byte string preserves any character encoding.
  const html = byteString(bytes);
  headers.delete('content-encoding');
  headers.delete('content-length');
  return newResponse(bytesOfBinary(rewriteHtml(html, rewrite)), { status, headers });
}
