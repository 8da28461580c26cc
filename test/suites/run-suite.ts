// Runs a suite of playwright.suites.config.ts for an npm script, whose arguments Playwright would reject.
//
//   tsx test/suites/run-suite.ts FILE PREFIX [ARGUMENT...]     PREFIX_DIST and PREFIX_PORT select the build and the port

import { spawnSync } from 'node:child_process';
import { bin } from '../../scripts/lib/run.mjs';
import { requireBuild } from './docs/cluster.ts';

const [file = '', prefix, ...args] = process.argv.slice(2);
const dist = process.env[`${prefix}_DIST`] ?? 'dist';
if (!args.includes('--quick')) requireBuild(dist);
const env = { ...process.env, E2E_DIST: dist, E2E_PORT: process.env[`${prefix}_PORT`], SUITE_ARGS: args.join(' ') };
const command = [bin('playwright'), 'test', '--config=playwright.suites.config.ts', file];
process.exitCode = spawnSync(process.execPath, command, { env, stdio: 'inherit' }).status ?? 1;
