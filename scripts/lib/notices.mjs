// A Vite plugin that puts the licences of everything in a build beside it: ours (LICENSE, NOTICE), the terminal utilities' and, in THIRD-PARTY-NOTICES.txt,
// those of all npm packages whose code is in it. Vite's own list leaves out what only workers use.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from './run.mjs';

/** The folder of the npm package that a module belongs to; undefined for our own modules and those that the bundler makes up. */
function packageOf(id) {
  const [, path] = /^\0?(\/?[^\0?]*\/node_modules\/[^\0?]*)/.exec(id.replaceAll('\\', '/')) ?? [];
  if (!path) return undefined;
  for (let folder = dirname(path); !folder.endsWith('/node_modules'); folder = dirname(folder)) {
    const file = join(folder, 'package.json');
    if (existsSync(file) && JSON.parse(readFileSync(file, 'utf8')).version) return folder;
  }
  return undefined;
}

function noticeOf(folder) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const texts = readdirSync(folder)
    .filter((file) => /^(licen[cs]e|notice|copying|third-?party-?notices)/i.test(file))
    .sort()
    .map((file) => readFileSync(join(folder, file), 'utf8').trim());
  // of programs that were compiled into the package, and whose licences it leaves out
  const inside = join(import.meta.dirname, 'licences', `${name}.txt`);
  if (existsSync(inside)) texts.push(readFileSync(inside, 'utf8').trim());
  return `${name} ${version}\nLicence: ${license}\n\n${texts.join('\n\n')}`;
}

/**
 * Returns the plugin for the page and, for `worker.plugins`, the one that notes what the workers consist of.
 * `copied` names packages that are in the build without being bundled.
 */
export function notices(copied = []) {
  const packages = new Set(copied.map((name) => join(root, 'node_modules', name)));
  const note = {
    name: 'drydock-notices-of-workers',
    apply: 'build',
    generateBundle(_, bundle) {
      for (const chunk of Object.values(bundle))
        for (const id of chunk.type === 'chunk' ? chunk.moduleIds : []) packages.add(packageOf(id));
    },
  };
  const write = {
    name: 'drydock-notices',
    apply: 'build',
    // workers are built while the modules that start them are read
    generateBundle(options, bundle) {
      note.generateBundle(options, bundle);
      packages.delete(undefined);
      const all = [...new Set([...packages].map(noticeOf))].sort((a, b) => a.localeCompare(b));
      const line = `\n\n${'-'.repeat(80)}\n\n`;
      const emit = (fileName, source) => this.emitFile({ type: 'asset', fileName, source });
      emit('THIRD-PARTY-NOTICES.txt', `${all.join(line)}\n`);
      emit('UTILITIES-COPYRIGHT.txt', readFileSync(join(root, 'src/shell/wasm/programs/copyright')));
      for (const name of ['LICENSE', 'NOTICE']) emit(name, readFileSync(join(root, name)));
    },
  };
  return { write, note };
}
