// npm run source: assembles the corresponding source of a build, which its distributor must ship.
// See docs/teaching/hosting.md.

import { join, resolve, sep } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '../src/base/lib/errors.ts';
import { root, say } from './build-node-image/context.mjs';
import { debianOrigins } from './source/archives.ts';
import { assembleSource, downloadsIn } from './source/assemble.ts';
import { inventoryOf } from './source/inventory.ts';

const usage = `usage: npm run source -- DIR [options]
  --site=DIR       the built or exported site (default: dist)
  --archive=URL    another Debian archive to search; may be repeated
  --no-snapshots   do not fall back to snapshot.debian.org`;

/** What a build needs. Listed, so that other files in the checkout's root, such as a kubeconfig, are not published. */
const ownPaths = [
  ...[
    'docs',
    'images',
    'lessons',
    'scripts',
    'src',
    'types',
    'workers',
    'LICENSE',
    'NOTICE',
    'README.md',
    'CONTRIBUTING.md',
    'SECURITY.md',
    'CHANGELOG.md',
  ],
  ...['index.html', 'package.json', 'package-lock.json', 'svelte.config.js', 'tsconfig.json', 'vite.config.ts'],
  ...['public/icon.svg', 'public/icon-maskable.svg', 'public/manifest.webmanifest'],
  // The only npm package under the LGPL. Its source maps have the original files.
  'node_modules/openpgp',
];

/** npm runs scripts in the package's root, and passes the user's working directory in INIT_CWD. */
const userPath = (path: string) => resolve(process.env['INIT_CWD'] ?? '.', path);

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      site: { type: 'string', default: join(root, 'dist') },
      archive: { type: 'string', multiple: true, default: [] },
      'no-snapshots': { type: 'boolean' },
      help: { type: 'boolean' },
    },
  });
  if (values.help) return console.log(usage);
  if (!positionals[0] || positionals.length > 1) throw new Error(`expected one directory\n${usage}`);
  const directory = userPath(positionals[0]);
  if (ownPaths.some((path) => directory.startsWith(join(root, path, sep))))
    throw new Error(`${directory} is inside the source that it would contain: name another directory`);
  await assembleSource(directory, {
    origins: debianOrigins(values.archive, !values['no-snapshots'], downloadsIn(directory)),
    inventory: inventoryOf(userPath(values.site)),
    ownPaths,
    log: (line) => say('source', line),
  });
  console.log(`The corresponding source is in ${directory}. Distribute it with the build.`);
}

await main().catch((error) => {
  console.error(`error: ${messageOf(error)}`);
  process.exitCode = 1;
});
