// Reads unit files and their drop-ins, and expands ExecStart. See systemd.unit(5), systemd.service(5), systemd.exec(5).

import { basename, dirname } from '../../base/files/path.ts';
import { type NodeFiles, readTextFile } from '../../kubernetes/cri/node-files.ts';

export const adminUnitDirectory = '/etc/systemd/system';
/** The directories of unit files, in order of increasing precedence. */
export const unitDirectories = ['/usr/lib/systemd/system', adminUnitDirectory];

export const wantsLink = (unit: string) => `${adminUnitDirectory}/multi-user.target.wants/${unit}.service`;

export interface UnitFile {
  path: string;
  text: string;
}

const supportedKeys = new Map([
  ['Unit', ['Description', 'Documentation']],
  ['Service', ['ExecStart', 'Environment', 'EnvironmentFile', 'Restart', 'RestartSec']],
  ['Install', ['WantedBy']],
]);

/** The closing quote may be missing. */
const quotedValue = /^(?<quote>["'])(?<text>.*?)(?:\k<quote>|$)/;
const sectionHeader = /^\[.*\]$/;
const commentLine = /^\s*[#;]/;
const bareVariable = /^\$\w+$/;
const bracedVariable = /\$\{(\w+)\}/g;
const wordWithQuotes = /(?:"[^"]*"|'[^']*'|\S)+/g;
const quotedPart = /"[^"]*"|'[^']*'/g;

export async function listUnitPaths(files: NodeFiles): Promise<string[]> {
  const depth = 2;
  const entries = await Promise.all(unitDirectories.map((directory) => files.list(directory, depth)));
  return entries
    .flat()
    .filter(({ type }) => type === 'file')
    .map(({ path }) => path);
}

/** The unit file, then its drop-ins by name. Empty if there is no unit file. */
export function readUnitFiles(files: NodeFiles, paths: string[], unit: string): Promise<UnitFile[]> {
  const main = unitDirectories.map((each) => `${each}/${unit}.service`).findLast((path) => paths.includes(path));
  const dropIns = paths.filter((path) => basename(dirname(path)) === `${unit}.service.d` && path.endsWith('.conf'));
  // Of two drop-ins with the same name, the later one takes precedence.
  const effective = new Map(dropIns.map((path) => [basename(path), path]));
  const byName = [...effective].sort(([a], [b]) => (a < b ? -1 : 1));
  const selected = main ? [main, ...byName.map(([, path]) => path)] : [];
  return Promise.all(selected.map(async (path) => ({ path, text: await readTextFile(files, path) })));
}

/** All values of each key. An empty assignment clears the list. */
export function parseUnit(sources: UnitFile[], warn: (message: string) => void): Map<string, string[]> {
  const settings = new Map<string, string[]>();
  for (const { path, text } of sources) {
    let section = '';
    for (const { number, line } of logicalLines(text)) {
      const [key, value] = splitAssignment(line);
      const at = `${path}:${number}`;
      if (sectionHeader.test(line)) section = line.slice(1, -1);
      else if (!section) warn(`${at}: Assignment outside of section. Ignoring.`);
      else if (!key) warn(`${at}: Missing '=', ignoring line.`);
      else if (!supportedKeys.get(section)?.includes(key))
        warn(`${at}: Key '${key}' in section [${section}] is unknown or has no effect in Drydock, ignoring.`);
      else settings.set(key, value ? [...(settings.get(key) ?? []), value] : []);
    }
  }
  return settings;
}

/** Environment files are read at every start, so they need no daemon-reload. Throws if a required one is missing. */
export async function commandLine(files: NodeFiles, settings: Map<string, string[]>): Promise<string[]> {
  const variables = new Map(settings.get('Environment')?.flatMap(splitWords).map(splitAssignment));
  for (const path of settings.get('EnvironmentFile') ?? []) {
    const isOptional = path.startsWith('-');
    const text = await (isOptional ? readTextFile(files, path.slice(1)).catch(() => '') : readTextFile(files, path));
    for (const { line } of logicalLines(text)) {
      const [name, value] = splitAssignment(line);
      variables.set(name, value.replace(quotedValue, '$<text>'));
    }
  }

  const expand = (word: string): string[] => {
    if (bareVariable.test(word)) return splitWords(variables.get(word.slice(1)) ?? '');
    return [word.replace(bracedVariable, (_, name) => variables.get(name) ?? '')];
  };
  return splitWords(settings.get('ExecStart')?.[0] ?? '').flatMap(expand);
}

/** Numbered lines without comments, with continuations joined. */
function* logicalLines(text: string): Generator<{ number: number; line: string }> {
  let pending = '';
  for (const [index, raw] of `${text}\n`.split(/\r\n?|\n/).entries()) {
    if (commentLine.test(raw)) continue;
    const line = (pending + raw).trim();
    pending = line.endsWith('\\') ? `${line.slice(0, -1)} ` : '';
    if (line && !pending) yield { number: index + 1, line };
  }
}

function splitAssignment(line: string): [string, string] {
  const at = line.indexOf('=');
  return at < 0 ? ['', ''] : [line.slice(0, at).trim(), line.slice(at + 1).trim()];
}

function splitWords(text: string): string[] {
  const words = text.match(wordWithQuotes) ?? [];
  return words.map((word) => word.replace(quotedPart, (part) => part.slice(1, -1)));
}
