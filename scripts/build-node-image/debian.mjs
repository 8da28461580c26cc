// Installs compilers with apt for the maintainer commands that need them, such as `node scripts/build-kernel.mjs`. Neither `npm start` nor the image build uses this.

import { existsSync } from 'node:fs';
import { program, say } from './context.mjs';

/** What compiling a kernel needs. */
export const kernelTools = {
  gcc: '/usr/bin/gcc',
  'xz-utils': '/usr/bin/xz',
  make: '/usr/bin/make',
  flex: '/usr/bin/flex',
  bison: '/usr/bin/bison',
  bc: '/usr/bin/bc',
  lz4: '/usr/bin/lz4',
  'linux-source-6.1': '/usr/src/linux-source-6.1.tar.xz',
};

/** Installs what is missing on this machine of `wanted`: package names, each with a file that shows that it is there. */
export async function install(wanted) {
  const missing = Object.entries(wanted)
    .filter(([, path]) => !existsSync(path))
    .map(([name]) => name);
  if (missing.length === 0) return;
  say('tools', `installing ${missing.join(' ')}`);
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const wait = ['-o', 'DPkg::Lock::Timeout=600'];
  await program('apt-get', [...wait, 'update', '-qq'], { env });
  // what is here stays: a compiler for another machine may be somebody's work
  const careful = ['--no-install-recommends', '--no-remove'];
  await program('apt-get', [...wait, 'install', '-y', '-qq', ...careful, ...missing], { env });
}
