// Lists the Debian packages whose code is in a built site.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import committed from '../../images/committed.json' with { type: 'json' };
import * as mbedtls from '../../src/base/lib/tls/mbedtls/program.ts';
import * as utilities from '../../src/shell/wasm/programs/manifest.ts';
import { inputsHash } from '../build-node-image/inputs.ts';
import { type Inventory, type PackageVersion, parseBuiltUsing } from './resolve.ts';

/**
 * Throws unless the site's images were built from this checkout, whose scripts and records would otherwise not
 * correspond to them.
 */
export function inventoryOf(site: string): Inventory {
  const read = (path: string) => readFileSync(join(site, path), 'utf8');
  const rebuild = 'run npm run image && npm run build';
  for (const path of ['node/manifest.json', 'images/packages.json', 'images/recipe'])
    if (!existsSync(join(site, path))) throw new Error(`${site} is not a complete build (no ${path}): ${rebuild}`);
  if (read('images/recipe') !== inputsHash())
    throw new Error(`${site} was built from another revision: check out that revision, or ${rebuild}`);
  const packages: PackageVersion[] = [
    ...JSON.parse(read('node/manifest.json')).packages,
    ...JSON.parse(read('images/packages.json')),
  ];
  // we compile busybox, so its recorded version is that of the source package
  const isSource = ({ name }: PackageVersion) => name === 'busybox';
  const linked = [...Object.values(committed.binaries), mbedtls, utilities].flatMap((each) =>
    'builtUsing' in each ? parseBuiltUsing(each.builtUsing) : [],
  );
  return { binaries: packages.filter((each) => !isSource(each)), sources: [...packages.filter(isSource), ...linked] };
}
