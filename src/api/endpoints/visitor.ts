// How the page's curl and preview visit a server behind the API server's proxy as if nothing stood between. The proxy has a Host and an Authorization of its own, and
// browsers keep cookies out of fetch: these travel wrapped, in one header each way.

export const visitorHeader = 'x-drydock-visitor';

/** The headers of a request that travel so; of a response it is Set-Cookie. */
export const wrappedHeaders = ['host', 'authorization', 'cookie'];

/** The ingress controller treats plain HTTP on this port as HTTPS. For the preview, and hosts without a certificate. */
export const afterTlsPort = 442;

export const wrap = (headers: [string, string][]): string => new URLSearchParams(headers).toString();

export function wrapCookies(response: Headers): void {
  response.set(visitorHeader, wrap([...response].filter(([name]) => name === 'set-cookie')));
  response.delete('set-cookie');
}

/** Values that no header can have are left out. */
export const unwrap = (from: Headers): [string, string][] =>
  [...new URLSearchParams(from.get(visitorHeader) ?? '')].filter(([, value]) => /^[\t -~\x80-\xff]*$/.test(value));
