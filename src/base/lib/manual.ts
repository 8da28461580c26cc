// Links to the manual. Pass literals: test/compatibility/docs.test.ts finds them and checks each page and anchor.

/** A page's path in docs/, with an optional anchor. */
export type ManualSection = `${string}.md` | `${string}.md#${string}`;

/** Captures the URL of the folder that contains assets/. */
const assetUrl = /^(.+\/)assets\/[^/]+$/;

/** A base for URLs within this site. Undefined outside a browser. */
export function siteUrl(): string | undefined {
  if (typeof document !== 'undefined') return document.baseURI;
  if (typeof location === 'undefined') return undefined;
  // A worker's script is in the site's assets/, except on the dev server, which serves the site at its root.
  return assetUrl.exec(location.href)?.[1] ?? location.origin;
}

/** The section's URL in this site or, outside a browser, its path in the repository. */
export function manualUrl(section: ManualSection): string {
  const site = siteUrl();
  if (!site) return `docs/${section}`;
  const route = section.replace(/(^README)?\.md/, '').replace('#', '?id=');
  return new URL(`docs/#/${route}`, site).href;
}
