import { criterion, must } from '../../_helpers/criteria.ts';
import { routesTo } from '../../_helpers/gateway.ts';
import { httpRouteSends, isBelow } from '../../_helpers/routes.ts';

/** Evaluates the rules for all requests of one kind, then sends one of them through the proxy. */
const reaches = (kind: 'path' | 'header' | 'default', service: string) =>
  criterion(async (look, { ns, prefix, header: name = '' }) => {
    const host = `${ns}.example.com`;
    const header = { [name]: 'preview' };
    const backend = (path: string, headers: Record<string, string>) => {
      const found = isBelow(path, prefix) ? 'path' : headers[name] === 'preview' ? 'header' : 'default';
      return found === kind ? `${ns}/${service}:8080` : undefined;
    };
    await httpRouteSends(look, 'edge', 'site', { host, prefix, header, backend });
    const url = `http://${host}${kind === 'path' ? prefix : '/'}`;
    const verdict = await routesTo(look, 'edge', url, service, kind === 'header' ? header : {}, ns);
    must(verdict === true, String(verdict));
  });

export const checks = {
  path: reaches('path', 'site-preview'),
  header: reaches('header', 'site-preview'),
  default: reaches('default', 'site-stable'),
};
