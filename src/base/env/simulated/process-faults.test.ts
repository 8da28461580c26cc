import { describe, expect, test } from 'vitest';
import { every } from '../clock.ts';
import { FullDiskError } from '../disk.ts';
import { LocalNetwork } from '../node/local-network.ts';
import type { ProcessFaults } from '../process-faults.ts';
import { createMemoryDisks } from './memory-disk.ts';
import { Simulation } from './simulation.ts';

/** A process with timers, and the times on its own clock at which they have fired. */
function withTimers(simulation: Simulation, delays: number[]) {
  const { clock } = simulation.env('a');
  const fired: string[] = [];
  for (const delay of delays) clock.after(delay, () => fired.push(`${delay} at ${clock.now()}`));
  return { clock, fired };
}

describe('the clock of a process', () => {
  test('stands still while frozen, then catches up and fires what is overdue in order', async () => {
    const simulation = new Simulation({ start: 0 });
    const { clock, fired } = withTimers(simulation, [300, 200, 2000]);
    await simulation.run(100);
    simulation.setFaults('a', { frozen: true });
    await simulation.run(900);
    expect([clock.now(), fired]).toEqual([100, []]);
    simulation.setFaults('a', {});
    await simulation.run(1000);
    expect(fired).toEqual(['200 at 1000', '300 at 1000', '2000 at 2000']);
  });

  test('jumps ahead with skew, and waits for the others when that is removed', async () => {
    const simulation = new Simulation({ start: 0 });
    const { clock, fired } = withTimers(simulation, [600, 1000]);
    simulation.setFaults('a', { skew: 500 });
    await simulation.run(100);
    expect(fired).toEqual(['600 at 600']);
    simulation.setFaults('a', {});
    await simulation.run(400);
    expect(clock.now()).toBe(600);
    await simulation.run(499);
    expect(fired).toHaveLength(1);
    await simulation.run(1);
    expect(fired).toEqual(['600 at 600', '1000 at 1000']);
  });

  test('loses no time to a pause, which also stops a process that starts during it', async () => {
    const simulation = new Simulation({ start: 0 });
    const { fired } = withTimers(simulation, [300]);
    await simulation.run(100);
    simulation.setPaused(true);
    const late = simulation.env('late').clock;
    late.after(0, () => fired.push(`late at ${late.now()}`));
    await simulation.run(5000);
    expect([simulation.clock.now(), fired]).toEqual([100, []]);
    simulation.setPaused(false);
    await simulation.run(199);
    expect(fired).toEqual(['late at 100']);
    await simulation.run(1);
    expect(fired).toEqual(['late at 100', '300 at 300']);
  });

  test.each<[string, (simulation: Simulation) => void]>([
    ['frozen', (simulation) => simulation.setFaults('a', { frozen: true })],
    ['paused', (simulation) => simulation.setPaused(true)],
    ['killed', (simulation) => simulation.kill('a')],
  ])('leaves the simulation no events while it is %s', async (_, stop) => {
    const simulation = new Simulation();
    every(simulation.env('a').clock, 1, () => {});
    stop(simulation);
    let checks = 0;
    await simulation.runUntil(() => ++checks < 0, 3_600_000);
    expect(checks).toBe(2);
  });
});

test('a full disk refuses writes until it is cleared', async () => {
  const simulation = new Simulation({ disk: createMemoryDisks().open });
  const { disk } = simulation.env('a');
  simulation.setFaults('a', { diskFull: true });
  await expect(disk.put('key', new Uint8Array(1))).rejects.toThrow(FullDiskError);
  simulation.setFaults('a', {});
  await disk.put('key', new Uint8Array(1));
  expect(await disk.list()).toEqual(['key']);
});

describe.each(['SimulatedNetwork', 'LocalNetwork'])('%s in virtual time', (kind) => {
  function connect(seed = 1) {
    const simulation = new Simulation({ seed, start: 0, latency: { min: 0, max: 0 } });
    const local = kind === 'LocalNetwork' ? new LocalNetwork(simulation, simulation.random) : undefined;
    const networkOf = (name: string) => local?.for(name) ?? simulation.env(name).network;
    const [client, server] = [networkOf('client'), networkOf('server')];
    const received: unknown[] = [];
    server.serve('server:80', async () => new Response(String(simulation.now())));
    server.channel('raft').onmessage = (_, message) => received.push(message);
    const channel = client.channel('raft');
    return {
      simulation,
      received,
      send: (message: unknown) => channel.send('server', message),
      /** Resolves with the time at which the server handled it. */
      request: async () => Number(await (await client.fetch('http://server/')).text()),
      setFaults: (name: string, faults: ProcessFaults) => (local ?? simulation).setFaults(name, faults),
      kill: (name: string) => (local ? local.takeDown(name) : simulation.kill(name)),
    };
  }

  test('delays messages in both directions, even during a pause', async () => {
    const { simulation, request, setFaults } = connect();
    setFaults('server', { delay: 250 });
    simulation.setPaused(true);
    expect(await simulation.finish(request())).toBe(250);
    expect(simulation.now()).toBeGreaterThanOrEqual(500);
  });

  test('queues the messages of a frozen process in order', async () => {
    const { simulation, request, send, received, setFaults } = connect();
    setFaults('server', { frozen: true });
    const handled = request();
    for (const message of [1, 2, 3]) send(message);
    await simulation.run(60_000);
    expect(received).toEqual([]);
    setFaults('server', {});
    expect(await simulation.finish(handled)).toBe(60_000);
    expect(received).toEqual([1, 2, 3]);
  });

  test('fails the requests to a frozen process that is killed', async () => {
    const { simulation, request, setFaults, kill } = connect();
    setFaults('server', { frozen: true });
    const failure = request().catch((error: unknown) => error);
    await simulation.run(100);
    kill('server');
    expect(await simulation.finish(failure)).toBeInstanceOf(TypeError);
  });

  test.each(['client', 'server'])('loses the same messages of the %s for the same seed', async (name) => {
    async function survivors(seed: number) {
      const { simulation, send, received, setFaults } = connect(seed);
      setFaults(name, { loss: 0.5 });
      for (let i = 0; i < 200; i++) send(i);
      await simulation.run(1);
      return received;
    }
    const first = await survivors(1);
    expect(first.length).toBeGreaterThan(70);
    expect(first.length).toBeLessThan(130);
    expect(await survivors(1)).toEqual(first);
    expect(await survivors(2)).not.toEqual(first);
  });
});
