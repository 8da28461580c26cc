// A Vite plugin that puts the manual at docs/ in the site. Docsify renders the Markdown in the browser, so this only
// collects the files, adapts their links and derives the sidebar and the text to search.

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
const isPage = (path: string) => /^(docs\/(?!contributing\/).+|CHANGELOG)\.md$/.test(path);
/** The last section of the contents, which lists the pages that only the repository has. */
const contributingSection = /^## Contributing$.*/ms;
const lessonText = /^lessons\/(?<id>[^/]+)\/lesson\.md$/;

/** Converts a path in the repository to one in the site's docs/. */
const sitePath = (path: string) => path.replace(/^docs\//, '');

/** The users' pages, by their path in the repository. */
export function manualPages(): string[] {
  const names = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' });
  const paths = names.map((name) => `docs/${name.replaceAll('\\', '/')}`);
  return [...paths.filter(isPage).sort(), 'CHANGELOG.md'];
}

function pageText(page: string): string {
  const text = read(page).toString();
  return page === 'docs/README.md' ? text.replace(contributingSection, '') : text;
}

/**
 * Returns the link's destination in the site, and adds the file that it needs. Docsify resolves a link from the
 * manual's root, but an image from its page's folder. `:ignore` bypasses Docsify's router.
 */
function siteLink(page: string, href: string, files: Files): string {
  if (URL.canParse(href) || href.startsWith('#')) return href;
  const target = posix.join(posix.dirname(page), href);
  const path = target.replace(/#.*/, '');
  if (isPage(path)) return sitePath(target);

  const lesson = lessonText.exec(path)?.groups?.['id'];
  if (lesson) return `../#lesson/${lesson} ':ignore'`;

  if (path.startsWith('docs/screenshots/')) {
    files.set(sitePath(path), read(path));
    return posix.relative(posix.dirname(sitePath(page)), sitePath(path));
  }

  const copy = `source/${path}.txt`;
  files.set(copy, read(path));
  return `${copy} ':ignore'`;
}

/** Replaces `<!-- figure: VIEW -->` with a live figure, along with the screenshot before it, which is for GitHub. */
const withFigures = (text: string) =>
  text.replace(
    /^(?:!\[.*\) )?<!-- figure: (\w+) -->$/gm,
    '<iframe src="../?figure&amp;show=$1" title="Live figure of the $1 view" height="440" loading="lazy"></iframe>',
  );

function addPage(page: string, files: Files): void {
  let text = withFigures(pageText(page));
  marked.walkTokens(marked.lexer(text), (token) => {
    if (token.type === 'link' || token.type === 'image')
      text = text.replaceAll(`](${token.href})`, `](${siteLink(page, token.href, files)})`);
  });
  files.set(sitePath(page), text);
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
  const children = 'tokens' in token ? token.tokens : undefined;
  const childText = children?.map(plainText).join('');
  if (childText) return childText;
  return 'text' in token ? token.text : '\n';
}

/** The anchor that Docsify gives a heading. Unlike GitHub, it puts an underscore before a leading digit. */
function anchorOf(heading: string): string {
  const words = heading.toLowerCase().replace(/[^\w -]/g, '');
  return words.replaceAll(' ', '-').replace(/^\d/, '_$&');
}

/** Splits a page at its headings, for the search index. The file's name finds the first section. */
function sections(path: string) {
  const route = sitePath(path).replace(/\.md$/, '');
  const found: { id: string; file: string; page: string; title: string; text: string }[] = [];
  for (const token of marked.lexer(pageText(path))) {
    const text = plainText(token);
    if (token.type === 'heading') {
      const pageTitle = found[0]?.title ?? text;
      const file = found.length === 0 ? posix.basename(route) : '';
      found.push({ id: `#/${route}?id=${anchorOf(text)}`, file, page: pageTitle, title: text, text: '' });
    } else {
      found.at(-1)!.text += `${text}\n`.trimStart();
    }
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
  const pages = manualPages();
  for (const page of pages) addPage(page, files);
  files.set('search.json', JSON.stringify(pages.flatMap(sections)));
  files.set('sidebar.md', sidebar(String(files.get('README.md'))));
  files.set('not-found.md', read('src/ui/manual/not-found.md'));
  files.set('index.html', read('src/ui/manual/index.html'));
  files.set('icon.svg', read('public/icon.svg'));
  files.set('docsify.js', read('node_modules/docsify/dist/docsify.min.js'));
  files.set('main.js', await compile('src/ui/manual/main.ts'));
  files.set('theme.css', await compile('src/ui/manual/theme.css'));

  const hash = createHash('sha256');
  for (const content of files.values()) hash.update(content);
  const version = hash.digest('hex').slice(0, 16);
  const worker = await compile('workers/manual-service-worker.ts', { version, files: [...files.keys()] });
  files.set('service-worker.js', worker);
  return files;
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
