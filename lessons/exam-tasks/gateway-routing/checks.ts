import { criterion, must } from '../../_helpers/criteria.ts';
import { routesTo } from '../../_helpers/gateway.ts';
import { httpRouteSends, isBelow } from '../../_helpers/routes.ts';

/** What routes a request: its path, its header, or neither. */
type RequestKind = 'path' | 'header' | 'default';

/** Evaluates the rules for all requests of one kind, then sends one of them through the proxy. */
const reaches = (kind: RequestKind, service: string) =>
  criterion(async (look, { ns, prefix, header: headerName = '' }) => {
    const host = `${ns}.example.com`;
    const previewHeader = { [headerName]: 'preview' };
    const kindOf = (path: string, headers: Record<string, string>): RequestKind => {
      if (isBelow(path, prefix)) return 'path';
      return headers[headerName] === 'preview' ? 'header' : 'default';
    };
    /** The expected backend. Undefined for the requests that another criterion checks. */
    const backend = (path: string, headers: Record<string, string>) =>
      kindOf(path, headers) === kind ? `${ns}/${service}:8080` : undefined;
    await httpRouteSends(look, 'edge', 'site', { host, prefix, header: previewHeader, backend });

    const url = `http://${host}${kind === 'path' ? prefix : '/'}`;
    const requestHeaders = kind === 'header' ? previewHeader : {};
    const verdict = await routesTo(look, 'edge', url, service, requestHeaders, ns);
    must(verdict === true, String(verdict));
  });

export const checks = {
  path: reaches('path', 'site-preview'),
  header: reaches('header', 'site-preview'),
  default: reaches('default', 'site-stable'),
};
