import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../base/env/random.ts';
import { HttpHeaders } from '../../../base/lib/http/message.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { accessLogLine, defaultJsonFormat } from '../../routing/access-log.ts';
import { defaultMeshConfig, type MeshConfig, type Telemetry } from '../api/index.ts';
import type { MeshRecord } from '../api/records.ts';
import { telemetryConfigFor } from './config.ts';
import { compileLogFilter } from './log-filter.ts';
import { StandardMetrics } from './metrics.ts';
import { setCaller, startSpan, takeCaller } from './propagation.ts';

const record: MeshRecord = {
  id: '1'.repeat(16),
  reporter: { namespace: 'shop', pod: 'web-0', name: 'web', app: 'web', version: 'v1' },
  requestId: 'id',
  startTime: 0,
  duration: 30,
  direction: 'outbound',
  downstream: { remote: '10.244.1.2:4000', local: '10.96.0.5:80' },
  method: 'GET',
  authority: 'api',
  path: '/items?page=2',
  protocol: 'HTTP/1.1',
  decisions: [],
  attempts: [],
  status: 503,
  flags: ['UH'],
  details: 'no_healthy_upstream',
  bytesReceived: 0,
  bytesSent: 19,
};

describe('propagation', () => {
  const [traceId, parentId] = ['a'.repeat(32), 'b'.repeat(16)];
  const start = (headers: HttpHeaders, sampling = 0) => startSpan(headers, record.id, sampling, seededRandom(1));

  test.each<Record<string, string>>([
    { traceparent: `00-${traceId}-${parentId}-01` },
    { b3: `${traceId}-${parentId}-d` },
    { 'x-b3-traceid': traceId, 'x-b3-spanid': parentId, 'x-b3-sampled': '1' },
  ])('continues %j in both formats', (fields) => {
    const headers = new HttpHeaders(fields);
    expect(start(headers)).toEqual({ traceId, parentId, sampled: true });
    expect(headers.get('traceparent')).toBe(`00-${traceId}-${record.id}-01`);
    expect(start(headers).parentId).toBe(record.id);
  });

  test.each(['nonsense', `00-${'0'.repeat(32)}-${parentId}-01`, `ff-${traceId}-${parentId}-01`])(
    'starts a new trace for %s',
    (traceparent) => {
      expect(start(new HttpHeaders({ traceparent }))).toMatchObject({ parentId: undefined, sampled: false });
    },
  );

  test("respects the client's decision not to sample", () => {
    expect(start(new HttpHeaders({ b3: '0' }), 100).sampled).toBe(false);
  });

  test('ignores metadata that another pod forwarded, and hides it from the application', () => {
    const headers = new HttpHeaders();
    setCaller(headers, '10.244.1.2', { ...record.reporter, recordId: record.id });
    expect(takeCaller(new HttpHeaders(headers), '10.244.1.2', false)).toMatchObject(record.reporter);
    expect(takeCaller(headers, '10.244.1.3', false)).toBeUndefined();
    expect([...headers]).toEqual([]);
  });
});

describe('metrics', () => {
  test('label sets are bounded and escaped, and the total stays exact', () => {
    const metrics = new StandardMetrics();
    for (let index = 0; index < 250; index++) metrics.count({ ...record, authority: `"${index}` }, '');
    const text = metrics.format();
    expect(text.match(/^istio_requests_total/gm)).toHaveLength(201);
    expect(text).toContain('destination_service="\\"7"');
    expect(text).toContain('istio_requests_total{overflow="true"} 50');
    expect(text).toMatch(/milliseconds_bucket{overflow="true",le="25"} 0\n.*le="50"} 50/);
  });

  test('a TCP connection and its bytes count once', () => {
    const metrics = new StandardMetrics();
    const open = { ...record, protocol: 'TCP', open: true };
    metrics.count(open, '');
    expect(metrics.format()).not.toContain('closed');
    metrics.count({ ...open, open: false, bytesSent: 30 }, '', open);
    for (const line of [/opened_total.* 1\n/, /closed_total.* 1\n/, /sent_bytes_total.* 30\n/])
      expect(metrics.format()).toMatch(line);
  });
});

describe('access logs', () => {
  test('a custom format has fallbacks and truncation, and never expands a value', () => {
    const request = new HttpHeaders({ user: '"%DURATION%' });
    const format = '%REQ(MISSING?USER)% %REQ(:PATH):3% %UNKNOWN% 5%%\n';
    expect(accessLogLine({ record, request }, format)).toBe('\\"%DURATION% /it - 5%');
  });

  test('JSON keeps numbers and nulls', () => {
    expect(JSON.parse(accessLogLine({ record }, defaultJsonFormat))).toMatchObject({
      response_code: 503,
      method: 'GET',
      upstream_host: null,
    });
  });

  test.each([
    ['!has(response.code) || response.code >= 500', true],
    ["request.url_path != '/items'", false],
    ["request.headers['missing'] == 'x'", false],
  ])('the filter %s gives %s', (expression, result) => {
    expect(compileLogFilter(expression)({ record })).toBe(result);
  });
});

describe('configuration', () => {
  const pod: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: 'shop', name: 'web', labels: { app: 'web' } },
    spec: { containers: [] },
  };
  const telemetry = (namespace: string, spec: Telemetry['spec']) => ({ metadata: { namespace, name: 'test' }, spec });
  const configFor = (mesh: Partial<MeshConfig>, ...telemetries: Telemetry[]) =>
    telemetryConfigFor({ mesh: { ...defaultMeshConfig, ...mesh }, telemetries }, pod);

  test('the mesh configuration enables the log', () => {
    expect(configFor({}).client).toEqual({ accessLogs: [], sampling: 100 });
    expect(configFor({ accessLogFile: '/dev/stdout', accessLogEncoding: 'JSON' }).server.accessLogs).toEqual([
      { format: defaultJsonFormat },
    ]);
  });

  test('narrower Telemetry objects inherit providers and override settings', () => {
    const config = configFor(
      {},
      telemetry('shop', { selector: { matchLabels: { app: 'db' } }, accessLogging: [{ disabled: true }] }),
      telemetry('shop', {
        selector: { matchLabels: { app: 'web' } },
        accessLogging: [{ match: { mode: 'SERVER' }, disabled: true }],
      }),
      telemetry('shop', { tracing: [{ randomSamplingPercentage: 5 }] }),
      telemetry('istio-system', {
        accessLogging: [{ providers: [{ name: 'envoy' }] }],
        tracing: [{ randomSamplingPercentage: 50 }],
      }),
    );
    expect(config).toMatchObject({ client: { accessLogs: [{}], sampling: 5 }, server: { accessLogs: [] } });
  });
});
