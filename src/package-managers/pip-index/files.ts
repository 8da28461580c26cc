// Reads a project's page in a Python index (PEP 503 and 691), and tells which of its files the python image can use.

import { packageOrigins, packageRefusal } from '../../base/lib/http/package-registries.ts';
import { isObject } from '../../base/lib/is-object.ts';

/** A file in a package index, as in PEP 691. */
export interface PythonFile {
  filename: string;
  url: string;
  hashes: { sha256?: string | undefined };
  'requires-python'?: string | undefined;
  yanked?: boolean | string | undefined;
}

const pythonMinor = 13;
export const pythonTarget = `Python 3.${pythonMinor} on linux/386`;

export const normalizeName = (name: string): string => name.toLowerCase().replace(/[-_.]+/g, '-');

export const isWheel = ({ filename }: PythonFile): boolean => filename.endsWith('.whl');

const sourceFilename = /^.*-(?<version>\d.*?)\.(tar\.\w+|tgz|zip)$/;
const pythonTag = /^(?<implementation>py|cp)3(?<wanted>\d*)$/;

export function versionOf(file: PythonFile): string {
  // A wheel is named PROJECT-VERSION[-BUILD]-PYTHON-ABI-PLATFORM.whl.
  if (isWheel(file)) return file.filename.split('-')[1] ?? '';
  return sourceFilename.exec(file.filename)?.groups?.version ?? '';
}

export const fitsPlatform = ({ filename }: PythonFile): boolean =>
  /[-.](any|linux_i686|manylinux\w+_i686)\./.test(filename);

/** A wheel whose tags (PEP 425) match. pip checks them again, exactly. */
export function isUsableWheel(file: PythonFile): boolean {
  const [pythons = '', abi] = file.filename.split('-').slice(-3);
  const fitsPython = pythons.split('.').some((tag) => {
    const { implementation, wanted } = pythonTag.exec(tag)?.groups ?? {};
    const runsOnNewer = implementation === 'py' || abi === 'abi3';
    return runsOnNewer ? Number(wanted) <= pythonMinor : Number(wanted) === pythonMinor;
  });
  const isFreeThreaded = abi?.endsWith('t');
  return isWheel(file) && fitsPython && !isFreeThreaded && fitsPlatform(file);
}

const entities = new Map(Object.entries({ lt: '<', gt: '>', amp: '&', quot: '"' }));
const entityPattern = /&(?:#(x?[\da-f]+)|(\w+));/gi;
/** It also matches an unclosed tag, without `end`, so that no text is scanned twice. */
const anchorPattern = /<a\s(?<attributes>(?:"[^"]*"|'[^']*'|[^<>"']+){0,200})(?<end>>?)/gi;
const attributePattern = /(?<name>[\w-]+)(?:=(?:"(?<double>[^"]*)"|'(?<single>[^']*)'|(?<bare>\S*)))?/g;

function unescapeHtml(text: string): string {
  return text.replace(entityPattern, (entity, code, name) => {
    // The zero turns "x3e" into a hexadecimal literal, and does not change a decimal one.
    if (code) return String.fromCharCode(Number(`0${code}`));
    return entities.get(name) ?? entity;
  });
}

function parseAttributes(text: string): Record<string, string> {
  const attributes: Record<string, string> = {};
  for (const match of text.matchAll(attributePattern)) {
    const { name = '', double, single, bare } = match.groups ?? {};
    attributes[name.toLowerCase()] = unescapeHtml(double ?? single ?? bare ?? '');
  }
  return attributes;
}

/** A yanked file has the attribute `data-yanked`, whose value may give a reason. */
function parseYanked(attribute: string | undefined): boolean | string {
  if (attribute === undefined) return false;
  return attribute === '' ? true : attribute;
}

function filenameOf(url: string): string {
  const [path = ''] = url.split('?', 1);
  try {
    return decodeURIComponent(path.slice(path.lastIndexOf('/') + 1));
  } catch {
    return '';
  }
}

function parseHtml(text: string): PythonFile[] {
  const files: PythonFile[] = [];
  for (const { groups } of text.matchAll(anchorPattern)) {
    if (!groups?.end) continue;
    const attributes = parseAttributes(groups.attributes ?? '');
    const [url = '', fragment = ''] = (attributes.href ?? '').split('#', 2);
    const file = {
      filename: filenameOf(url),
      url,
      hashes: { sha256: /^sha256=(\w+)/.exec(fragment)?.[1] },
      'requires-python': attributes['data-requires-python'],
      yanked: parseYanked(attributes['data-yanked']),
    };
    if (isDistribution(file)) files.push(file);
  }
  if (files.length === 0) throw new Error('no links to packages');
  return files;
}

const stringOrNone = (value: unknown) => (typeof value === 'string' ? value : undefined);

function parseJson(text: string): PythonFile[] {
  const { files } = JSON.parse(text);
  if (!Array.isArray(files)) throw new Error('no list of files');
  const listed = files.filter(isObject).map((file) => ({
    filename: stringOrNone(file.filename) ?? '',
    url: stringOrNone(file.url) ?? '',
    hashes: { sha256: isObject(file.hashes) ? stringOrNone(file.hashes.sha256) : undefined },
    'requires-python': stringOrNone(file['requires-python']),
    yanked: typeof file.yanked === 'boolean' ? file.yanked : stringOrNone(file.yanked),
  }));
  return listed.filter(isDistribution);
}

/** No file system takes a longer name. */
const isDistribution = (file: PythonFile) => /^[\w.+!-]{1,255}$/.test(file.filename) && versionOf(file) !== '';

/**
 * Leaves out malformed entries, and files on other hosts than the registry's. Throws for another kind of page, such as
 * a captive portal's.
 */
export function parseProjectPage(text: string, base: string): PythonFile[] {
  const isJson = /^\s*\{/.test(text);
  const origins = [...packageOrigins, new URL(base).origin];
  const allowed: PythonFile[] = [];
  for (const file of isJson ? parseJson(text) : parseHtml(text)) {
    if (!URL.canParse(file.url, base)) continue;
    const url = new URL(file.url, base);
    if (!packageRefusal(url, origins)) allowed.push({ ...file, url: url.href });
  }
  return allowed;
}
