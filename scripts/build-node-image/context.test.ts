import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

test.each([
  ['under the number of this process', 'String(process.pid)'],
  ['empty', "''"],
])('a lock that a killed build left %s keeps nobody waiting', (_, content) => {
  const folder = mkdtempSync(join(tmpdir(), 'drydock-cache-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const script = `
    import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
    import { cache, locked } from ${JSON.stringify(new URL('./context.mjs', import.meta.url).href)};
    mkdirSync(cache, { recursive: true });
    writeFileSync(cache + '/lock', ${content});
    utimesSync(cache + '/lock', 0, 0);
    await locked(async () => console.log('mine'));`;
  const { stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', script], {
    env: { ...process.env, XDG_CACHE_HOME: folder },
    encoding: 'utf8',
    timeout: 20_000,
  });
  expect(stdout).toBe('mine\n');
  expect(existsSync(join(folder, 'drydock', 'lock'))).toBe(false);
});
