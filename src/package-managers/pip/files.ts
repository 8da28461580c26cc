// Reads a project's page in a Python index (PEP 503 and 691), and tells which of its files the python image can use.

import { packageOrigins, packageRefusal } from '../../lib/http/package-registries.ts';

/** As in PEP 691. */
export interface PythonFile {
  filename: string;
  url: string;
  hashes: { sha256?: string | undefined };
  'requires-python'?: string | undefined;
  yanked?: boolean | string | undefined;
}

const minor = 13;
export const pythonTarget = `Python 3.${minor} on linux/386`;

export const normalizeName = (name: string): string => name.toLowerCase().replace(/[-_.]+/g, '-');

export const isWheel = ({ filename }: PythonFile): boolean => filename.endsWith('.whl');

export const versionOf = (file: PythonFile): string =>
  (isWheel(file) ? file.filename.split('-')[1] : /.*-(\d.*?)\.(tar\.\w+|tgz|zip)$/.exec(file.filename)?.[1]) ?? '';

export const fitsPlatform = ({ filename }: PythonFile): boolean =>
  /[-.](any|linux_i686|manylinux\w+_i686)\./.test(filename);

/** A wheel whose tags (PEP 425) match. pip checks them again, exactly. */
export function isUsableWheel(file: PythonFile): boolean {
  const [pythons = '', abi] = file.filename.split('-').slice(-3);
  const fitsPython = pythons.split('.').some((tag) => {
    const [, implementation, wanted] = /^(py|cp)3(\d*)$/.exec(tag) ?? [];
    return implementation === 'py' || abi === 'abi3' ? Number(wanted) <= minor : Number(wanted) === minor;
  });
  return isWheel(file) && fitsPython && !abi?.endsWith('t') && fitsPlatform(file);
}

const entities: Record<string, string> = { lt: '<', gt: '>', amp: '&', quot: '"' };
const unescapeHtml = (text: string) =>
  text.replace(/&(?:#(x?[\da-f]+)|(\w+));/gi, (all, code, name) =>
    code ? String.fromCharCode(Number(`0${code}`)) : (entities[name] ?? all),
  );

function parseHtml(text: string): PythonFile[] {
  return [...text.matchAll(/<a\s((?:"[^"]*"|'[^']*'|[^<>"'])*)>/gi)].map(([, tag = '']) => {
    const attributes = Object.fromEntries(
      [...tag.matchAll(/([\w-]+)(?:=(?:"([^"]*)"|'([^']*)'|(\S*)))?/g)].map(([, name = '', ...value]) => [
        name.toLowerCase(),
        unescapeHtml(value.join('')),
      ]),
    );
    const [url = '', fragment = ''] = (attributes.href ?? '').split('#');
    return {
      filename: decodeURIComponent(url.replace(/\?.*/, '').replace(/.*\//, '')),
      url,
      hashes: { sha256: /^sha256=(\w+)/.exec(fragment)?.[1] },
      'requires-python': attributes['data-requires-python'],
      yanked: 'data-yanked' in attributes && (attributes['data-yanked'] || true),
    };
  });
}

/** Leaves out files on other hosts than the registry's. Throws for another kind of page, such as a captive portal's. */
export function parseProjectPage(text: string, base: string): PythonFile[] {
  const isJson = /^\s*\{/.test(text);
  const listed: PythonFile[] = isJson ? JSON.parse(text).files : parseHtml(text);
  const files = listed.filter((file) => /^[\w.+!-]+$/.test(file.filename) && versionOf(file));
  if (!isJson && files.length === 0) throw new Error('no links to packages');
  const origins = [...packageOrigins, new URL(base).origin];
  return files.flatMap(({ filename, url: link, hashes, yanked, 'requires-python': python }) => {
    const url = new URL(link, base);
    if (packageRefusal(url, origins)) return [];
    return { filename, url: url.href, hashes: { sha256: hashes.sha256 }, yanked, 'requires-python': python };
  });
}
