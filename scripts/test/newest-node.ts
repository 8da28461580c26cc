// Runs `npm test` with conda-forge's newest Node.js and its npm. A fresh clone keeps its packages, dist/ and logs apart
// from those of other steps.
//
//   npx tsx scripts/test/newest-node.ts [--port=N] [STEP...]

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { newestCondaProgram } from '../../src/api/testing/conda.ts';
import { copyTree } from '../lib/copy.mjs';
import { root } from '../lib/run.mjs';
import { Tally } from '../lib/tally.ts';
import { cloneWithChanges } from './git.ts';

const { values, positionals } = parseArgs({ options: { port: { type: 'string' } }, allowPositionals: true });
const tally = new Tally();
const logs = join(process.env.DRYDOCK_TEST_OUTPUT ?? join(root, 'test-logs', 'newest-node'), 'steps');

async function testWith(node: string, cwd: string): Promise<void> {
  // The outer runner's variables would select the release tier, and npm's would name the outer Node.js and npm.
  const inherited = Object.entries(process.env).filter(([name]) => !/^(DRYDOCK_TEST_|E2E_|npm_)/.test(name));
  const env = {
    ...Object.fromEntries(inherited),
    PATH: dirname(node) + delimiter + process.env.PATH,
    E2E_PORT: values.port,
  };
  cloneWithChanges(cwd);
  const version = execFileSync('npm', ['exec', '--call', 'node --version'], { cwd, env, encoding: 'utf8' }).trim();
  // Other release steps share the cores, so the quick tier's own time limit is too short.
  const args = ['test', '--', '--jobs=1', '--timeout=70', ...positionals];
  const [status] = await once(spawn('npm', args, { cwd, env, stdio: 'inherit' }), 'exit');
  copyTree(join(cwd, 'test-logs'), logs, existsSync);
  tally.record(status === 0, `npm test with Node.js ${version}; its logs are in ${logs}`);
}

const node = newestCondaProgram('node', 'nodejs');
if (node.path === undefined) tally.skip('npm test', node.missing);
else {
  const clone = mkdtempSync(join(process.env.DRYDOCK_TEST_SCRATCH ?? tmpdir(), 'drydock-clone-'));
  try {
    await testWith(node.path, clone);
  } finally {
    rmSync(clone, { recursive: true, force: true });
  }
}
process.exitCode = tally.finish();
