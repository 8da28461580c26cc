// Locates the built page.

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The `dist` directory of the enclosing package or checkout. */
export function builtSite(): string {
  for (let folder = import.meta.dirname; folder !== dirname(folder); folder = dirname(folder))
    if (existsSync(join(folder, 'dist', 'index.html'))) return join(folder, 'dist');
  throw new Error('the page is not built yet: npm run build');
}

/** Throws unless the value of --directory, if there is one, is a built page. */
export function checkDirectoryFlag(directory: string | undefined): void {
  if (directory !== undefined && !existsSync(join(directory, 'index.html')))
    throw new Error(`--directory=${directory} does not contain a built page`);
}

export function warnIfNoNodeImage(site: string): void {
  if (!existsSync(join(site, 'node', 'manifest.json')))
    console.log('This copy has no Linux node image: its nodes are hollow, and only simulate containers.');
}
