// A Vite plugin that puts the service worker (workers/service-worker.ts) beside the page and tells it what the page consists of.

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { root } from './run.mjs';

/** Of public/, what the page needs for itself. */
const besides = ['icon.svg', 'icon-maskable.svg', 'manifest.webmanifest'];

/** Lists the files that run a learner's program, for src/cluster/browser/offline-content.ts. */
const programList = 'program-files.json';

/** The assignments' simulator, apt-get's signature check and the encoding detector, which are cached when first used. */
const isOnDemand = (/** @type {string} */ name) => /^assets\/(assignment|openpgp|jschardet)-/.test(name);

/** @returns {import('vite').Plugin} */
export function offline() {
  return {
    name: 'drydock-offline',
    apply: 'build',
    generateBundle: {
      order: 'post',
      async handler(_, bundle) {
        const html = bundle['index.html'];
        // benchmarks build pages of their own
        if (html?.type !== 'asset') return;
        const page = html.source.toString();
        const programFiles = Object.values(bundle).filter(({ fileName }) => fileName.startsWith('assets/assignment-'));
        const sizes = programFiles.map((file) => [
          file.fileName,
          gzipSync(file.type === 'asset' ? file.source : file.code).length,
        ]);
        this.emitFile({ type: 'asset', fileName: programList, source: JSON.stringify(Object.fromEntries(sizes)) });
        const assets = Object.keys(bundle).filter((name) => name.startsWith('assets/'));
        const files = [...assets, ...besides, programList].sort();
        const name = createHash('sha256')
          .update(JSON.stringify([page, files]))
          .digest('hex')
          .slice(0, 16);
        const release = {
          name,
          page,
          files: files.filter((file) => !isOnDemand(file)),
          onDemand: files.filter(isOnDemand),
        };
        const { outputFiles } = await build({
          absWorkingDir: root,
          entryPoints: [join('workers', 'service-worker.ts')],
          bundle: true,
          write: false,
          minify: true,
          format: 'iife',
          target: 'es2022',
          // src/cli/course/page-files.ts replaces this line.
          banner: { js: `const release = ${JSON.stringify(release)};` },
        });
        this.emitFile({ type: 'asset', fileName: 'service-worker.js', source: outputFiles[0]?.text ?? '' });
      },
    },
  };
}
