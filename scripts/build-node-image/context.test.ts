import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

test('a lock that a killed build left under the number of this process keeps nobody waiting', () => {
  const folder = mkdtempSync(join(tmpdir(), 'drydock-cache-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const script = `
    import { mkdirSync, writeFileSync } from 'node:fs';
    import { cache, locked } from ${JSON.stringify(new URL('./context.mjs', import.meta.url).href)};
    mkdirSync(cache, { recursive: true });
    writeFileSync(cache + '/lock', String(process.pid));
    await locked(async () => console.log('mine'));`;
  const { stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', script], {
    env: { ...process.env, XDG_CACHE_HOME: folder },
    encoding: 'utf8',
    timeout: 20_000,
  });
  expect(stdout).toBe('mine\n');
  expect(existsSync(join(folder, 'drydock', 'lock'))).toBe(false);
});
