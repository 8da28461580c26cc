// The x-envoy headers of Envoy's connection manager and router.

import type { MeshFilter } from '../hooks.ts';

const wholeMilliseconds = /^\d{1,9}$/;
const privateAddress = /^(10|127|192\.168|172\.(1[6-9]|2\d|3[01]))\./;

/** A gateway replaces the client's own claims about its origin, before any policy reads them. */
export const originHeadersFilter: MeshFilter = ({ request: { headers } }, next, { direction, source }) => {
  if (direction !== 'gateway') return next();
  for (const name of ['internal', 'external-address', 'original-path']) headers.delete(`x-envoy-${name}`);
  if (headers.get('x-forwarded-for') === source.ip && privateAddress.test(source.ip))
    headers.set('x-envoy-internal', 'true');
  else headers.set('x-envoy-external-address', source.ip);
  return next();
};

export const routerHeadersFilter: MeshFilter = async (exchange, next, { direction }) => {
  const { headers, target } = exchange.request;
  const override = headers.get('x-envoy-upstream-rq-timeout-ms') ?? '';
  headers.delete('x-envoy-upstream-rq-timeout-ms');
  if (direction === 'outbound' && exchange.route && wholeMilliseconds.test(override)) {
    exchange.route = { ...exchange.route, timeout: Number(override) };
    const message = `The header x-envoy-upstream-rq-timeout-ms set the timeout to ${override}ms.`;
    exchange.record.decisions.push({ type: 'timeout', message });
  }
  const timeout = exchange.route?.perTryTimeout || exchange.route?.timeout;
  if (timeout) headers.set('x-envoy-expected-rq-timeout-ms', String(Math.ceil(timeout)));
  if (exchange.route?.rewrite?.path) headers.set('x-envoy-original-path', target);

  const start = exchange.elapsed;
  const response = await next();
  if (exchange.record.details === 'via_upstream')
    response.headers.set('x-envoy-upstream-service-time', String(exchange.elapsed - start));
  // Envoy has no phrase for this status, which Istio's documentation uses.
  if (response.status === 418) response.reason = 'Unknown';
  return response;
};
