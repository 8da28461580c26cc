// The CEL filter of an access log, over Envoy's request attributes.

import { attempt } from '../../../base/lib/errors.ts';
import { compile, environmentOf } from '../../../kubernetes/api/cel/index.ts';
import { fromJson } from '../../../kubernetes/api/cel/json.ts';
import { dynType } from '../../../kubernetes/api/cel/types.ts';
import type { LogEntry } from '../../routing/access-log.ts';
import { isTcp } from '../api/records.ts';

const costLimit = 10_000;
const socket = (address: string) => ({ address, port: Number(address.split(':')[1]) });

const attributes: Record<string, (entry: LogEntry) => object> = {
  request: ({ record, request = [] }) =>
    isTcp(record)
      ? {}
      : {
          path: record.path,
          url_path: record.path.split('?')[0],
          host: record.authority,
          method: record.method,
          protocol: record.protocol,
          id: record.requestId,
          useragent: record.userAgent ?? '',
          size: record.bytesReceived,
          headers: Object.fromEntries(request),
        },
  response: ({ record, response = [] }) => ({
    ...(record.status > 0 && { code: record.status }),
    code_details: record.details,
    size: record.bytesSent,
    headers: Object.fromEntries(response),
  }),
  source: ({ record }) => socket(record.downstream.remote),
  destination: ({ record }) => socket(record.downstream.local),
  connection: ({ record: { downstream } }) => ({
    mtls: Boolean(downstream.peerIdentity),
    requested_server_name: downstream.serverName ?? '',
  }),
  xds: ({ record }) => ({ cluster_name: record.cluster ?? '', route_name: record.routeName ?? '' }),
};

/** Throws if the expression is invalid. As in Envoy, an entry is dropped if its evaluation fails. */
export function compileLogFilter(expression: string): (entry: LogEntry) => boolean {
  const program = compile(expression, environmentOf(Object.keys(attributes).map((name) => [name, dynType] as const)));
  return (entry) => {
    return attempt(() => program.run((name) => fromJson(attributes[name]?.(entry)), costLimit).value === true) ?? false;
  };
}
