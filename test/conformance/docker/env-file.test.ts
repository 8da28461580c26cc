// Generated files for `--env-file` give the variables that the real Docker client sends, or a message with the cause.
// The client talks to a mock engine, which records the request.

import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seededRandom } from '../../../src/base/env/random.ts';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { condaProgram } from '../../../src/kubernetes/api/testing/conda.ts';
import { splitAssignment } from '../../../src/nodes/image-builder/words.ts';
import { envFromFiles } from '../../../src/tools/docker/testing/env-from-files.ts';
import { exported, generateEnvFiles } from './generated/env-file.ts';
import { seedsOf } from './generated/seeds.ts';

const client = condaProgram('docker', 'docker-cli', '29.5.2');

/** The client's errors, without the details that follow them. */
const causes = /contains whitespaces|no variable name|invalid utf8 bytes|token too long/;

skipIf(client.missing).describe('docker run --env-file', () => {
  let directory = '';
  let sent: string[] = [];
  const engine = createServer(async (request, response) => {
    if (request.method === 'POST') sent = ((await json(request)) as { Env: string[] | null }).Env ?? [];
    response.writeHead(200, { 'Api-Version': '1.47', 'Content-Type': 'application/json' }).end('{"Id": "0"}');
  });

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'drydock-env-file-'));
    await new Promise<void>((resolve) => engine.listen(join(directory, 'engine.sock'), resolve));
  });
  afterAll(() => {
    engine.close();
    rmSync(directory, { recursive: true });
  });

  function runClient(files: Record<string, Uint8Array>): Promise<{ env?: string[]; error?: string }> {
    for (const [name, bytes] of Object.entries(files)) writeFileSync(join(directory, name), bytes);
    const flags = Object.keys(files).map((name) => `--env-file=${name}`);
    const args = [`--config=${directory}`, `--host=unix://${directory}/engine.sock`, 'create', ...flags, 'image'];
    return new Promise((resolve) => {
      execFile(client.path!, args, { cwd: directory, env: exported }, (error, _, stderr) => {
        resolve(error ? { error: stderr } : { env: sent });
      });
    });
  }

  test.each(seedsOf(100))('seed %i', async (seed) => {
    const files = generateEnvFiles(seededRandom(seed));
    const real = await runClient(files);
    const ours = await envFromFiles(files, exported);
    if (real.error) {
      expect(ours.error).toMatch(causes);
      expect(real.error).toMatch(causes);
    } else if (!ours.warnings.includes('byte order mark')) {
      expect(ours.error).toBeUndefined();
      expect(new Map(ours.env?.map(splitAssignment))).toEqual(new Map(real.env?.map(splitAssignment)));
    }
  });
});
