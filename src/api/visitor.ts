// How the page's curl and preview visit a server behind the API server's proxy as if nothing stood between. The proxy has a Host and an Authorization of its own, and
// browsers keep cookies out of fetch: these travel wrapped, in one header each way.

export const visitorHeader = 'x-drydock-visitor';

/** The headers of a request that travel so; of a response it is Set-Cookie. */
export const wrappedHeaders = ['host', 'authorization', 'cookie'];

/** Where the ingress controller takes in plain what it takes over TLS at 443: a page speaks no TLS. */
export const afterTlsPort = 442;

export const wrap = (headers: [string, string][]): string => new URLSearchParams(headers).toString();

/** Values that no header can have are left out. */
export const unwrap = (from: Headers): [string, string][] =>
  [...new URLSearchParams(from.get(visitorHeader) ?? '')].filter(([, value]) => /^[\t -~\x80-\xff]*$/.test(value));
