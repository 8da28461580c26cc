import { dirname } from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { startMockEngine } from '../bridge/docker/engine/testing/mock-engine.ts';
import { downSignal } from '../bridge/up/lock.ts';
import { UpFiles } from '../bridge/up/state.ts';
import { needsPosix } from '../lib/testing/posix.ts';
import { parseFlags } from './dispatch.ts';

vi.mock('node:os', async (original) => ({ ...(await original<object>()), networkInterfaces: vi.fn(() => ({})) }));

// Other test files load these modules without the mocks.
vi.resetModules();
const { readUpFlags, upFrom } = await import('./up.ts');
afterAll(() => void vi.resetModules());

needsPosix('Unix sockets').describe('an up that is still building its site', () => {
  test('is named by a second up, and stops on the signal of down', async () => {
    const socketPath = startMockEngine({});
    vi.stubEnv('XDG_STATE_HOME', dirname(socketPath));
    const on = vi.spyOn(process, 'on').mockReturnValue(process);
    const exit = vi.spyOn(process, 'exit').mockReturnValue(undefined as never);
    const log = vi.spyOn(console, 'log').mockReturnValue();
    onTestFinished(() => {
      vi.unstubAllEnvs();
      for (const spy of [on, exit, log]) spy.mockRestore();
    });
    const flags = readUpFlags(parseFlags(['up', `--docker=${socketPath}`]));
    const buildSite = vi.fn(() => new Promise<string>(() => {}));
    const first = upFrom(flags, buildSite);
    await expect.poll(() => buildSite.mock.calls, { timeout: 10_000 }).toHaveLength(1);

    await expect(upFrom(flags, buildSite)).rejects.toThrow(`already starting, in process ${process.pid}`);
    const files = new UpFiles();
    expect(files.readRunning()).toEqual({ pid: process.pid });

    const [, onDown] = on.mock.calls.find(([name]) => name === downSignal) ?? [];
    onDown?.();
    await first;
    expect(log).toHaveBeenLastCalledWith(expect.stringMatching(/Stopped by .* down/));
    expect(exit).toHaveBeenCalledWith(130);
    expect(files.readRunning()).toBeUndefined();
  });
});
