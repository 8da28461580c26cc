// Serves the page to the end-to-end tests as a user of the package gets it: packs what is built, installs that in an empty folder, and starts the command there with
// nothing but Node within reach.
//
//   node test/e2e/serve-package.mjs FOLDER PORT

import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { buildCommand } from '../../scripts/lib/command.mjs';
import { copyTree } from '../../scripts/lib/copy.mjs';
import { root } from '../../scripts/lib/run.mjs';

const [name = '', port = ''] = process.argv.slice(2);
const folder = resolve(name);
const user = join(folder, 'user');
const bin = join(folder, 'bin');
const source = join(folder, 'source');
rmSync(folder, { recursive: true, force: true });
for (const each of [user, bin, source]) mkdirSync(each, { recursive: true });

await buildCommand();
for (const each of ['package.json', 'README.md', 'LICENSE', 'NOTICE', 'cli', 'dist', 'types'])
  copyTree(join(root, each), join(source, each));
const npm = (...args) => execFileSync('npm', [...args, '--loglevel=error'], { stdio: ['ignore', 'ignore', 'inherit'] });
npm('pack', source, '--ignore-scripts', '--pack-destination', folder);
const [tarball = ''] = readdirSync(folder).filter((file) => file.endsWith('.tgz'));
npm('install', '--offline', '--no-audit', '--no-fund', '--prefix', user, join(folder, tarball));

symlinkSync(process.execPath, join(bin, 'node'));
const command = join(user, 'node_modules', '.bin', 'drydock');
const child = spawn(command, [`--port=${port}`, '--offline'], {
  cwd: user,
  env: { PATH: bin, XDG_STATE_HOME: folder },
  stdio: 'inherit',
});
child.on('exit', (code) => process.exit(code ?? 1));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => child.kill(signal));
