// Resolves the links of a handout, for the page and for `drydock check`.

import { entryFileOf } from '../courses/entry-file.ts';
import { resolveCoursePath } from '../courses/paths.ts';
import { pictureName } from '../killercoda/pictures.ts';

const loopbackHost = /^(localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1\])$/;

/** A folder stands for its README, or else for its first file. */
export function linkedFile(href: string, from: string, names: readonly string[]): string | undefined {
  const path = resolveCoursePath(href.startsWith('/') ? '' : `${from}/../`, pictureName(href));
  if (path === undefined || names.includes(path)) return path;
  return entryFileOf(path === '.' ? names : names.filter((name) => name.startsWith(`${path}/`)));
}

/** The URL with the host "localhost", if it names a port of the student's machine. The terminal has those ports. */
export function localUrl(href: string): URL | undefined {
  if (!/^https?:/i.test(href) || !URL.canParse(href)) return undefined;
  const url = new URL(href);
  if (!loopbackHost.test(url.hostname)) return undefined;
  url.hostname = 'localhost';
  return url;
}
