// Tests the requests and results of HTTP probes with a fake agent.

import { expect, test } from 'vitest';
import type { HttpProbe } from '../../../kubernetes/cri/node-os.ts';
import type { Agent } from '../../machine/agent.ts';
import { httpProbe, wgetError } from './http-probe.ts';

const bytes = (text: string) => new TextEncoder().encode(text);
const probe: HttpProbe = { scheme: 'http', host: '10.244.1.2', port: 80, path: '/a', headers: [], timeoutSeconds: 1 };

/** Responds to connections by "port path", and to wget with `tls`. `requests` records the requests. */
function agentOf(responses: Record<string, string>, tls = '') {
  const requests: string[] = [];
  const fake = {
    open(request: string[]) {
      const port = request[request.indexOf('port') + 1];
      let stdout = new ReadableStream<Uint8Array>();
      return {
        started: Promise.resolve(),
        result: Promise.resolve(new Map()),
        get stdout() {
          return stdout;
        },
        async write(data: Uint8Array) {
          const path = new TextDecoder().decode(data).split(' ')[1];
          requests.push(`${port} ${path}`);
          const response = responses[`${port} ${path}`] ?? 'HTTP/1.1 404 Not Found\r\n\r\n';
          stdout = new ReadableStream({
            start(controller) {
              // in two pieces, the second in the middle of a header
              controller.enqueue(bytes(response.slice(0, 25)));
              controller.enqueue(bytes(response.slice(25)));
              controller.close();
            },
          });
        },
        close() {},
      };
    },
    async run({ command }: { command: string[] }) {
      requests.push(command.at(-1) ?? '');
      return { stdout: bytes(''), stderr: bytes(tls), exitCode: 0, timedOut: false };
    },
  };
  return { agent: fake as unknown as Agent, requests };
}

const moved = (to: string) => `HTTP/1.1 302 Found\r\nServer: x\r\nLocation: ${to}\r\n\r\n`;

test('redirects are followed on the same host, whatever the port', async () => {
  const { agent, requests } = agentOf({
    '80 /a': moved('/b?c=d'),
    '80 /b?c=d': moved('http://10.244.1.2:8080/ok'),
    '8080 /ok': 'HTTP/1.1 200 OK\r\n\r\n',
  });
  expect(await httpProbe(agent, probe)).toEqual({ success: true, message: '' });
  expect(requests).toEqual(['80 /a', '80 /b?c=d', '8080 /ok']);
  expect(await httpProbe(agentOf({ '80 /a': moved('/gone') }).agent, probe)).toEqual({
    success: false,
    message: 'HTTP probe failed with statuscode: 404',
    status: 404,
  });
});

test('a redirect to another host succeeds, and a redirect loop fails', async () => {
  const { agent, requests } = agentOf({ '80 /a': moved('http://example.com/') });
  expect((await httpProbe(agent, probe)).success).toBe(true);
  expect(requests).toEqual(['80 /a']);
  expect(await httpProbe(agentOf({ '80 /a': moved('/a') }).agent, probe)).toEqual({
    success: false,
    message: 'Get "http://10.244.1.2:80/a": stopped after 10 redirects',
  });
});

test('HTTPS uses TLS, also after a redirect', async () => {
  const ok = '  HTTP/1.1 200 OK\n  Server: nginx\n';
  const { agent, requests } = agentOf({ '80 /a': moved('https://10.244.1.2/a') }, ok);
  expect((await httpProbe(agent, probe)).success).toBe(true);
  expect(requests).toEqual(['80 /a', 'https://10.244.1.2:443/a']);
  const tls = (stderr: string) => httpProbe(agentOf({}, stderr).agent, { ...probe, scheme: 'https', port: 443 });
  expect(await tls('  HTTP/1.1 500 Internal Server Error\nwget: server returned error: HTTP/1.1 500 ...\n')).toEqual({
    success: false,
    message: 'HTTP probe failed with statuscode: 500',
    status: 500,
  });
  expect((await tls(`  HTTP/1.1 302 Found\n  Location: https://example.com/\nwget: bad address`)).success).toBe(true);
  expect((await tls("wget: can't connect to remote host (10.244.1.2): Connection refused\n")).message).toBe(
    'Get "https://10.244.1.2:443/a": dial tcp 10.244.1.2:443: connect: connection refused',
  );
});

test("wget's TLS errors are converted to Go's wording", () => {
  const errorFor = (text: string) => wgetError(text, 'h', 1);
  expect(errorFor('wget: got bad TLS record (len:0) while expecting handshake record')).toBe(
    'http: server gave HTTP response to HTTPS client',
  );
  expect(errorFor('wget: TLS error from peer (alert code 40): handshake failure')).toBe(
    'remote error: tls: handshake failure',
  );
});
