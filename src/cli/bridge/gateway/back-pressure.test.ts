// Back pressure between a client and a pod, through the gateway and the kubelet, for each protocol.

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { Server } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { createWebSocketStream, WebSocket } from 'ws';
import { LocalNetwork } from '../../../base/env/node/local-network.ts';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { drained } from '../../../base/lib/async/drained.ts';
import { channels } from '../../../base/lib/http/channel-stream.ts';
import { CountedSource, mebibyte, StalledSink } from '../../../base/lib/testing/counted-streams.ts';
import { streamDuplex, streamProcess } from '../../../kubernetes/kubelet/server/streaming.ts';
import { SpdyClient } from '../testing/spdy-client.ts';
import { controlFrame, dataFrames, fin, resets, types } from './spdy/frames.ts';
import { serveUpgrades } from './upgrades.ts';
import { sendOnChannel } from './websocket-channels.ts';

const size = 16 * mebibyte;
const maxBuffered = 6 * mebibyte;
const patiently = 30_000;
const simulation = new Simulation({ seed: 1 });
const folder = mkdtempSync(join(tmpdir(), 'drydock-streams-'));
const socketPath = join(folder, 'socket');
const pod = '/api/v1/namespaces/default/pods/web';

/** A process, or a pod's end of a connection. */
class Peer {
  readonly input = new StalledSink();
  readonly output: CountedSource;
  /** Ends the output of a peer that sends nothing. */
  readonly exit = Promise.withResolvers<number>();
  isDisconnected = false;

  constructor(outputBytes: number) {
    this.output = new CountedSource(outputBytes);
  }

  respond(request: Request): Response | Promise<Response> {
    request.signal.addEventListener('abort', () => {
      this.isDisconnected = true;
    });
    const untilExit = new TransformStream({ flush: async () => void (await this.exit.promise) });
    const readable = this.output.readable.pipeThrough(untilExit);
    const { writable } = this.input;
    if (request.url.includes('portforward')) return streamDuplex(async () => ({ readable, writable }), request);
    const streams = { stdin: writable, stdout: readable, stderr: new CountedSource(0).readable };
    const process = { ...streams, resize() {}, kill: () => this.exit.resolve(137), exited: this.exit.promise };
    return streamProcess(process, request, { stdin: true, tty: false, command: ['cat'] });
  }
}

/** The peers of the next requests. */
const peers: Peer[] = [];
function nextPeer(outputBytes: number): Peer {
  const peer = new Peer(outputBytes);
  peers.push(peer);
  return peer;
}

const network = new LocalNetwork();
network.for('node-1').serve('kube-apiserver:6443', async (request) => {
  const isAuthorization = request.url.endsWith('/portforward');
  return isAuthorization ? new Response(null, { status: 204 }) : (peers.shift() as Peer).respond(request);
});
const server = createServer();
const disconnectAll = serveUpgrades(server as Server, {
  handler: network.for('gateway').fetch,
  clock: simulation.env('kube-apiserver-1').clock,
  headersOf: ({ headers }) => new Headers(headers as Record<string, string>),
});
beforeAll(() => once(server.listen(socketPath), 'listening'));
afterEach(disconnectAll);
afterAll(() => {
  server.close();
  rmSync(folder, { recursive: true });
});

interface Client {
  send(bytes: Uint8Array): Promise<void>;
  endInput(): void;
  /** The bytes of output so far. */
  received(): number;
  /** What the error stream has carried. */
  status(): string;
  /** The client's connection to the server. */
  socket: Duplex;
}

async function openWebSocket(target: string, protocol: string, onMessage = (_: Buffer) => {}) {
  // `ws` refuses the tunnel's name, so it is not told about the protocol.
  const headers = { 'sec-websocket-protocol': protocol };
  const webSocket = new WebSocket(`ws+unix:${socketPath}:${pod}/${target}`, { headers }).on('error', () => {});
  webSocket.on('message', onMessage).on('upgrade', (response) => {
    expect(response.headers['sec-websocket-protocol']).toBe(protocol);
    delete response.headers['sec-websocket-protocol'];
  });
  const [[{ socket }]] = await Promise.all([once(webSocket, 'upgrade'), once(webSocket, 'open')]);
  return { webSocket, socket: socket as Duplex };
}

async function openSpdy(target: string, protocol: string): Promise<Duplex> {
  const headers = { connection: 'Upgrade', upgrade: 'SPDY/3.1', 'x-stream-protocol-version': protocol };
  const [, socket] = await once(
    request({ socketPath, path: `${pod}/${target}`, method: 'POST', headers }).end(),
    'upgrade',
  );
  return socket;
}

async function webSocketExec(): Promise<Client & { webSocket: WebSocket }> {
  let [received, status] = [0, ''];
  const { webSocket, socket } = await openWebSocket('exec?stdin=1&stdout=1', 'v5.channel.k8s.io', (message) => {
    if (message[0] === channels.stdout) received += message.length - 1;
    else status += message.subarray(1).toString();
  });
  return {
    send: (bytes) => sendOnChannel(webSocket, channels.stdin, bytes),
    endInput: () => webSocket.send(Uint8Array.of(channels.close, channels.stdin)),
    received: () => received,
    status: () => status,
    socket,
    webSocket,
  };
}

function spdyStreams(client: SpdyClient, socket: Duplex, input: number, output: number, error: number): Client {
  return {
    async send(bytes) {
      const hasRoom = client.socket.write(Buffer.concat(dataFrames(input, bytes)));
      if (!hasRoom && !client.socket.destroyed) await drained(client.socket);
    },
    endInput: () => client.send(input, '', fin),
    received: () => client.stream(output).text.length,
    status: () => client.stream(error).text,
    socket,
  };
}

async function spdyExec(): Promise<Client> {
  const socket = await openSpdy('exec?stdin=1&stdout=1', 'v4.channel.k8s.io');
  const client = new SpdyClient(socket);
  const open = (streamtype: string) => client.open({ streamtype });
  return spdyStreams(client, socket, await open('stdin'), await open('stdout'), await open('error'));
}

async function forward(client: SpdyClient, socket: Duplex, requestid = '0') {
  const open = (streamtype: string) => client.open({ streamtype, port: '80', requestid });
  const [error, data] = [await open('error'), await open('data')];
  return { ...spdyStreams(client, socket, data, data, error), data };
}

async function spdyForward(): Promise<Client> {
  const socket = await openSpdy('portforward', 'portforward.k8s.io');
  return forward(new SpdyClient(socket), socket);
}

async function tunnelledForward(): Promise<Client> {
  const { webSocket, socket } = await openWebSocket('portforward', 'SPDY/3.1+portforward.k8s.io');
  return forward(new SpdyClient(createWebSocketStream(webSocket)), socket);
}

function upload(client: Client): CountedSource {
  const source = new CountedSource(size);
  void source.readable.pipeTo(new WritableStream({ write: client.send, close: client.endInput }));
  return source;
}

/** Lets the server send heartbeats until the assertion holds. */
const withHeartbeats = (assertion: () => void) =>
  vi.waitFor(() => simulation.run(1000).then(assertion), { timeout: patiently, interval: 10 });

describe.each([
  ['exec over WebSocket', webSocketExec, /exit code 7/],
  ['exec over SPDY', spdyExec, /exit code 7/],
  ['port-forward over SPDY', spdyForward, /^$/],
  ['port-forward over WebSocket', tunnelledForward, /^$/],
])('%s', (_, connect, status) => {
  test('input waits for a pod that does not read, which later gets all of it and its end', async () => {
    const peer = nextPeer(0);
    const source = upload(await connect());
    expect(await source.pulledAtStall()).toBeLessThan(maxBuffered);
    peer.input.resume();
    await peer.input.closed;
    expect(peer.input.written).toBe(size);
  });

  test('output waits for a client that does not read, which later gets all of it and the status', async () => {
    const peer = nextPeer(size);
    peer.exit.resolve(7);
    const client = await connect();
    client.socket.pause();
    expect(await peer.output.pulledAtStall()).toBeLessThan(maxBuffered);
    client.socket.resume();
    await vi.waitFor(() => expect(client.received()).toBe(size), patiently);
    await vi.waitFor(() => expect(client.status()).toMatch(status), patiently);
  });

  test('a pod that exits without reading releases the input', async () => {
    const peer = nextPeer(0);
    const client = await connect();
    const source = upload(client);
    await source.pulledAtStall();
    peer.exit.resolve(7);
    await vi.waitFor(() => expect(client.status()).toMatch(status), patiently);
    await vi.waitFor(() => expect(source.pulled).toBe(size), patiently);
  });

  test('a disconnect is noticed behind stalled input', async () => {
    const peer = nextPeer(0);
    const client = await connect();
    await upload(client).pulledAtStall();
    client.socket.destroy();
    await withHeartbeats(() => expect(peer.isDisconnected).toBe(true));
  });

  test('a disconnect is noticed during stalled output', async () => {
    const peer = nextPeer(size);
    const client = await connect();
    client.socket.pause();
    await peer.output.pulledAtStall();
    client.socket.destroy();
    await vi.waitFor(() => expect(peer.isDisconnected).toBe(true), patiently);
  });
});

test('a WebSocket client gets pongs while its pings are stuck behind input', async () => {
  nextPeer(0);
  const client = await webSocketExec();
  const onPong = vi.fn();
  client.webSocket.on('pong', onPong);
  upload(client);
  await withHeartbeats(() => expect(onPong).toHaveBeenCalled());
});

describe('one of several forwarded connections', () => {
  test('stalls the input of the others only until it ends', async () => {
    const [stalled, other] = [nextPeer(0), nextPeer(0)];
    other.input.resume();
    const socket = await openSpdy('portforward', 'portforward.k8s.io');
    const client = new SpdyClient(socket);
    const [first, second] = [await forward(client, socket, '0'), await forward(client, socket, '1')];
    expect(await upload(first).pulledAtStall()).toBeLessThan(maxBuffered);
    upload(second);
    stalled.exit.resolve(0);
    await other.input.closed;
    expect(other.input.written).toBe(size);
  });

  test('is closed by a reset that follows its half-close', async () => {
    const peer = nextPeer(Number.POSITIVE_INFINITY);
    const socket = await openSpdy('portforward', 'portforward.k8s.io');
    const connection = await forward(new SpdyClient(socket), socket);
    connection.endInput();
    await peer.input.closed;
    socket.write(controlFrame(types.rstStream, 0, connection.data, resets.cancel));
    await vi.waitFor(() => expect(peer.output.isCancelled).toBe(true), patiently);
  });
});
