// Chooses the Debian mirrors and proxies, from the environment and from apt's configuration if this machine has one.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { debianArchive, packageRegistries } from '../../src/base/lib/http/package-registries.ts';

export interface MirrorSettings {
  /** Base URLs, tried in order. */
  mirrors: string[];
  httpProxy: string;
  httpsProxy: string;
  noProxy: string;
}

const defaultMirror = packageRegistries.debian;

/** Configuration may be missing, or readable by root only. */
function ifReadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

const readConfig = (path: string) =>
  ifReadable(() => readFileSync(path, 'utf8'))?.replace(/^[ \t]*(#|\/\/).*\n?/gm, '') ?? '';

const filesIn = (directory: string, pattern: RegExp) =>
  (ifReadable(() => readdirSync(directory)) ?? [])
    .filter((name) => pattern.test(name))
    .sort()
    .map((name) => join(directory, name));

const debianSuite = /\s(?:buster|bullseye|bookworm|trixie|forky|duke|sid|testing|unstable)\s/;

/** Mirrors of Debian's main archive in a sources file, in one-line or deb822 format. */
function mirrorsIn(text: string): string[] {
  const sources = text.match(/^\s*deb\s.*/gm) ?? text.split(/\n\s*\n/);
  return sources
    .filter((source) => /\smain(\s|$)/.test(source) && !/^Enabled:\s*no/im.test(source))
    .filter((source) => debianSuite.test(`${source}\n`) || /\/debian\/?\s/.test(source))
    .flatMap((source) => source.replace(/mirror\+file:(\S+)/g, (_, list) => readConfig(list)).split(/\s+/))
    .filter((word) => /^https?:\/\//.test(word));
}

export function mirrorSettings(env: NodeJS.ProcessEnv = process.env, apt = '/etc/apt'): MirrorSettings {
  const chosen = env['DRYDOCK_DEBIAN_MIRROR'];
  if (chosen && !(/^https?:\/\//.test(chosen) && URL.canParse(chosen)))
    throw new Error(`DRYDOCK_DEBIAN_MIRROR must be an http or https URL, such as ${defaultMirror}`);
  const sources = [join(apt, 'sources.list'), ...filesIn(join(apt, 'sources.list.d'), /\.(list|sources)$/)];
  const mirrors = chosen ? [chosen] : [...sources.map(readConfig).flatMap(mirrorsIn), defaultMirror, debianArchive];

  const config = [...filesIn(join(apt, 'apt.conf.d'), /^[\w-]+$|\.conf$/), join(apt, 'apt.conf')]
    .map(readConfig)
    .join('\n');
  const variable = (name: string) => env[name] || env[name.toUpperCase()] || '';
  const proxy = (scheme: string) => {
    const setting = new RegExp(`Acquire::${scheme}(?:::|\\s*\\{\\s*)Proxy\\s+"(http[^"]+)"`, 'gi');
    const url = variable(`${scheme}_proxy`) || [...config.matchAll(setting)].at(-1)?.[1] || '';
    return url === '' || url.includes('://') ? url : `http://${url}`;
  };
  return {
    mirrors: [...new Set(mirrors.map((url) => url.replace(/\/+$/, '')))],
    httpProxy: proxy('http'),
    httpsProxy: proxy('https'),
    noProxy: variable('no_proxy'),
  };
}
