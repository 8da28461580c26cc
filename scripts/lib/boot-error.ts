// A Vite plugin that inlines src/ui/app/boot-error.ts into index.html, and allows it in the page's CSP by its hash.

import { createHash } from 'node:crypto';
import { build } from 'esbuild';
import type { Plugin } from 'vite';
import { root } from './run.mjs';

export const bootError = (): Plugin => ({
  name: 'drydock-boot-error',
  apply: 'build',
  async transformIndexHtml(html) {
    const { outputFiles } = await build({
      absWorkingDir: root,
      entryPoints: ['src/ui/app/boot-error.ts'],
      bundle: true,
      write: false,
      minify: true,
      format: 'iife',
      target: 'es2022',
    });
    // One line, so that a conversion of line endings keeps the hash.
    const code = outputFiles[0]?.text.trim() ?? '';
    const hash = createHash('sha256').update(code).digest('base64');
    return html
      .replace("script-src 'self'", `$& 'sha256-${hash}'`)
      .replace('<style>', () => `<script>${code}</script>\n    <style>`);
  },
});
