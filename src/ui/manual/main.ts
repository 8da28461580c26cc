// Configures Docsify, which renders the manual. scripts/lib/manual.ts builds it.

import { focusSearch, mountSearch, searchForAddress } from './search.ts';

const manualName = 'Drydock manual';

/** The choices made in Drydock's menu. */
function preferences(): { theme?: string; singleKeys?: boolean } {
  try {
    return JSON.parse(localStorage.getItem('drydock/layout') ?? '{}') ?? {};
  } catch {
    // Storage is blocked, so the defaults apply.
    return {};
  }
}

function applyTheme(): void {
  document.documentElement.dataset['theme'] = preferences().theme ?? 'system';
}

applyTheme();
addEventListener('storage', applyTheme);

/** Docsify treats an edited hash like Back, and does not scroll. Only visited history entries have a state. */
function scrollOnHashChange(_hook: unknown, docsify: { onNavigate(source?: string, focus?: unknown): void }): void {
  const onNavigate = docsify.onNavigate.bind(docsify);
  let isNew = false;
  addEventListener('hashchange', () => (isNew = !history.state), { capture: true });
  docsify.onNavigate = (source, focus) => {
    onNavigate(isNew ? 'navigate' : source, focus);
    history.replaceState('visited', '');
  };
}

/** Browsers break a line after any hyphen, even in `--offline`. Longer names must wrap to fit a phone. */
function keepNamesWhole(hook: { doneEach(callback: () => void): void }): void {
  hook.doneEach(() => {
    for (const code of document.querySelectorAll<HTMLElement>('article :is(p, li) code'))
      if (/^\S{1,30}$/.test(code.textContent)) code.style.whiteSpace = 'nowrap';
  });
}

/** Commands and names must reach the reader as they are typed. */
function keepCodeUntranslated(hook: { doneEach(callback: () => void): void }): void {
  hook.doneEach(() => {
    for (const code of document.querySelectorAll<HTMLElement>('pre, code, kbd')) code.translate = false;
  });
}

/** Docsify nests one button in another. Only the outer one responds to the keyboard, but only the inner has a name. */
function unnestSidebarToggle(): void {
  const outer = document.querySelector('.sidebar-toggle')!;
  const inner = document.querySelector('.sidebar-toggle-button')!;
  outer.ariaLabel = inner.ariaLabel;
  outer.setAttribute('aria-controls', '__sidebar');
  for (const name of ['tabindex', 'title']) outer.removeAttribute(name);
  for (const name of inner.getAttributeNames()) if (name !== 'class') inner.removeAttribute(name);
}

/** Docsify takes the title from the sidebar, and so has none while that is hidden. */
function titleFromHeading(hook: { doneEach(callback: () => void): void }): void {
  hook.doneEach(() => {
    const heading = document.querySelector('article h1')?.textContent ?? manualName;
    document.title = heading === manualName ? manualName : `${heading} · ${manualName}`;
  });
}

function keyBindings() {
  const withModifier = ['meta+k', 'ctrl+k'];
  if (preferences().singleKeys !== false)
    return { focusSearch: { bindings: ['/', ...withModifier], callback: focusSearch } };
  // Docsify binds the backslash by default.
  return { focusSearch: { bindings: withModifier, callback: focusSearch }, toggleSidebar: {} };
}

Object.assign(window, {
  $docsify: {
    name: manualName,
    nameLink: '#/',
    // GitHub Pages omits names that start with an underscore, as Docsify's defaults do.
    loadSidebar: 'sidebar.md',
    // Docsify would otherwise request a sidebar from each page's folder.
    alias: { '/.*/sidebar.md': '/sidebar.md' },
    notFoundPage: 'not-found.md',
    subMaxLevel: 2,
    auto2top: true,
    // Emoji would be loaded from GitHub.
    noEmoji: true,
    keyBindings: keyBindings(),
    plugins: [
      scrollOnHashChange,
      keepNamesWhole,
      keepCodeUntranslated,
      titleFromHeading,
      (hook: { doneEach(callback: () => void): void }) => hook.doneEach(searchForAddress),
      (hook: { mounted(callback: () => void): void }) => hook.mounted(mountSearch),
      (hook: { mounted(callback: () => void): void }) => hook.mounted(unnestSidebarToggle),
    ],
  },
});

// If the browser refuses, the manual works online only.
navigator.serviceWorker?.register('service-worker.js').catch(() => {});
