// Makes the API server's proxy transparent to the page's curl and preview. The proxy has its own Host and
// Authorization, and browsers hide cookies from fetch, so these headers are wrapped in one header in each direction.

export const visitorHeader = 'x-drydock-visitor';

/** The wrapped request headers. In a response, Set-Cookie is wrapped. */
export const wrappedHeaders = ['host', 'authorization', 'cookie'];

/** A wrapped entry for a client whose URL is the proxy path itself, and which therefore needs links rewritten. */
export const viaKubectlProxy: [string, string] = ['via', 'proxy'];

/** The ingress controller treats plain HTTP on this port as HTTPS. It spares the preview a TLS handshake. */
export const afterTlsPort = 442;

export const wrap = (headers: [string, string][]): string => new URLSearchParams(headers).toString();

export function wrapCookies(response: Headers): void {
  response.set(visitorHeader, wrap([...response].filter(([name]) => name === 'set-cookie')));
  response.delete('set-cookie');
}

const validHeaderValue = /^[\t -~\x80-\xff]*$/;

/** Omits invalid header values. */
export const unwrap = (from: Headers): [string, string][] =>
  [...new URLSearchParams(from.get(visitorHeader) ?? '')].filter(([, value]) => validHeaderValue.test(value));
