import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Simulation } from '../env/simulated/simulation.ts';
import type { Trace } from '../env/trace.ts';
import { Conductor } from './conductor.ts';

/** A process in a simulation under a conductor, with a loop that passes one gate a second. */
function looping(names: string[]) {
  const conductor = new Conductor();
  const simulation = new Simulation({ onArrived: (process, id, record) => conductor.arrived(process, id, record) });
  const passed: string[] = [];
  const start = (name: string) => {
    const env = simulation.env(name);
    const trace = simulation.gates(name)!;
    conductor.attach(name, { hold: (gates) => trace.hold(gates), release: (id) => trace.release(id) });
    const loop = async (t: Trace) => {
      const held = t.gate({ gate: 'reconcile', saw: name });
      if (held) await held;
      passed.push(name);
      env.clock.after(1000, () => void loop(t));
    };
    env.clock.after(1000, () => void loop(env.trace));
  };
  names.forEach(start);
  return { conductor, simulation, passed, start };
}

describe('Conductor', () => {
  test('holds no gates while running', async () => {
    const { simulation, passed } = looping(['a', 'b']);
    await simulation.run(3500);
    expect(passed).toEqual(['a', 'b', 'a', 'b', 'a', 'b']);
  });

  test('pause holds, step lets exactly one through, resume all', async () => {
    const { conductor, simulation, passed } = looping(['a', 'b']);
    conductor.pause();
    await simulation.run(5000);
    expect(passed).toEqual([]);
    expect(conductor.state.waiting.map((gate) => gate.event.saw)).toEqual(['a', 'b']);
    conductor.step();
    await simulation.run(10);
    expect(passed).toEqual(['a']);
    const second = conductor.state.waiting.find((gate) => gate.event.component === 'b')!;
    expect(conductor.step(second.id)).toBe(second);
    await simulation.run(10);
    expect(passed).toEqual(['a', 'b']);
    expect(conductor.state.steps).toBe(2);
    expect(conductor.step()).toBeUndefined();
    conductor.resume();
    await simulation.run(3000);
    expect(passed.length).toBeGreaterThan(4);
  });

  test('a breakpoint condition that throws is reported once, and blocks nothing', async () => {
    const report = vi.spyOn(console, 'error').mockImplementation(() => {});
    onTestFinished(() => report.mockRestore());
    const { conductor, simulation, passed } = looping(['a']);
    conductor.stopAt(() => {
      throw new TypeError('no such field');
    });
    await simulation.run(2500);
    expect(passed).toEqual(['a', 'a']);
    expect(report).toHaveBeenCalledOnce();
  });

  test('holds only the selected gates', async () => {
    const { conductor, simulation, passed } = looping(['a']);
    conductor.pause(['bind']);
    await simulation.run(2500);
    expect(passed.length).toBe(2);
  });

  test('pauses at a breakpoint before the component acts', async () => {
    const { conductor, simulation, passed } = looping(['a', 'b']);
    conductor.stopAt(({ component }) => component === 'b');
    await simulation.run(3500);
    expect(conductor.state.paused).toBe(true);
    expect(passed).toEqual(['a']);
    expect(conductor.state.waiting[0]?.event.component).toBe('b');
    conductor.resume();
    await simulation.run(10);
    expect(passed).toContain('b');
    await simulation.run(2000);
    expect(conductor.state.paused).toBe(true);
    conductor.stopAt(undefined);
    conductor.resume();
    const before = passed.length;
    await simulation.run(3000);
    expect(conductor.state.paused).toBe(false);
    expect(passed.length).toBeGreaterThanOrEqual(before + 6);
  });

  test('drops the waiting gates of a dead process, and holds those of a new one', async () => {
    const { conductor, simulation, passed, start } = looping(['a']);
    conductor.pause();
    await simulation.run(2000);
    expect(conductor.state.waiting.length).toBe(1);
    simulation.kill('a');
    conductor.detach('a');
    expect(conductor.state.waiting).toEqual([]);
    start('a');
    await simulation.run(2000);
    expect(passed).toEqual([]);
    expect(conductor.state.waiting.length).toBe(1);
  });
});
