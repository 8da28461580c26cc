// The shortcut for `npm init -y`: shell code that writes package.json.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import { baseName } from '../../nodes/image-store/patterns.ts';
import { assume, type Invocation } from './invocation.ts';

/** Directory entries that the shortcut can handle. npm derives fields from others, such as README.md, .git and bin. */
const supportedEntry =
  /^(Dockerfile|\.dockerignore|\.gitignore|\.env|src|public|views|routes|[\w-]+\.(js|html|css|ya?ml))$/;

/** npm derives the name from the directory's, without "node-" or "-js". */
const unchangedName = /^(?!node-|.*-js$)[a-z\d][a-z\d_-]*$/;

export function initScript({ args, directory, files, listing, manifestText }: Invocation): string {
  const name = baseName(directory);
  assume(manifestText === undefined, 'no package.json');
  assume(/^(-y|--yes)$/.test(args.slice(1).join(' ')), 'only --yes');
  assume(unchangedName.test(name), 'a directory whose name npm would keep');
  for (const entry of [...files, ...listing])
    assume(supportedEntry.test(entry) && !/^readme/i.test(entry), `no ${entry}`);

  const programs = listing.filter((entry) => entry.endsWith('.js')).sort();
  const conventionalMain = ['index.js', 'main.js', `${name}.js`].find((each) => programs.includes(each));
  const main = conventionalMain ?? programs[0] ?? 'index.js';
  const scripts: Record<string, string> = { test: 'echo "Error: no test specified" && exit 1' };
  if (programs.includes('server.js')) scripts.start = 'node server.js';

  const manifest = { name, version: '1.0.0', description: '', main, scripts, keywords: [], author: '', license: 'ISC' };
  const text = `${JSON.stringify(manifest, null, 2)}\n`;
  const output = `Wrote to ${directory}/package.json:\n\n${text}\n\n\n`;
  return `printf %s ${shellQuote(text)} > package.json && printf %s ${shellQuote(output)}`;
}
