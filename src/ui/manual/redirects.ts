// Keeps the manual's released URLs working.

import { movedPages } from './moved-pages.ts';
import { movedSections } from './moved-sections.ts';

/** The current location of a hash such as `#/etcd?id=leases`, or undefined if it has not moved. */
export function redirectFor(hash: string): string | undefined {
  const [path = '', query] = hash.replace(/^#\/?/, '').split('?');
  const page = path.replace(/\.md$/, '');
  const anchor = new URLSearchParams(query).get('id');
  const anchorQuery = anchor ? `?id=${anchor}` : '';

  const movedSection = movedSections.get(page + anchorQuery);
  if (movedSection) return `#/${movedSection}`;

  const movedPage = movedPages.get(page);
  if (movedPage) return `#/${movedPage}${anchorQuery}`;
  return undefined;
}
