// Serves the page to the end-to-end tests as a user of the package gets it: packs what is built, installs that in an empty folder, and starts the command there with
// nothing but Node within reach.
//
//   node test/e2e/serve-package.mjs FOLDER PORT

import { spawn } from 'node:child_process';
import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { npmInstall } from '../../scripts/lib/run.mjs';
import { packBuilt } from '../support/pack.mjs';

const [name = '', port = ''] = process.argv.slice(2);
const folder = resolve(name);
const user = join(folder, 'user');
const bin = join(folder, 'bin');
rmSync(folder, { recursive: true, force: true });
for (const each of [user, bin]) mkdirSync(each, { recursive: true });

const tarball = await packBuilt(folder);
await npmInstall(user, '--offline', '--prefix', user, tarball);

symlinkSync(process.execPath, join(bin, 'node'));
const command = join(user, 'node_modules', '.bin', 'drydock');
const child = spawn(command, [`--port=${port}`, '--offline'], {
  cwd: user,
  env: { PATH: bin, XDG_STATE_HOME: folder },
  stdio: 'inherit',
});
child.on('exit', (code) => process.exit(code ?? 1));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => child.kill(signal));
