// Formats access log lines with Envoy's command operators. An operator without a value here prints "-", or null in
// JSON.

import { formatAddress } from '../../base/lib/http/client.ts';
import type { HttpHeaders } from '../../base/lib/http/message.ts';
import type { RequestRecord } from './request-record.ts';

export interface LogEntry {
  record: RequestRecord;
  request?: HttpHeaders;
  response?: HttpHeaders;
  traceId?: string;
}

/** A line of text, or the fields of a JSON object. */
export type LogFormat = string | { [field: string]: unknown };

/** Istio's default fields, in the order and with the punctuation of its text format. */
const defaultFields = {
  start_time: '[%START_TIME%]',
  method: '"%REQ(:METHOD)%',
  path: '%REQ(X-ENVOY-ORIGINAL-PATH?:PATH)%',
  protocol: '%PROTOCOL%"',
  response_code: '%RESPONSE_CODE%',
  response_flags: '%RESPONSE_FLAGS%',
  response_code_details: '%RESPONSE_CODE_DETAILS%',
  connection_termination_details: '%CONNECTION_TERMINATION_DETAILS%',
  upstream_transport_failure_reason: '"%UPSTREAM_TRANSPORT_FAILURE_REASON%"',
  bytes_received: '%BYTES_RECEIVED%',
  bytes_sent: '%BYTES_SENT%',
  duration: '%DURATION%',
  upstream_service_time: '%RESP(X-ENVOY-UPSTREAM-SERVICE-TIME)%',
  x_forwarded_for: '"%REQ(X-FORWARDED-FOR)%"',
  user_agent: '"%REQ(USER-AGENT)%"',
  request_id: '"%REQ(X-REQUEST-ID)%"',
  authority: '"%REQ(:AUTHORITY)%"',
  upstream_host: '"%UPSTREAM_HOST%"',
  upstream_cluster: '%UPSTREAM_CLUSTER_RAW%',
  upstream_local_address: '%UPSTREAM_LOCAL_ADDRESS%',
  downstream_local_address: '%DOWNSTREAM_LOCAL_ADDRESS%',
  downstream_remote_address: '%DOWNSTREAM_REMOTE_ADDRESS%',
  requested_server_name: '%REQUESTED_SERVER_NAME%',
  route_name: '%ROUTE_NAME%',
};

const defaultTextFormat = Object.values(defaultFields).join(' ');
export const defaultJsonFormat = Object.fromEntries(
  Object.entries(defaultFields).map(([field, format]) => [field, format.replace(/["[\]]/g, '')]),
);

type Value = string | number | undefined;

function requestHeader({ record, request }: LogEntry, name: string): Value {
  const recorded: Record<string, Value> = {
    ':method': record.method,
    ':path': record.path,
    ':authority': record.authority,
    'user-agent': record.userAgent,
    'x-forwarded-for': record.forwardedFor,
    'x-request-id': record.requestId,
  };
  return Object.hasOwn(recorded, name) ? recorded[name] : request?.get(name);
}

function responseHeader({ record, response }: LogEntry, name: string): Value {
  if (name !== 'x-envoy-upstream-service-time') return response?.get(name);
  const attempt = record.attempts.at(-1);
  return attempt?.status ? String(attempt.duration) : undefined;
}

/** The argument "A?B" selects header B if A is absent. */
const headerOperator = (read: typeof requestHeader) => (entry: LogEntry, names: string) =>
  names
    .toLowerCase()
    .split('?')
    .map((name) => read(entry, name))
    .find(Boolean);

type Operator = (entry: LogEntry, argument: string) => Value;

const addressOperators = (prefix: string, read: (entry: LogEntry) => string | undefined): Record<string, Operator> => ({
  [`${prefix}_ADDRESS`]: read,
  [`${prefix}_ADDRESS_WITHOUT_PORT`]: (entry) => read(entry)?.split(':')[0],
  [`${prefix}_PORT`]: (entry) => read(entry)?.split(':')[1],
});

function upstreamHost({ record }: LogEntry): string | undefined {
  const attempt = record.attempts.at(-1);
  return attempt && formatAddress(attempt.endpoint);
}

function routeName({ record: { routeName, direction, route } }: LogEntry): Value {
  if (direction || !route) return routeName;
  return [route.kind.toLowerCase(), route.namespace, route.name, route.fieldPath].join('/');
}

const operators: Record<string, Operator> = {
  START_TIME: ({ record }) => new Date(record.startTime).toISOString(),
  REQ: headerOperator(requestHeader),
  RESP: headerOperator(responseHeader),
  PROTOCOL: ({ record }) => (record.protocol === 'TCP' ? undefined : record.protocol),
  RESPONSE_CODE: ({ record }) => record.status,
  RESPONSE_FLAGS: ({ record }) => record.flags.join(',') || '-',
  RESPONSE_CODE_DETAILS: ({ record }) => record.details,
  CONNECTION_TERMINATION_DETAILS: ({ record }) => record.terminationDetails,
  UPSTREAM_TRANSPORT_FAILURE_REASON: ({ record }) => record.transportFailure?.replaceAll(' ', '_'),
  BYTES_RECEIVED: ({ record }) => record.bytesReceived,
  BYTES_SENT: ({ record }) => record.bytesSent,
  DURATION: ({ record }) => record.duration,
  UPSTREAM_HOST: upstreamHost,
  UPSTREAM_CLUSTER: ({ record }) => record.cluster,
  UPSTREAM_CLUSTER_RAW: ({ record }) => record.cluster,
  UPSTREAM_REQUEST_ATTEMPT_COUNT: ({ record }) => record.attempts.length,
  UPSTREAM_PEER_URI_SAN: ({ record }) => record.attempts.at(-1)?.peerIdentity,
  DOWNSTREAM_PEER_URI_SAN: ({ record }) => record.downstream.peerIdentity,
  ...addressOperators('UPSTREAM_REMOTE', upstreamHost),
  ...addressOperators('DOWNSTREAM_LOCAL', ({ record }) => record.downstream.local),
  ...addressOperators('DOWNSTREAM_REMOTE', ({ record }) => record.downstream.remote),
  ...addressOperators('DOWNSTREAM_DIRECT_REMOTE', ({ record }) => record.downstream.remote),
  REQUESTED_SERVER_NAME: ({ record }) => record.downstream.serverName?.replace(/[^\w.-]/g, '_'),
  ROUTE_NAME: routeName,
  TRACE_ID: ({ traceId }) => traceId,
};

/** "%%", or "%NAME(ARGUMENT):LENGTH%" with optional argument and length. It captures those three parts. */
const command = /%%|%([A-Z][A-Z\d_]*)(?:\(([^()]*)\))?(?::(\d+))?%/g;
const singleCommand = new RegExp(`^(?:${command.source})$`);
const maxValueLength = 2048;

function evaluate(entry: LogEntry, name?: string, argument = '', length?: string): Value {
  const value = name ? operators[name]?.(entry, argument) : '%';
  if (typeof value !== 'string') return value;
  return value.slice(0, Math.min(Number(length ?? maxValueLength), maxValueLength)) || undefined;
}

const substitute = (format: string, entry: LogEntry, encode = (text: string) => text) =>
  format.replace(command, (_, name, argument, length) =>
    encode(String(evaluate(entry, name, argument, length) ?? '-')),
  );

/** Values are escaped, so that a client cannot forge a field or a line. */
export function accessLogLine(entry: LogEntry, format: LogFormat = defaultTextFormat): string {
  if (typeof format === 'string')
    return substitute(format, entry, (text) => JSON.stringify(text).slice(1, -1)).trimEnd();
  return JSON.stringify(format, (_, field: unknown) => {
    if (typeof field !== 'string') return field;
    const single = singleCommand.exec(field);
    if (!single) return substitute(field, entry);
    const [, name, argument, length] = single;
    return evaluate(entry, name, argument, length) ?? null;
  });
}
