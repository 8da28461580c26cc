// Adapts the built page to a site without a rebuild: index.html, the web manifest and the service worker.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { reportUrlMeta } from '../../base/lib/report-url.ts';
import type { Course } from '../../lessons/courses/format.ts';
import { contentHash, contentOf, type SiteFiles } from './site-files.ts';

const courseMeta = /<meta name="drydock-course" content="(?<path>course\/\w+\.json)" data-id="(?<id>[\w-]+)"/;
const serviceWorkerParts = /^const release = (?<json>[^\n]+);\n(?<code>.+)/s;

const escapeHtml = (text: string) => text.replace(/[&<>"]/g, (each) => `&#${each.charCodeAt(0)};`);

/** The course that an index.html loads. */
export function courseOfPage(html: string): { path: string; id: string } | undefined {
  const { path, id } = courseMeta.exec(html)?.groups ?? {};
  return path && id ? { path, id } : undefined;
}

/** The address for bug reports that an index.html names. */
export function reportUrlOfPage(html: string): string | undefined {
  const meta = new RegExp(`<meta name="${reportUrlMeta}" content="(?<url>[^"]+)"`);
  const escaped = meta.exec(html)?.groups?.['url'];
  return escaped?.replaceAll('&#38;', '&');
}

// Replacement strings would interpret "$" in the publisher's text.
const withMeta = (html: string, attributes: string) =>
  html.replace('</title>', () => `</title>\n    <meta ${attributes} />`);

const withReportUrl = (html: string, url: string | undefined) =>
  url ? withMeta(html, `name="${reportUrlMeta}" content="${escapeHtml(url)}"`) : html;

const readBuilt = (site: string, name: string) => readFileSync(join(site, name), 'utf8');

/** The page, and a service worker that caches it along with all of `offline`. */
function releaseFiles(site: string, page: string, offline: SiteFiles): SiteFiles {
  const { json, code } = serviceWorkerParts.exec(readBuilt(site, 'service-worker.js'))?.groups ?? {};
  if (!json) throw new Error(`the page in ${site} is too old: npm run build`);
  const built: { name: string; files: string[] } = JSON.parse(json);
  const hashes = [...offline.values()].map((source) => contentHash(contentOf(source)));
  const name = contentHash([built.name, page, ...hashes].join());
  const release = { ...built, name, page, files: [...offline.keys(), ...built.files] };
  return new Map([
    ['index.html', Buffer.from(page)],
    ['service-worker.js', Buffer.from(`const release = ${JSON.stringify(release)};\n${code}`)],
  ]);
}

/** For a site without a course. */
export const plainPageFiles = (site: string, reportUrl: string): SiteFiles =>
  releaseFiles(site, withReportUrl(readBuilt(site, 'index.html'), reportUrl), new Map());

/** `path` is that of the published course. The service worker caches all of `offline`. */
export function pageFiles(
  site: string,
  { id, title, description, reportUrl }: Course,
  path: string,
  offline: SiteFiles,
): SiteFiles {
  const html = readBuilt(site, 'index.html');
  if (courseOfPage(html)) throw new Error(`the page in ${site} already has a course`);
  const named = html
    .replace(/(?<=<meta name="description" content=")[^"]*/, (original) => escapeHtml(description) || original)
    .replace(/<title>.*<\/title>/, () => `<title>${escapeHtml(title)}</title>`);
  const page = withMeta(withReportUrl(named, reportUrl), `name="drydock-course" content="${path}" data-id="${id}"`);
  const manifest = {
    ...JSON.parse(readBuilt(site, 'manifest.webmanifest')),
    // An ID is relative to the origin, so courses would share it. The default is the site's URL.
    id: undefined,
    name: title,
    short_name: title,
    ...(description && { description }),
  };
  const files = releaseFiles(site, page, offline);
  files.set('manifest.webmanifest', Buffer.from(JSON.stringify(manifest, null, 2)));
  return files;
}
