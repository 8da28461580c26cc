// A Vite plugin that makes preview.html: the frame in which the preview runs a page's scripts (src/ui/preview/frame). It is a file of its own because it needs a policy
// of its own: any script, and no network.

import { join } from 'node:path';
import { build } from 'esbuild';
import { root } from './run.mjs';

const name = 'preview.html';
const policy = [
  "default-src 'none'",
  "script-src 'unsafe-inline' 'unsafe-eval' data: blob:",
  "style-src 'unsafe-inline' data: blob:",
  'img-src data: blob:',
  'font-src data:',
  'media-src data: blob:',
  "form-action 'none'",
].join('; ');

async function page() {
  const { outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: [join('src', 'ui', 'preview', 'frame', 'main.ts')],
    bundle: true,
    write: false,
    minify: true,
    format: 'iife',
    target: 'es2022',
  });
  return `<!doctype html><meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="${policy}"><script>${outputFiles[0]?.text}</script>\n`;
}

/** @returns {import('vite').Plugin} */
export function previewFrame() {
  return {
    name: 'drydock-preview-frame',
    configureServer({ middlewares }) {
      middlewares.use(`/${name}`, (_, out, next) => {
        page().then((html) => out.setHeader('content-type', 'text/html').end(html), next);
      });
    },
    async generateBundle() {
      this.emitFile({ type: 'asset', fileName: name, source: await page() });
    },
  };
}
