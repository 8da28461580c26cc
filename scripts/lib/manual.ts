// A Vite plugin that puts the manual at docs/ in the site. Docsify renders the Markdown in the browser, so this only
// collects the files, adapts links that leave docs/ and derives the sidebar and the text to search.

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { extname, join, posix } from 'node:path';
import { build } from 'esbuild';
import { marked, type Token, type Tokens } from 'marked';
import type { Plugin } from 'vite';
import { root } from './run.mjs';

type Files = Map<string, string | Uint8Array>;

/** The packages that the manual's scripts contain, for the licence notices. */
export const manualPackages = ['docsify', 'common-tags', 'marked', 'minisearch', 'prismjs', 'tinydate'];

const read = (path: string) => readFileSync(join(root, path));
const isPage = (path: string) => /^(docs\/[^/]+|CONTRIBUTING)\.md$/.test(path);

/** Returns the link's destination in the site, and adds the file that it needs. `:ignore` bypasses Docsify's router. */
function siteLink(page: string, href: string, files: Files): string {
  if (URL.canParse(href) || href.startsWith('#')) return href;
  const path = posix.join(posix.dirname(page), href.replace(/#.*/, ''));
  if (isPage(path)) return posix.basename(href);
  const [, lesson] = /^lessons\/([^/]+)\/lesson\.md$/.exec(path) ?? [];
  if (lesson) return `../#lesson/${lesson} ':ignore'`;
  const isImage = path.startsWith('docs/screenshots/');
  const name = isImage ? posix.relative('docs', path) : `source/${path}.txt`;
  files.set(name, read(path));
  return isImage ? name : `${name} ':ignore'`;
}

/** Replaces `<!-- figure: VIEW -->` with a live figure, along with the screenshot before it, which is for GitHub. */
const withFigures = (text: string) =>
  text.replace(
    /^(?:!\[.*\) )?<!-- figure: (\w+) -->$/gm,
    '<iframe src="../?figure&amp;show=$1" title="Live figure of the $1 view" height="440" loading="lazy"></iframe>',
  );

function addPage(page: string, files: Files): void {
  let text = withFigures(read(page).toString());
  marked.walkTokens(marked.lexer(text), (token) => {
    if (token.type === 'link' || token.type === 'image')
      text = text.replaceAll(`](${token.href})`, `](${siteLink(page, token.href, files)})`);
  });
  files.set(posix.basename(page), text);
}

/** A group for each section of the contents, with the links in the first column of its table. */
function sidebar(contents: string): string {
  const entries = [...contents.matchAll(/^## (.+)|^\| (\[.+?\)) \|/gm)];
  const items = entries.map(([, group, link]) => (group ? `- **${group}**` : `  - ${link}`));
  return ['- <a href="../">Open Drydock</a>', ...items].join('\n');
}

function plainText(token: Token | Tokens.TableCell): string {
  if ('raw' in token && token.raw.startsWith('<!--')) return '';
  if ('rows' in token) return token.rows.map((row: Tokens.TableCell[]) => row.map(plainText).join(' – ')).join('\n');
  if ('items' in token) return token.items.map(plainText).join('\n');
  return ('tokens' in token && token.tokens?.map(plainText).join('')) || ('text' in token ? token.text : '\n');
}

function sections(path: string) {
  const found: { id: string; page: string; title: string; text: string }[] = [];
  for (const token of marked.lexer(read(path).toString())) {
    const text = plainText(token);
    const slug = text.toLowerCase().replace(/[^\w -]/g, '');
    const id = `#/${posix.basename(path, '.md')}?id=${slug.replaceAll(' ', '-').replace(/^\d/, '_$&')}`;
    if (token.type === 'heading') found.push({ id, page: found[0]?.title ?? text, title: text, text: '' });
    else found.at(-1)!.text += `${text}\n`.trimStart();
  }
  return found;
}

async function compile(entry: string, manual = {}): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [join(root, entry)],
    bundle: true,
    write: false,
    minify: true,
    define: { manual: JSON.stringify(manual) },
  });
  return outputFiles[0]?.text ?? '';
}

/** The manual's files, by their path in the site's docs/. */
export async function buildManual(): Promise<Files> {
  const files: Files = new Map();
  const paths = [...readdirSync(join(root, 'docs')).map((name) => `docs/${name}`), 'CONTRIBUTING.md'];
  for (const page of paths.filter(isPage)) addPage(page, files);
  files.set('search.json', JSON.stringify(paths.filter(isPage).flatMap(sections)));
  files.set('sidebar.md', sidebar(String(files.get('README.md'))));
  files.set('not-found.md', '# Page not found\n\nUse the search, or see the [contents](README.md).\n');
  files.set('index.html', read('src/ui/manual/index.html'));
  files.set('icon.svg', read('public/icon.svg'));
  files.set('docsify.js', read('node_modules/docsify/dist/docsify.min.js'));
  files.set('main.js', await compile('src/ui/manual/main.ts'));
  files.set('theme.css', await compile('src/ui/manual/theme.css'));
  const hash = createHash('sha256');
  for (const content of files.values()) hash.update(content);
  const version = hash.digest('hex').slice(0, 16);
  const worker = await compile('workers/manual-service-worker.ts', { version, files: [...files.keys()] });
  return files.set('service-worker.js', worker);
}

const contentTypes: Record<string, string> = { '.html': 'text/html', '.css': 'text/css', '.js': 'text/javascript' };

export const manual = (): Plugin => ({
  name: 'drydock-manual',
  async generateBundle() {
    for (const [name, source] of await buildManual())
      this.emitFile({ type: 'asset', fileName: `docs/${name}`, source });
  },
  configureServer(server) {
    let files: Promise<Files> | undefined;
    server.middlewares.use('/docs/', (request, response, next) => {
      const name = request.url?.slice(1) || 'index.html';
      if (!files || name === 'index.html') files = buildManual();
      files.then((built) => {
        if (!built.has(name)) return next();
        response.setHeader('content-type', contentTypes[extname(name)] ?? 'text/plain').end(built.get(name));
      }, next);
    });
  },
});
