// Replaces the loading screen with the cause if the page's own script does not load.
// scripts/lib/boot-error.ts inlines this, so that it runs whatever the host does to other files.

import { scriptProblem } from '../../base/env/script-problem.ts';

async function explain(entry: string): Promise<void> {
  const imports = [...document.querySelectorAll<HTMLLinkElement>('link[rel=modulepreload]')].map(({ href }) => href);
  const problems = await Promise.all(
    [entry, ...imports].map(async (url) => {
      const cause = await scriptProblem(url);
      return cause && `${url.replace(/.*\//, '')}: ${cause}.`;
    }),
  );
  const element = (tag: string, properties: object) => Object.assign(document.createElement(tag), properties);
  document.querySelector('#app > .boot')?.replaceChildren(
    element('strong', { textContent: 'Drydock could not be loaded' }),
    element('span', {
      role: 'alert',
      textContent: problems.find(Boolean) ?? 'A download failed, but the host responds again.',
    }),
    element('span', {
      textContent: 'Nothing that you saved is lost. If a reload does not help, tell the site’s owner.',
    }),
    element('button', { className: 'btn', textContent: 'Reload', onclick: () => location.reload() }),
  );
}

// Load errors do not bubble. Hosts and extensions add scripts, which the CSP or an ad blocker may refuse.
addEventListener(
  'error',
  ({ target }) => {
    const assets = new URL('assets/', document.baseURI).href;
    if (target instanceof HTMLScriptElement && target.src.startsWith(assets)) void explain(target.src);
  },
  { capture: true },
);
