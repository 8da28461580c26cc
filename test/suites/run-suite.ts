// Runs a suite of playwright.suites.config.ts, whose arguments Playwright would reject.
//
//   node test/suites/run-suite.ts NAME [ARGUMENT...]     E2E_DIST and E2E_PORT select the build and the port

import { spawnSync } from 'node:child_process';
import { bin } from '../../scripts/lib/run.mjs';
import { requireBuild } from './docs/cluster.ts';

const [name, ...args] = process.argv.slice(2);
const dist = process.env['E2E_DIST'] ?? 'dist';
if (!args.includes('--quick')) requireBuild(dist);
const env = { ...process.env, E2E_DIST: dist, SUITE_ARGS: args.join(' ') };
const command = [bin('playwright'), 'test', '--config=playwright.suites.config.ts', `${name}.suite.ts`];
process.exitCode = spawnSync(process.execPath, command, { env, stdio: 'inherit' }).status ?? 1;
