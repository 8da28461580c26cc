// SPDY exec, attach and port-forward against a channel stream handler.

import { type Duplex, duplexPair } from 'node:stream';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import {
  channelStreamType,
  channels,
  decodeFrames,
  encodeFrame,
  type Frame,
} from '../../../base/lib/http/channel-stream.ts';
import { SpdyClient } from '../testing/spdy-client.ts';
import { failure } from './cluster-stream.ts';
import { servePortForward } from './port-forward.ts';
import { controlFrame, fin, types } from './spdy/frames.ts';
import { serveSpdy } from './spdy-gateway.ts';

const simulation = new Simulation({ seed: 1 });
const { clock } = simulation.env('kube-apiserver-1');

/** The requests that reached the handler, with their frames. */
let requests: { url: URL; request: Request; frames: Frame[]; over: boolean }[] = [];
let respond: (request: Request, frames: AsyncGenerator<Frame>) => Response | Promise<Response>;

beforeEach(() => {
  requests = [];
});

async function handler(request: Request): Promise<Response> {
  const entry = { url: new URL(request.url), request, frames: [] as Frame[], over: false };
  requests.push(entry);
  request.signal.addEventListener('abort', () => {
    entry.over = true;
  });
  return respond(
    request,
    request.body ? noted(decodeFrames(request.body), entry.frames) : decodeFrames(new Blob([]).stream()),
  );
}

async function* noted(frames: AsyncGenerator<Frame>, notes: Frame[]): AsyncGenerator<Frame> {
  for await (const frame of frames) {
    notes.push(frame);
    yield frame;
  }
}

const texts = (frames: Frame[]) =>
  frames.map(({ channel, payload }) => [channel, Buffer.from(payload).toString('latin1')]);
const stream = (...frames: [number, string][]) =>
  new Response(new Blob(frames.map(([channel, text]) => encodeFrame(channel, text))).stream(), {
    headers: { 'content-type': channelStreamType },
  });
const streamOf = (frames: AsyncGenerator<Uint8Array<ArrayBuffer>>) =>
  new ReadableStream<Uint8Array<ArrayBuffer>>({
    async pull(controller) {
      const { done, value } = await frames.next();
      if (done) controller.close();
      else controller.enqueue(value);
    },
  });
const success = JSON.stringify({ metadata: {}, status: 'Success' });
const exit7 = JSON.stringify({
  metadata: {},
  status: 'Failure',
  reason: 'NonZeroExitCode',
  message: 'command terminated with non-zero exit code: exit 7',
  details: { causes: [{ reason: 'ExitCode', message: '7' }] },
});

/** Sends an upgrade request. Resolves with the client's socket and the response head. */
async function upgrade(
  target: string,
  protocols?: string,
): Promise<{ head: string; socket: Duplex; served: Promise<void> }> {
  const [near, far] = duplexPair();
  const headers = new Headers({ connection: 'Upgrade', upgrade: 'SPDY/3.1', authorization: 'Bearer me' });
  if (protocols !== undefined) headers.set('x-stream-protocol-version', protocols);
  const served = serveSpdy({ target, headers, socket: far, head: Buffer.of(), handler, clock });
  let head = '';
  while (!head.includes('\r\n\r\n')) {
    const chunk = (near.read() as Buffer | null)?.toString('latin1');
    if (chunk === undefined) await new Promise((resolve) => near.once('readable', resolve));
    else head += chunk;
  }
  return { head, socket: near, served };
}

const pod = '/api/v1/namespaces/default/pods/web';

describe('exec', () => {
  const run = async (query: string, protocol: string, wanted: string[]) => {
    const { head, socket, served } = await upgrade(`${pod}/exec?${query}`, protocol);
    expect(head).toContain('101 Switching Protocols');
    expect(head).toContain(`X-Stream-Protocol-Version: ${protocol}`);
    const client = new SpdyClient(socket);
    const ids: Record<string, number> = {};
    for (const type of wanted) ids[type] = await client.open({ streamtype: type });
    const of = (type: string) => client.stream(ids[type] as number);
    return { client, ids, of, served };
  };

  test('version 4 sends stdout, stderr and a JSON status on separate streams', async () => {
    respond = () => stream([1, 'out'], [2, 'err'], [1, 'more'], [3, exit7]);
    const { client, of, served } = await run('command=ls&stdout=true&stderr=true', 'v4.channel.k8s.io', [
      'error',
      'stdout',
      'stderr',
    ]);
    await served;
    await vi.waitFor(() => expect(client.closed).toBe(true), 30_000);
    expect(of('stdout')).toMatchObject({ text: 'outmore', ended: true });
    expect(of('stderr')).toMatchObject({ text: 'err', ended: true });
    expect(of('error')).toMatchObject({ text: exit7, ended: true });
    expect(client.goAway).toMatchObject({ status: 0 });
    const { url, request } = requests[0] as (typeof requests)[0];
    expect(url.pathname + url.search).toBe(`${pod}/exec?command=ls&stdout=true&stderr=true`);
    expect(request.method).toBe('POST');
    expect(Object.fromEntries(request.headers)).toMatchObject({
      authorization: 'Bearer me',
      'content-type': channelStreamType,
    });
    expect(request.headers.has('upgrade')).toBe(false);
  });

  test('before version 4 the status is text, and empty on success', async () => {
    for (const [status, text] of [
      [exit7, 'command terminated with non-zero exit code: exit 7'],
      [success, ''],
    ] as const) {
      respond = () => stream([3, status]);
      const { client, of, served } = await run('command=ls&stdout=1', 'v2.channel.k8s.io', ['error', 'stdout']);
      await served;
      await vi.waitFor(() => expect(client.closed).toBe(true), 30_000);
      expect(of('error')).toMatchObject({ text, ended: true });
    }
  });

  test('forwards stdin and the terminal size; a TTY has no stderr', async () => {
    respond = async (_request, frames) => {
      const echo = async function* () {
        for await (const { channel, payload } of frames) {
          if (channel === channels.stdin) yield encodeFrame(channels.stdout, payload);
          if (channel === channels.close && payload[0] === channels.stdin) break;
        }
        yield encodeFrame(channels.error, success);
      };
      return new Response(streamOf(echo()), { status: 200 });
    };
    const { client, ids, of, served } = await run(
      'command=sh&stdin=true&stdout=true&stderr=true&tty=true',
      'v4.channel.k8s.io',
      ['error', 'stdin', 'stdout', 'resize'],
    );
    client.send(ids['resize'] as number, '{"Width":80,"Hei');
    client.send(ids['resize'] as number, 'ght":24}\n{"Width":81,"Height":24}\n');
    client.send(ids['stdin'] as number, 'echo\n');
    await vi.waitFor(() => expect(of('stdout').text).toBe('echo\n'), 30_000);
    await vi.waitFor(
      () => expect(requests[0]?.frames.filter(({ channel }) => channel === channels.resize)).toHaveLength(2),
      30_000,
    );
    client.send(ids['stdin'] as number, '', fin);
    await served;
    const messages = texts(requests[0]?.frames ?? []);
    expect(messages.filter(([channel]) => channel === channels.resize)).toEqual([
      [4, '{"Width":80,"Height":24}'],
      [4, '{"Width":81,"Height":24}'],
    ]);
    expect(messages.filter(([channel]) => channel !== channels.resize)).toEqual([
      [0, 'echo\n'],
      [255, '\0'],
    ]);
  });

  test('reports a truncated stream as an error', async () => {
    respond = () => new Response(new Blob([encodeFrame(1, 'out'), Uint8Array.of(0, 0)]).stream());
    const { client, of, served } = await run('command=ls&stdout=1', 'v4.channel.k8s.io', ['error', 'stdout']);
    await served;
    await vi.waitFor(() => expect(client.closed).toBe(true), 30_000);
    expect(of('stdout').text).toBe('out');
    expect(JSON.parse(of('error').text)).toMatchObject({
      reason: 'InternalError',
      message: expect.stringContaining('error executing command in container'),
    });
  });

  test('aborts the command if the client disconnects or opens no streams', async () => {
    respond = () => new Response(new ReadableStream());
    const gone = await run('command=sh&stdin=1', 'v4.channel.k8s.io', ['error', 'stdin']);
    await vi.waitFor(() => expect(gone.of('stdin').replied).toBe(true), 30_000);
    gone.client.socket.end();
    await vi.waitFor(() => expect(requests[0]?.over).toBe(true), 30_000);

    const late = await run('command=sh&stdin=1', 'v4.channel.k8s.io', ['error']);
    await vi.waitFor(() => expect(late.of('error').replied).toBe(true), 30_000);
    await simulation.run(31_000);
    await late.served;
    expect(requests[1]?.over).toBe(true);
    await vi.waitFor(() => expect(late.client.closed).toBe(true), 30_000);
  });
});

describe('errors precede the upgrade', () => {
  test('from the API server, as a Status', async () => {
    respond = () => failure(404, 'NotFound', 'pods "web" not found');
    for (const [kind, protocol] of [
      ['exec', 'v4.channel.k8s.io'],
      ['portforward', 'portforward.k8s.io'],
    ] as const) {
      const { head, socket } = await upgrade(`${pod}/${kind}?command=ls`, protocol);
      expect(head).toMatch(/^HTTP\/1.1 404 Not Found\r\n/);
      expect(head).toMatch(/content-type: application\/json/i);
      const body = head.split('\r\n\r\n')[1] || String(await new Promise((resolve) => socket.once('data', resolve)));
      expect(JSON.parse(body)).toMatchObject({ reason: 'NotFound', message: 'pods "web" not found' });
    }
  });

  test('for unsupported protocol versions', async () => {
    respond = () => stream();
    expect((await upgrade(`${pod}/exec?command=ls`)).head).toMatch(/^HTTP\/1.1 400 /);
    const { head } = await upgrade(`${pod}/exec?command=ls`, 'v9.channel.k8s.io');
    expect(head).toMatch(/^HTTP\/1.1 403 Forbidden/);
    expect(head).toContain('x-accepted-stream-protocol-versions: v4.channel.k8s.io, v3.channel.k8s.io');
    expect(requests).toEqual([]);
    const { head: second } = await upgrade(`${pod}/exec?command=ls`, 'v5.channel.k8s.io, v4.channel.k8s.io');
    expect(second).toContain('X-Stream-Protocol-Version: v4.channel.k8s.io');
  });
});

describe('port-forward', () => {
  const forward = async () => {
    const { head, socket } = await upgrade(`${pod}/portforward`, 'portforward.k8s.io');
    expect(head).toContain('X-Stream-Protocol-Version: portforward.k8s.io');
    return new SpdyClient(socket);
  };
  const pair = async (client: SpdyClient, port: string, requestid?: string) => {
    const more: Record<string, string> = requestid === undefined ? {} : { requestid };
    const error = await client.open({ streamtype: 'error', port, ...more });
    client.send(error, '', fin);
    const data = await client.open({ streamtype: 'data', port, ...more });
    return { error, data };
  };
  /** A pod that echoes in upper case on port 80 and refuses other ports. */
  const upperCaseEcho = async (request: Request, frames: AsyncGenerator<Frame>) => {
    const port = new URL(request.url).searchParams.get('ports');
    if (port === null) return new Response(null, { status: 204 });
    if (port === '81') return failure(400, 'BadRequest', 'no such port');
    if (port !== '80') return stream([3, JSON.stringify({ status: 'Failure', message: 'dial: connection refused' })]);
    const shout = async function* () {
      for await (const { channel, payload } of frames) {
        if (channel === channels.close) break;
        yield encodeFrame(channels.stdout, Buffer.from(payload).toString().toUpperCase());
      }
      yield encodeFrame(channels.close, Uint8Array.of(channels.stdout));
    };
    return new Response(streamOf(shout()));
  };

  test('runs connections concurrently, and reports failures on their error streams', async () => {
    respond = upperCaseEcho;
    const client = await forward();
    const one = await pair(client, '80', '0');
    const two = await pair(client, '80', '1');
    client.send(two.data, 'second', fin);
    await vi.waitFor(() => expect(client.stream(two.data)).toMatchObject({ text: 'SECOND', ended: true }), 30_000);
    const refused = await pair(client, '9999', '2');
    await vi.waitFor(() => expect(client.stream(refused.error)).toMatchObject({ ended: true }), 30_000);
    expect(client.stream(refused.error).text).toBe(
      'error forwarding port 9999 to pod web, uid : dial: connection refused',
    );
    expect(client.stream(refused.data)).toMatchObject({ text: '', ended: true });
    const worse = await pair(client, '81', '3');
    await vi.waitFor(() => expect(client.stream(worse.error).text).toContain('no such port'), 30_000);
    client.send(one.data, 'first', fin);
    await vi.waitFor(() => expect(client.stream(one.data)).toMatchObject({ text: 'FIRST', ended: true }), 30_000);
    expect(client.stream(one.error)).toMatchObject({ text: '', ended: true });
    expect(requests.map(({ url }) => url.search)).toEqual(['', '?ports=80', '?ports=80', '?ports=9999', '?ports=81']);
  });

  test('pairs streams without a request ID by stream ID', async () => {
    respond = upperCaseEcho;
    const client = await forward();
    const { data } = await pair(client, '80');
    client.send(data, 'old', fin);
    await vi.waitFor(() => expect(client.stream(data)).toMatchObject({ text: 'OLD', ended: true }), 30_000);
  });

  test('refuses duplicate streams, unknown types and missing ports', async () => {
    respond = upperCaseEcho;
    const client = await forward();
    const headers = { streamtype: 'data', port: '80', requestid: '1' };
    await client.open(headers);
    const bad = [
      await client.open({ ...headers, streamtype: 'odd' }),
      await client.open({ ...headers, port: '0' }),
      await client.open({ ...headers, port: '70000' }),
      await client.open({ streamtype: 'data' }),
      await client.open(headers),
    ];
    await vi.waitFor(() => expect(bad.map((id) => client.stream(id).reset)).toEqual([3, 3, 3, 3, 3]), 30_000);
  });

  test('an incomplete stream pair times out after 30 seconds', async () => {
    respond = upperCaseEcho;
    const client = await forward();
    const error = await client.open({ streamtype: 'error', port: '80', requestid: '4' });
    await vi.waitFor(() => expect(client.stream(error).replied).toBe(true), 30_000);
    await simulation.run(31_000);
    await vi.waitFor(() => expect(client.stream(error)).toMatchObject({ ended: true }), 30_000);
    expect(client.stream(error).text).toContain('timed out waiting for streams of request 4');
  });

  test('a reset or disconnect closes the connection to the cluster', async () => {
    respond = (request) =>
      request.url.includes('?') ? new Response(new ReadableStream()) : new Response(null, { status: 204 });
    const [near, far] = duplexPair();
    const upgraded = {
      target: `${pod}/portforward`,
      headers: new Headers(),
      socket: far,
      head: Buffer.of(),
      handler,
      clock,
    };
    const served = servePortForward(upgraded, far);
    const client = new SpdyClient(near);
    const first = await pair(client, '80', '0');
    await pair(client, '80', '1');
    await vi.waitFor(() => expect(requests).toHaveLength(2), 30_000);
    client.socket.write(controlFrame(types.rstStream, 0, first.data, 5));
    await vi.waitFor(() => expect(requests[0]?.over).toBe(true), 30_000);
    expect(requests[1]?.over).toBe(false);
    client.socket.end();
    await served;
    await vi.waitFor(() => expect(requests[1]?.over).toBe(true), 30_000);
  });
});
