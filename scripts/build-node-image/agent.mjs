// The node's own programs, compiled from images/node: the agent, the nft that stays loaded, the init of `docker run --init`, and the libraries that stand in for unused ones.

import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { gcc } from './compiler.mjs';
import { cached, images, recipeHash, say } from './context.mjs';

const node = join(images, 'node');
const options = ['-O2', '-Wall', '-Wextra', '-Werror', '-s'];

/** Resolves with a directory that holds `agent`, `nft-server`, `docker-init`, `libsystemd.so.0` and `stub-ss.so`. */
export function buildAgent() {
  const hash = recipeHash(
    [
      'images/node/agent',
      'images/node/nft-server.c',
      'images/node/docker-init.c',
      'images/node/stub-systemd.c',
      'images/node/stub-systemd.map',
      'images/node/stub-ss.c',
      'images/node/stub-ss.map',
    ],
    options.join(' '),
  );
  return cached('agent', hash, async (out) => {
    say('agent', 'compiling');
    mkdirSync(out, { recursive: true });
    const compile = (output, ...args) => gcc(...options, '-o', join(out, output), ...args);
    const sources = readdirSync(join(node, 'agent')).filter((name) => name.endsWith('.c'));
    await compile('agent', '-static', ...sources.sort().map((name) => join(node, 'agent', name)));
    await compile('nft-server', join(node, 'nft-server.c'));
    await compile(
      'docker-init',
      '-static',
      '-nostdlib',
      '-ffreestanding',
      '-fno-stack-protector',
      join(node, 'docker-init.c'),
    );
    await compile(
      'libsystemd.so.0',
      '-shared',
      '-fPIC',
      '-nostdlib',
      '-Wl,-soname,libsystemd.so.0',
      `-Wl,--version-script=${join(node, 'stub-systemd.map')}`,
      join(node, 'stub-systemd.c'),
    );
    const versions = `-Wl,--version-script=${join(node, 'stub-ss.map')}`;
    await compile('stub-ss.so', '-shared', '-fPIC', '-nostdlib', versions, join(node, 'stub-ss.c'));
  });
}
