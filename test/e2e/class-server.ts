// A `drydock class` server with a state folder of its own, which ends with the spec.

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { patiently as expect } from './drydock.ts';
import { test } from './fixtures.ts';

export function classServer() {
  const folder = mkdtempSync(join(tmpdir(), 'drydock-class-'));
  let server: ChildProcess | undefined;
  test.afterAll(() => {
    server?.kill();
    rmSync(folder, { recursive: true, force: true });
  });

  const env = { ...process.env, XDG_STATE_HOME: folder, LOCALAPPDATA: folder };
  const erase = () => spawnSync(process.execPath, ['scripts/drydock.mjs', 'class', '--erase'], { env }).status;

  async function kill(): Promise<void> {
    if (server?.kill()) await once(server, 'exit');
  }

  /** Returns the students' link and the board's. */
  async function serve(port = '0'): Promise<string[]> {
    let printed = '';
    const flags = [
      'class',
      '--host=127.0.0.1',
      `--port=${port}`,
      '--offline',
      `--directory=${process.env['E2E_DIST'] ?? 'dist'}`,
    ];
    server = spawn(process.execPath, ['scripts/drydock.mjs', ...flags], { env });
    server.stdout?.on('data', (text) => {
      printed += text;
    });
    await expect.poll(() => printed).toContain('Ctrl-C');
    return printed.match(/http:\S+/g) ?? [];
  }

  return { serve, kill, erase };
}
