import { afterAll, expect, test, vi } from 'vitest';
import type { ScriptsView } from './run.ts';
import { timeLimits } from './scenario.ts';
import type { ScriptIo } from './scripts.ts';

vi.mock('../../shell/run-shell.ts', () => ({ runShell: async () => 0 }));

// Test files share modules, and the others need the real shell.
vi.resetModules();
const { ScenarioRun } = await import('./run.ts');
afterAll(() => void vi.resetModules());

/** A scenario whose foreground script runs until `end` is called. */
async function start() {
  const timers = new Map<number, () => void>();
  const after = (milliseconds: number, callback: () => void) => {
    timers.set(milliseconds, callback);
    return () => {};
  };
  const script = { name: 'a.sh', text: ':' };
  const views: ScriptsView[] = [];
  const typed: { hangup: AbortSignal; end(): void }[] = [];
  const run = new ScenarioRun(
    { steps: [{ foreground: script, verify: script }], assets: [], notes: [] },
    {
      io: () => ({ clock: { now: () => 0, after } }) as unknown as ScriptIo,
      type: (_, hangup) => new Promise<void>((end) => typed.push({ hangup, end })),
    },
    undefined,
    (view) => views.push(view),
  );
  const entered = run.enter(0);
  await expect.poll(() => typed).toHaveLength(1);
  return { run, entered, views, ...typed[0]!, expire: timers.get(timeLimits.foreground * 1000)! };
}

test('verification is refused until set-up has ended', async () => {
  const { run, entered, end } = await start();
  expect(await run.verify(0, 'task')).toBe(false);
  end();
  await entered;
  expect(await run.verify(0, 'task')).toBe(true);
});

test('a foreground script is stopped at its time limit', async () => {
  const { entered, views, expire } = await start();
  expire();
  await entered;
  expect(views.at(-1)).toMatchObject({
    running: '',
    failures: [{ problem: 'a.sh was stopped at its time limit of 600 s.' }],
  });
});

test.each(['the time limit', 'closing'])("%s ends a finished foreground script's jobs", async (cause) => {
  const { run, entered, end, hangup, expire } = await start();
  end();
  await entered;
  expect(hangup.aborted).toBe(false);
  if (cause === 'closing') run.close();
  else expire();
  expect(hangup.aborted).toBe(true);
});
