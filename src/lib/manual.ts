// Links to the manual. Pass literals: test/compatibility/docs.test.ts finds them and checks each page and anchor.

/** A page of docs/, with an optional anchor. */
export type ManualSection = `${string}.md` | `${string}.md#${string}`;

/** The section's URL in this site or, outside a page, its path in the repository. */
export function manualUrl(section: ManualSection): string {
  if (typeof document === 'undefined') return `docs/${section}`;
  const route = section.replace(/(^README)?\.md/, '').replace('#', '?id=');
  return new URL(`docs/#/${route}`, document.baseURI).href;
}
