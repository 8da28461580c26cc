import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { expectPrivateFile } from '../../../base/lib/testing/posix.ts';
import { openDockerLog } from './docker-log.ts';

test('logs one line per command to a private file, and rotates a large log', () => {
  const directory = mkdtempSync(join(tmpdir(), 'drydock-log-'));
  try {
    const { clock } = new Simulation().env('host');
    const file = join(directory, 'new', 'docker.log');
    openDockerLog(file, clock)('docker-1')('run sh -c a\nb');
    expect(readFileSync(file, 'utf8')).toBe('2026-01-01T00:00:00.000Z docker-1 run sh -c a\\nb\n');
    expectPrivateFile(file);
    writeFileSync(file, 'x'.repeat(11 * 1024 * 1024));
    openDockerLog(file, clock)('docker-2')('DELETE /containers/a');
    expect(readFileSync(file, 'utf8')).toMatch(/^\S+ docker-2 DELETE \/containers\/a\n$/);
    expect(statSync(`${file}.1`).size).toBe(11 * 1024 * 1024);
    expect(() => openDockerLog(join(file, 'below'), clock)).toThrow();
  } finally {
    rmSync(directory, { recursive: true });
  }
});
