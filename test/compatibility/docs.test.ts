// The links, anchors, source paths and npm scripts that the documentation cites exist.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { marked, type Token } from 'marked';
import { describe, expect, test } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { benchmarks } from '../../scripts/lib/benchmarks.ts';
import { buildManual, manualPages } from '../../scripts/lib/manual.ts';

const root = join(import.meta.dirname, '..', '..');
const manual = manualPages();

const sourcePath = /^(\.ci|\.github|docs|images|lessons|lint|scripts|src|test|workers)\/[\w./-]*$/;
/** Placeholders, files of the built site, and v86's own source. */
const notInRepository = /\bNAME\b|^images\/(packages|index)\.json$|^src\/rust\//;

const read = (page: string) => readFileSync(join(root, page), 'utf8');
const exists = (path: string) => existsSync(join(root, path));

function tokens(text: string): Token[] {
  const all: Token[] = [];
  marked.walkTokens(marked.lexer(text), (token) => void all.push(token));
  return all;
}

const relativeLinks = (text: string): string[] =>
  tokens(text)
    .flatMap((token) => (token.type === 'link' || token.type === 'image' ? [token.href] : []))
    .filter((href) => !URL.canParse(href));

/** The anchor that GitHub gives a heading. */
const slug = (heading: string) =>
  heading
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-');

function resolves(page: string, href: string): boolean {
  const [path, anchor] = href.split('#');
  const target = path ? join(dirname(page), path) : page;
  if (!exists(target)) return false;
  return !anchor || tokens(read(target)).some((token) => token.type === 'heading' && slug(token.text) === anchor);
}

const contributorPages = readdirSync(join(root, 'docs/contributing')).map((name) => `docs/contributing/${name}`);

describe.each(['README.md', 'SECURITY.md', 'CONTRIBUTING.md', ...manual, ...contributorPages])('%s', (page) => {
  test('relative links and anchors resolve', () => {
    expect(relativeLinks(read(page)).filter((href) => !resolves(page, href))).toEqual([]);
  });

  test('cited source paths exist', () => {
    const paths = tokens(read(page))
      .flatMap((token): string[] => (token.type === 'codespan' || token.type === 'code' ? token.text.split(/\s+/) : []))
      .filter((word) => sourcePath.test(word) && !notInRepository.test(word));
    expect(paths.filter((path) => !exists(path))).toEqual([]);
  });

  test('cited npm scripts exist', () => {
    const names: string[] = read(page).match(/(?<=npm run )\w[\w:-]*/g) ?? [];
    expect(names.filter((name) => !(name in manifest.scripts))).toEqual([]);
  });

  test('cited benchmarks exist', () => {
    const names: string[] = read(page).match(/(?<=npm run bench -- )[a-z][\w-]*/g) ?? [];
    expect(names.filter((name) => !benchmarks.has(name))).toEqual([]);
  });
});

test('the built manual lists every page in its sidebar, and has every file that it links to', async () => {
  const files = await buildManual();
  const sidebar = String(files.get('sidebar.md'));
  const pages = manual.map((page) => page.replace(/^docs\//, ''));
  expect(pages.filter((page) => !sidebar.includes(`(${page})`))).toEqual(['README.md']);

  const links: string[] = [];
  for (const [name, text] of files) {
    if (!name.endsWith('.md')) continue;
    for (const href of relativeLinks(String(text))) {
      // Docsify resolves only images from the page's folder.
      links.push(href.includes('screenshots/') ? posix.join(posix.dirname(name), href) : href);
    }
  }
  const paths = links.map((href) => href.replace(/#.*/, ''));
  expect(paths.filter((path) => path !== '' && path !== '../' && !files.has(path))).toEqual([]);
  expect([...files.keys()].filter((name) => /contributing/i.test(name))).toEqual([]);
  // Unlike GitHub, Docsify puts an underscore before an anchor that starts with a digit.
  expect(links.filter((href) => /#\d/.test(href))).toEqual([]);
});

test('links from help, hints and errors resolve', () => {
  const sections = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.(ts|svelte)$/.test(name))
    .flatMap((name) => read(`src/${name}`).match(/(?<=(manualUrl\(\s*|manual: )')[^']+/g) ?? []);
  expect(sections).toContain('reference/helm.md#differences');
  expect(sections.filter((section) => !resolves('docs/README.md', section))).toEqual([]);
  expect(sections.filter((section) => /contributing/i.test(section))).toEqual([]);
});
