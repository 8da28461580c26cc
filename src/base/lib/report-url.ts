// The address that a site names for bug reports. `drydock export` writes it into index.html, where Help reads it.

import { attempt } from './errors.ts';

export const reportUrlMeta = 'drydock-report-url';

/** Undefined unless this is an https URL without credentials, or a mailto URL with a recipient. */
export function parseReportUrl(text: string): URL | undefined {
  const url = attempt(() => new URL(text));
  if (url?.protocol === 'https:') return url.username || url.password ? undefined : url;
  return url?.protocol === 'mailto:' && /^[^\s/@]+@\S+$/.test(url.pathname) ? url : undefined;
}

/** The error for a text that `parseReportUrl` rejects. `name` is that of the flag or key. */
export function reportUrlProblem(name: string, text: string): string {
  if (/^https:\/\/[^/]*@/i.test(text)) return `${name} is published, so it must not contain a user name or password`;
  return `${name} must be an https://HOST/PATH or mailto:NAME@HOST address, but is ${text ? JSON.stringify(text) : 'empty'}`;
}
