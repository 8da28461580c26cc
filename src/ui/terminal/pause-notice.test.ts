import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Conductor } from '../../base/trace/conductor.ts';
import type { UnplacedEvent } from '../../base/trace/event.ts';
import type { ShellIo } from '../../shell/command.ts';
import { Command } from './command.ts';
import { notifyOfPause } from './pause-notice.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const userWrite = { gate: 'write', detail: { user: 'kubernetes-admin' } } as UnplacedEvent;
const longWaitMs = 60_000;

function pausedConductor(): Conductor {
  const conductor = new Conductor();
  conductor.attach('api', { hold: () => {}, release: () => {} });
  conductor.pause();
  return conductor;
}

/** Starts a command that never ends. */
function start(conductor: Conductor) {
  let shown = '';
  let io!: ShellIo;
  const write = (data: string | Uint8Array) => {
    shown += data;
  };
  const command = new Command({ write, columns: () => 80, rows: () => 24 }, async () => undefined);
  const end = notifyOfPause(command, () => conductor.state);
  const execute = (_line: string, given: ShellIo) => {
    io = given;
    return new Promise<number>(() => {});
  };
  void command.run(execute, '', {} as ShellIo);
  return { command, io, end, shown: () => shown, notices: () => shown.match(/The cluster is paused[^\x1b]*/g) ?? [] };
}

test('a write that is held is reported at once, and only once', async () => {
  const conductor = pausedConductor();
  const { notices } = start(conductor);
  conductor.arrived('api', 1, userWrite);
  await vi.advanceTimersByTimeAsync(500);
  expect(notices()).toEqual([expect.stringMatching(/this change is waiting.*Step.*Resume/)]);

  conductor.step();
  conductor.arrived('api', 2, userWrite);
  await vi.advanceTimersByTimeAsync(longWaitMs);
  expect(notices()).toHaveLength(1);
});

test("any other wait is reported on a line of its own, and not blamed on another command's write", async () => {
  const conductor = pausedConductor();
  conductor.arrived('api', 1, userWrite);
  const { io, shown } = start(conductor);
  io.stdout('Waiting...');
  await vi.advanceTimersByTimeAsync(longWaitMs);
  expect(shown()).toMatch(/^Waiting\.\.\.\r\n.*If this command is waiting for it, press Resume.*\n$/);
});

test('a command that began earlier is told when the cluster is paused', async () => {
  const conductor = new Conductor();
  const { notices } = start(conductor);
  await vi.advanceTimersByTimeAsync(longWaitMs);
  expect(notices()).toEqual([]);
  conductor.pause();
  await vi.advanceTimersByTimeAsync(longWaitMs);
  expect(notices()).toHaveLength(1);
});

test.each<[string, (started: ReturnType<typeof start>) => unknown]>([
  ['has ended', ({ end }) => end()],
  ['keeps printing', ({ io }) => setInterval(() => io.stdout('.'), 2000)],
  ['reads the keyboard', ({ io }) => void io.stdin?.getReader().read()],
  ['waits for the editor', ({ command }) => command.divert(() => {})],
])('nothing is said about a command that %s', async (_, act) => {
  const started = start(pausedConductor());
  act(started);
  await vi.advanceTimersByTimeAsync(longWaitMs);
  expect(started.notices()).toEqual([]);
});

test('an interactive session is told only when a key gets no response', async () => {
  const { command, io, notices } = start(pausedConductor());
  io.tty?.setRaw?.(true);
  io.stdout('/ # ');
  await vi.advanceTimersByTimeAsync(longWaitMs);
  expect(notices()).toEqual([]);
  command.input('l');
  await vi.advanceTimersByTimeAsync(longWaitMs);
  expect(notices()).toHaveLength(1);
});
