// Adapts the built page to a course without a rebuild: index.html, the web manifest and the service worker.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Course } from '../../lessons/courses/format.ts';
import { contentHash, contentOf, type SiteFiles } from './site-files.ts';

const escapeHtml = (text: string) => text.replace(/[&<>"]/g, (each) => `&#${each.charCodeAt(0)};`);

/** The course that an index.html loads. */
export function courseOfPage(html: string): { path: string; id: string } | undefined {
  const [, path, id] = /<meta name="drydock-course" content="(course\/\w+\.json)" data-id="([\w-]+)"/.exec(html) ?? [];
  return path && id ? { path, id } : undefined;
}

/** `path` is that of the published course. The service worker caches all of `offline`. */
export function pageFiles(
  site: string,
  { id, title, description }: Course,
  path: string,
  offline: SiteFiles,
): SiteFiles {
  const read = (name: string) => readFileSync(join(site, name), 'utf8');
  const html = read('index.html');
  if (courseOfPage(html)) throw new Error(`the page in ${site} already has a course`);
  // Replacement strings would interpret "$" in the teacher's text.
  const page = html
    .replace(/(?<=<meta name="description" content=")[^"]*/, (original) => escapeHtml(description) || original)
    .replace(
      /<title>.*<\/title>/,
      () => `<title>${escapeHtml(title)}</title>\n    <meta name="drydock-course" content="${path}" data-id="${id}" />`,
    );
  const manifest = {
    ...JSON.parse(read('manifest.webmanifest')),
    // An ID is relative to the origin, so courses would share it. The default is the site's URL.
    id: undefined,
    name: title,
    short_name: title,
    ...(description && { description }),
  };

  const [, json, code] = /^const release = ([^\n]+);\n(.+)/s.exec(read('service-worker.js')) ?? [];
  if (!json) throw new Error(`the page in ${site} is too old for courses: npm run build`);
  const built: { name: string; files: string[] } = JSON.parse(json);
  const hashes = [...offline.values()].map((source) => contentHash(contentOf(source)));
  const name = contentHash([built.name, page, ...hashes].join());
  const release = { ...built, name, page, files: [...offline.keys(), ...built.files] };
  return new Map([
    ['index.html', Buffer.from(page)],
    ['manifest.webmanifest', Buffer.from(JSON.stringify(manifest, null, 2))],
    ['service-worker.js', Buffer.from(`const release = ${JSON.stringify(release)};\n${code}`)],
  ]);
}
