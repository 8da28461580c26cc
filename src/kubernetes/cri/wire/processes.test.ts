// A process behind a link, as between a page's kubelet and a Docker host.

import { expect, test, vi } from 'vitest';
import { chunksOf } from '../../../base/lib/async/chunks.ts';
import { HttpClientLink, HttpServerLink } from '../../../base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../../base/lib/http/socket-link.ts';
import { CountedSource, mebibyte, StalledSink } from '../../../base/lib/testing/counted-streams.ts';
import { pipe, remoteProcess, serveProcess } from './processes.ts';

const size = 16 * mebibyte;
const maxBuffered = 5 * mebibyte;

function socketTo(peer: () => Socket): Socket {
  const send = ({ buffer }: Uint8Array) => void setImmediate(() => peer().onmessage?.({ data: buffer }));
  return { binaryType: '', onmessage: null, onclose: null, send, close() {} };
}

async function start() {
  const [input, output, kill] = [new StalledSink(), new CountedSource(size), vi.fn()];
  const streams = { stdin: input.writable, stdout: output.readable, stderr: new CountedSource(0).readable };
  const process = { ...streams, resize() {}, kill, exited: input.closed.then(() => 7) };
  const near: Socket = socketTo(() => far);
  const far = socketTo(() => near);
  new HttpServerLink(new SocketLink(far), async ({ body }) => new Response(serveProcess(process, body!)));
  const { readable, writable } = pipe();
  const link = new HttpClientLink(new SocketLink(near));
  const { body } = await link.fetch('http://docker/runtime/exec', { method: 'POST', body: readable });
  const remote = remoteProcess(writable, body!);
  const source = new CountedSource(size);
  source.readable.pipeTo(remote.stdin).catch(() => {});
  return { input, output, kill, remote, source };
}

test('both directions wait for their readers, and lose nothing', async () => {
  const { input, output, remote, source } = await start();
  expect(await source.pulledAtStall()).toBeLessThan(maxBuffered);
  expect(await output.pulledAtStall()).toBeLessThan(maxBuffered);
  input.resume();
  let received = 0;
  for await (const { length } of chunksOf(remote.stdout)) received += length;
  expect([input.written, received, await remote.exited]).toEqual([size, size, 7]);
});

test('a kill overtakes stalled input and output', async () => {
  const { kill, remote, source } = await start();
  await source.pulledAtStall();
  remote.kill();
  expect(await remote.exited).toBe(137);
  await vi.waitFor(() => expect(kill).toHaveBeenCalled(), 30_000);
});
