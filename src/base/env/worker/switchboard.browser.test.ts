import * as Comlink from 'comlink';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { sleep } from '../clock.ts';
import { dilatedClock } from '../dilation/clock.ts';
import type { StampedRecord } from '../process-trace.ts';
import { realNow } from '../scaled-clock.ts';
import { Switchboard } from './switchboard.ts';
import type { EchoWorker } from './testing/echo.worker.ts';

const workers: Worker[] = [];
afterEach(() => {
  for (const worker of workers.splice(0)) worker.terminate();
});

const clock = () => ({ cluster: realNow(), real: realNow(), rate: 1 });

function makeSwitchboard() {
  const records: StampedRecord[] = [];
  const arrived: [string, number][] = [];
  const switchboard = new Switchboard({
    trace: (batch) => records.push(...batch),
    arrived: (process, id) => arrived.push([process, id]),
  });
  const spawn = async (name: string) => {
    const worker = new Worker(new URL('./testing/echo.worker.ts', import.meta.url), { type: 'module' });
    workers.push(worker);
    const remote = Comlink.wrap<EchoWorker>(worker);
    const port = switchboard.attach(name);
    const started = switchboard.started(name);
    await remote.start(
      { name, clock: clock(), disk: name, cuts: switchboard.cutsOf(name) },
      Comlink.transfer(port, [port]),
    );
    await started;
    const kill = () => {
      worker.terminate();
      switchboard.detach(name);
    };
    return { remote, kill };
  };
  return { switchboard, records, arrived, spawn };
}

test('the page and the workers fetch from each other', async () => {
  const { switchboard, spawn } = makeSwitchboard();
  await spawn('a');
  await spawn('b');
  const direct = await (
    await switchboard.network.fetch('http://a/echo', {
      method: 'PUT',
      body: 'hello',
      headers: { 'user-agent': 'kubectl/v1.36', authorization: 'Bearer x' },
    })
  ).json();
  expect(direct).toMatchObject({
    from: 'a',
    method: 'PUT',
    body: 'hello',
    headers: { authorization: 'Bearer x', 'user-agent': 'kubectl/v1.36' },
  });
  const through = await (await switchboard.network.fetch('http://a/via/b')).json();
  expect(through).toMatchObject({ from: 'b', body: 'via a' });
  await expect(switchboard.network.fetch('http://nobody/echo')).rejects.toThrow('ECONNREFUSED');
});

test('streams bodies both ways at once', async () => {
  const { switchboard, spawn } = makeSwitchboard();
  await spawn('a');
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const response = await switchboard.network.fetch('http://a/stream', {
    method: 'POST',
    body: readable,
    duplex: 'half',
  } as RequestInit);
  const writer = writable.getWriter();
  const reader = response.body!.getReader();
  for (const word of ['one', 'two']) {
    await writer.write(new TextEncoder().encode(word));
    expect(new TextDecoder().decode((await reader.read()).value)).toBe(word);
  }
  await writer.close();
  expect((await reader.read()).done).toBe(true);
});

test('killing a worker aborts requests in flight, and its replacement is reachable', async () => {
  const { switchboard, spawn } = makeSwitchboard();
  const first = await spawn('a');
  const hanging = switchboard.network.fetch('http://a/hang');
  const lost = expect(hanging).rejects.toThrow('connection lost');
  await new Promise((resolve) => setTimeout(resolve, 50));
  first.kill();
  await lost;
  await spawn('a');
  expect((await switchboard.network.fetch('http://a/echo')).status).toBe(200);
});

test('channels reach peers except across a partition, and reconnect after a restart', async () => {
  const { switchboard, spawn } = makeSwitchboard();
  const a = await spawn('a');
  const b = await spawn('b');
  await a.remote.send('b', 'one');
  await vi.waitFor(async () => expect(await b.remote.received()).toEqual(['a: one']), 30_000);
  // A cut travels on another port than `send`, which could overtake it.
  async function setCut(cut: boolean) {
    switchboard.setCut('a', 'b', cut);
    for (const { remote } of [a, b]) await expect.poll(() => remote.isCut()).toBe(cut);
  }
  await setCut(true);
  await a.remote.send('b', 'lost');
  await setCut(false);
  await a.remote.send('b', 'two');
  await vi.waitFor(async () => expect(await b.remote.received()).toEqual(['a: one', 'a: two']), 30_000);
  b.kill();
  const again = await spawn('b');
  await a.remote.send('b', 'three');
  await vi.waitFor(async () => expect(await again.remote.received()).toEqual(['a: three']), 30_000);
});

test('a frozen process responds in order once resumed; a delayed one responds late', async () => {
  const { switchboard, spawn } = makeSwitchboard();
  const a = await spawn('a');
  const b = await spawn('b');
  await a.remote.send('b', 'one');
  await vi.waitFor(async () => expect(await b.remote.received()).toEqual(['a: one']), 30_000);
  switchboard.setTrouble('b', { frozen: true });
  const stopped = await vi.waitFor(async () => {
    const now = await b.remote.now();
    await new Promise((resolve) => setTimeout(resolve, 20));
    expect(await b.remote.now()).toBe(now);
    return now;
  }, 30_000);
  const responses: string[] = [];
  const request = async (word: string) => {
    await (await switchboard.network.fetch('http://b/echo', { method: 'POST', body: word })).text();
    responses.push(word);
  };
  const requests = Promise.all([request('first'), request('second')]);
  await a.remote.send('b', 'two');
  await a.remote.send('b', 'three');
  expect((await switchboard.network.fetch('http://a/echo')).status).toBe(200);
  expect(responses).toEqual([]);
  switchboard.setTrouble('b', { skew: 60_000, delay: 40 });
  await requests;
  expect(responses).toEqual(['first', 'second']);
  await vi.waitFor(async () => expect(await b.remote.received()).toEqual(['a: one', 'a: two', 'a: three']), 30_000);
  expect(await b.remote.now()).toBeGreaterThanOrEqual(stopped + 60_000);
  const began = performance.now();
  await request('third');
  expect(performance.now() - began).toBeGreaterThanOrEqual(79);
});

test('message loss does not affect requests, and ends when the fault is removed', async () => {
  const { switchboard, spawn } = makeSwitchboard();
  const [a, b] = [await spawn('a'), await spawn('b')];
  switchboard.setTrouble('a', { loss: 1 });
  expect((await switchboard.network.fetch('http://a/echo')).status).toBe(200);
  await a.remote.send('b', 'lost');
  switchboard.setTrouble('a', {});
  await vi.waitFor(async () => {
    await a.remote.send('b', 'heard');
    expect(await b.remote.received()).toContain('a: heard');
  }, 30_000);
  expect(await b.remote.received()).not.toContain('a: lost');
});

test('the clock follows the page, and gates wait for release', async () => {
  const { switchboard, records, arrived, spawn } = makeSwitchboard();
  const { remote } = await spawn('a');
  await remote.pass();
  expect(await remote.passed()).toBe(1);
  switchboard.hold('a', ['reconcile']);
  // Messages on the control port are ordered, so the new time also shows that the gate is held.
  switchboard.setClock({ cluster: 5_000_000_000_000, real: realNow(), rate: 0 });
  await vi.waitFor(async () => expect(await remote.now()).toBe(5_000_000_000_000), 30_000);
  void remote.pass();
  await vi.waitFor(() => expect(arrived.length).toBe(1), 30_000);
  expect(await remote.passed()).toBe(1);
  switchboard.release('a', arrived[0]![1]);
  await vi.waitFor(async () => expect(await remote.passed()).toBe(2), 30_000);
  expect(records.every((record) => record.component === 'a' && record.gate === 'reconcile')).toBe(true);
});

test('dialling an expected address waits until it is served, given up or aborted', async () => {
  const { switchboard, spawn } = makeSwitchboard();
  switchboard.expect('late:80');
  switchboard.expect('never:80');
  const early = switchboard.network.fetch('http://late/echo');
  const signal = AbortSignal.timeout(20);
  await expect(switchboard.network.fetch('http://late/echo', { signal })).rejects.toThrow('timed out');
  const refused = switchboard.network.fetch('http://never/echo');
  switchboard.stopExpecting('never:80');
  await expect(refused).rejects.toThrow('ECONNREFUSED');
  await spawn('late');
  expect(await (await early).json()).toMatchObject({ from: 'late' });
});

test('dialling an address that is never served is refused after 3 minutes of dilated time', async () => {
  const start = dilatedClock.now();
  const stopAt = (elapsed: number) => dilatedClock.set({ cluster: start + elapsed, real: realNow(), rate: 0 });
  onTestFinished(() => dilatedClock.set({ cluster: dilatedClock.now(), real: realNow(), rate: 1 }));
  const passTo = async (elapsed: number) => {
    const passed = sleep(dilatedClock, start + elapsed - dilatedClock.now());
    dilatedClock.set({ cluster: start + elapsed, real: realNow(), rate: 1 });
    await passed;
    stopAt(elapsed);
  };
  stopAt(0);
  const { switchboard, spawn } = makeSwitchboard();
  switchboard.expect('late:80');
  switchboard.expect('never:80');
  const early = switchboard.network.fetch('http://late/echo');
  const refused = expect(switchboard.network.fetch('http://never/echo')).rejects.toThrow('ECONNREFUSED');
  await passTo(170_000);
  await spawn('late');
  expect((await early).ok).toBe(true);
  await passTo(181_000);
  await refused;
});
