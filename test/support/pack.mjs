// Makes the npm package from the page in dist/. `npm pack` in the checkout would rebuild that under other tests.

import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { buildCommand } from '../../scripts/lib/command.mjs';
import { copyTree } from '../../scripts/lib/copy.mjs';
import { npm, root } from '../../scripts/lib/run.mjs';

export async function packBuilt(folder) {
  const source = join(folder, 'source');
  await buildCommand(join(source, 'cli'));
  for (const each of ['package.json', 'README.md', 'CHANGELOG.md', 'LICENSE', 'NOTICE', 'dist', 'types'])
    copyTree(join(root, each), join(source, each));
  const pack = ['pack', source, '--ignore-scripts', '--loglevel=error', '--pack-destination', folder];
  execFileSync(npm[0], [...npm.slice(1), ...pack], { stdio: ['ignore', 'ignore', 'inherit'] });
  return join(
    folder,
    readdirSync(folder).find((file) => file.endsWith('.tgz')),
  );
}
