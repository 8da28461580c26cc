// The manual's search box. Docsify's own plugin ranks by substring matches and cannot wait for its index.

import MiniSearch from 'minisearch';

const stopWord = /^(an?|are|can|do|does|how|i|in|is|my|of|the|to|what)$/i;
const processTerm = (word: string) => (stopWord.test(word) ? null : word.toLowerCase().replace(/(?<=...)s$/, ''));
const fields = ['title', 'page', 'text'];
const index = new MiniSearch({ fields, storeFields: fields, processTerm, tokenize: (text) => text.split(/\W+/) });
let loading: Promise<void> | undefined;

async function search(query: string): Promise<(Node | string)[]> {
  loading ??= fetch('search.json').then(async (response) => index.addAll(await response.json()));
  await loading;
  const links = index.search(query, { prefix: true, boost: { title: 3 } }).map(({ id, title, page, text, terms }) => {
    const score = (sentence: string) => terms.filter((term) => sentence.toLowerCase().includes(term)).length;
    const [excerpt = ''] = (text as string).split(/\n+|(?<=\.) (?=[A-Z])/).sort((a, b) => score(b) - score(a));
    const link = Object.assign(document.createElement('a'), { href: id });
    link.appendChild(document.createElement('strong')).append(title === page ? page : `${page} › ${title}`);
    link.append(excerpt);
    return link;
  });
  return links.length > 0 || !query.trim() ? links.slice(0, 20) : ['No results'];
}

export function mountSearch(): void {
  document.querySelector('.sidebar')!.prepend(document.querySelector('template')!.content);
  document.querySelector('input')!.oninput = async ({ target }) => {
    const results = await search((target as HTMLInputElement).value).catch(() => ['Search failed. Reload the page.']);
    document.querySelector('output')!.replaceChildren(...results);
  };
}

export function focusSearch(): void {
  if (!document.querySelector('.sidebar.show')) document.querySelector<HTMLElement>('.sidebar-toggle')!.click();
  for (const slide of document.querySelector('.sidebar')!.getAnimations()) slide.finish();
  document.querySelector('input')!.focus();
}
