// The manual's search box. Docsify's own plugin ranks by substring matches and cannot wait for its index.

import MiniSearch, { type SearchOptions } from 'minisearch';
import { downloadCurrentJson } from '../../base/env/download.ts';
import { attempt } from '../../base/lib/errors.ts';

const stopWord = /^(an?|are|can|do|does|how|i|in|is|my|of|the|to|what)$/i;
/** A final "s" after at least three characters. */
const pluralEnding = /(?<=...)s$/;
const sentenceBreak = /\n+|(?<=\.) (?=[A-Z])/;
/** The allowed edit distance, as a fraction of a term's length. */
const typoTolerance = 0.2;
const maxResults = 20;
const processTerm = (word: string) => (stopWord.test(word) ? null : word.toLowerCase().replace(pluralEnding, ''));
const fields = ['file', 'title', 'page', 'text'];
const index = new MiniSearch({ fields, storeFields: fields, processTerm, tokenize: (text) => text.split(/\W+/) });
let loading: Promise<void> | undefined;

type Section = Record<string, string>;

/** A text's words in lower case, each between spaces. */
const spaced = (text: string) => ` ${text} `.toLowerCase().replace(/\W+/g, ' ');

function weightOf({ file, title, page, text }: Section, query: string): number {
  const phrase = query.trim().toLowerCase();
  // A page's file name counts only if it is the whole query, as it is for the page's former address.
  if (file === phrase.replaceAll(' ', '-')) return 1000;
  if (page === 'Changelog') return 0.3;
  // The index has single words, and not those that make "hand in" a phrase.
  const hasPhrase = phrase.includes(' ') && spaced(`${title} ${text}`).includes(spaced(phrase));
  return hasPhrase ? 10 : 1;
}

async function search(query: string): Promise<(Node | string)[]> {
  loading ??= downloadCurrentJson<object[]>('search.json').then((sections) => index.addAll(sections));
  try {
    await loading;
  } catch {
    loading = undefined;
    return ['The search index could not be downloaded. Check your connection.'];
  }
  // MiniSearch asks for a section's weight once for each term that matches.
  const weights = new Map<string, number>();
  const options: SearchOptions = {
    prefix: true,
    boost: { file: 0.1, title: 3 },
    boostDocument: (id, _term, stored) => {
      if (!weights.has(id)) weights.set(id, weightOf(stored as Section, query));
      return weights.get(id)!;
    },
  };
  const find = (fuzzy: number) => index.search(query, { ...options, fuzzy });
  const exact = find(0);
  const links = (exact.length > 0 ? exact : find(typoTolerance)).map(({ id, title, page, text, terms }) => {
    const score = (sentence: string) => terms.filter((term) => sentence.toLowerCase().includes(term)).length;
    const [excerpt = ''] = (text as string).split(sentenceBreak).sort((a, b) => score(b) - score(a));
    const link = Object.assign(document.createElement('a'), { href: id });
    link.appendChild(document.createElement('strong')).append(title === page ? page : `${page} › ${title}`);
    link.append(excerpt);
    return link;
  });
  return links.length > 0 || !query.trim() ? links.slice(0, maxResults) : ['No results'];
}

function searchBox(query = ''): DocumentFragment {
  const box = document.importNode(document.querySelector('template')!.content, true);
  const input = box.querySelector('input')!;
  const output = box.querySelector('output')!;
  const update = async () => output.replaceChildren(...(await search(input.value)));
  input.oninput = update;
  input.onkeydown = async ({ key, isComposing }) => {
    if (key !== 'Enter' || isComposing) return;
    await update();
    output.querySelector('a')?.click();
  };
  addEventListener('online', () => input.value && update());
  input.value = query;
  if (query) void update();
  return box;
}

export const mountSearch = (): void => document.querySelector('.sidebar')!.prepend(searchBox());

/** The words of the page and the heading in a hash such as `#/etcd.md?id=leases`. */
function wordsOf(hash: string): string {
  const [path = '', query] = hash.split('?');
  const page = path.replace(/\.(md|html)$/, '');
  const heading = new URLSearchParams(query).get('id') ?? '';
  const address = `${attempt(() => decodeURIComponent(page)) ?? page} ${heading}`;
  return [...new Set(address.match(/[\p{L}\p{N}]+/gu))].join(' ');
}

/** Fills not-found.md, if it is shown. It has a box of its own, because a phone hides the sidebar. */
export function searchForAddress(): void {
  document.querySelector('#address-search')?.replaceWith(searchBox(wordsOf(location.hash)));
}

export function focusSearch(): void {
  if (!document.querySelector('.sidebar.show')) document.querySelector<HTMLElement>('.sidebar-toggle')!.click();
  for (const slide of document.querySelector('.sidebar')!.getAnimations()) slide.finish();
  document.querySelector<HTMLElement>('.sidebar input')!.focus();
}
