// Finds the commands, images, downloads and installers that a scenario needs, without running it. Names that are
// computed at run time are not found.

import { describeInstaller, findInstaller, isKnownRepository } from '../../addons/installer-registry.ts';
import { attempt } from '../../base/lib/errors.ts';
import { isUnder, scenarioDomains } from '../../base/lib/http/restricted-egress.ts';
import { nodesOf, wordsOf } from '../../base/lib/shell-commands.ts';
import type { Lesson } from '../format/format.ts';
import { imagePattern } from '../format/image-names.ts';
import { scriptsOf } from './scenario.ts';
import { codeOf, isShell, textOf } from './text.ts';

export interface Available {
  hasCommand(name: string): boolean;
  /** Undefined if the list of images could not be loaded. */
  hasImage: ((reference: string) => boolean) | undefined;
}

export interface Requirements {
  missingCommands: string[];
  missingImages: string[] | undefined;
  /** Internet hosts in the scenario's scripts that the sandbox can reach. */
  hosts: string[];
  /** Internet hosts in its scripts that the sandbox cannot reach. */
  blockedHosts: string[];
  /** For each well-known installer that the scenario uses, a description of how Drydock handles it. */
  installers: string[];
}

const wrappers = /^(sudo|nohup|time|timeout|env|exec|watch)$/;
const flagNumberOrAssignment = /^[-\d]|=/;

/** Skips wrappers and their arguments, such as `sudo -u app` or `timeout 5`. */
function withoutWrappers(words: string[]): string[] {
  const isPrefix = (word: string, at: number) => {
    if (wrappers.test(word)) return true;
    if (at === 0) return false;
    return flagNumberOrAssignment.test(word) || words[at - 1] === '-u';
  };
  const start = words.findIndex((word, at) => !isPrefix(word, at));
  return words.slice(start);
}

/** The words of each simple command, and the names of functions and aliases. */
function scan(scripts: readonly string[]): { commands: string[][]; defined: Set<string> } {
  const commands: string[][] = [];
  const defined = new Set<string>();
  // A script that is too deeply nested is skipped. The shell reports this when it runs the script.
  for (const node of scripts.flatMap((script) => attempt(() => nodesOf(script)) ?? [])) {
    if (node.type === 'Function') defined.add(node.name.value);
    if (node.type !== 'Command' || !node.name) continue;
    const words = wordsOf(node);
    if (words[0] === 'alias') defined.add(words[1]?.split('=')[0] ?? '');
    commands.push(withoutWrappers(words));
  }
  return { commands, defined };
}

/** The first group of every match in the texts. */
const matches = (texts: readonly string[], pattern: RegExp) =>
  texts.flatMap((text) => [...text.matchAll(pattern)].map(([, found = '']) => found));
const sorted = (names: readonly string[]) => [...new Set(names)].sort();

/** Names that labs give to their own Services and routes. */
const clusterHosts = /\.(example\.\w+|local|svc|nip\.io|sslip\.io)$/;
/** The name that a build gives to an image or a stage. */
const builtImage = /(?: -t| --tag| AS)[ =]["']?([\w./:-]+)/g;
const commentOrEcho = /^[ \t]*(#|echo ).*/gm;
const shellWord = /([^\s"'`|;()<>=]+)/g;
const shellShebang = /^#!.*sh\b/;
const commandName = /^[a-z][\w.+-]*$/;
const httpsHost = /https:\/\/([\w-]+\.[\w.-]*[a-z])/g;
/** Only common top-level domains count: http://web.shop is probably a Service. */
const plainHttpHost = /http:\/\/([\w.-]+\.(?:com|org|net|io))(?![\w.-])/g;

/** The words that may be URLs or paths. */
function locationsIn(scripts: string[]): string[] {
  const code = scripts.map((text) => text.replace(commentOrEcho, ''));
  return matches(code, shellWord).filter((word) => word.includes('/'));
}

const isAllowedHost = (host: string) => isUnder(scenarioDomains, host);

function needsDownload(url: string): boolean {
  const installer = findInstaller(url);
  if (installer) return Boolean(installer.isFallback);
  const host = url.split('/')[2] ?? '';
  // A known repository is still requested, but is not needed.
  return !isKnownRepository(url) || isAllowedHost(host);
}

/** The charts that helm commands name, as REPOSITORY/NAME. */
function chartsOf(commands: readonly string[][]): string[] {
  const calls = commands.filter(([name]) => name === 'helm');
  const repositories = new Map<string, string | undefined>();
  for (const words of calls) {
    if (words[1] !== 'repo') continue;
    // helm repo add NAME URL
    const [name, url] = words.filter((word) => !word.startsWith('-')).slice(3);
    if (name) repositories.set(name, url);
  }
  const expandRepository = (word: string) => word.replace(/^[^/]+(?=\/)/, (name) => repositories.get(name) ?? name);
  return calls.flatMap((words) => {
    const repository = /--repo[= ](\S+)/.exec(words.join(' '))?.[1];
    return words.map((word) => (repository ? `${repository}/${word}` : expandRepository(word)));
  });
}

export function requirementsOf({ killercoda, steps }: Lesson, { hasCommand, hasImage }: Available): Requirements {
  const assets = killercoda?.assets.filter(({ binary }) => !binary) ?? [];
  const scripts = [
    ...(killercoda ? scriptsOf(killercoda) : []),
    ...assets.filter(({ path, text }) => path.endsWith('.sh') || shellShebang.test(text)),
  ].map(({ text }) => text);
  const code = steps.flatMap((step) => codeOf(textOf(step)));
  const blocks = code.filter(isShell).map(({ text }) => text);
  const { commands, defined } = scan([...scripts, ...blocks]);
  for (const { path } of assets) defined.add(path.slice(path.lastIndexOf('/') + 1));
  const names = commands.map(([name = '']) => name).filter((name) => commandName.test(name) && !defined.has(name));
  // The shell's git can only clone.
  const needsFullGit = commands.some(([name, ...args]) => name === 'git' && !args.includes('clone'));

  const texts = [...scripts, ...[...assets, ...code].map(({ text }) => text)];
  const built = new Set(['scratch', ...matches(texts, builtImage)]);
  const images = sorted(matches(texts, imagePattern)).filter((image) => !built.has(image));

  const locations = [...locationsIn([...scripts, ...blocks]), ...chartsOf(commands)];
  const installers = locations.map((location) => findInstaller(location)).filter((each) => each !== undefined);
  const urls = locationsIn(scripts).filter(needsDownload);
  const hostsIn = (pattern: RegExp) => matches(urls, pattern).filter((host) => !clusterHosts.test(host));
  const hosts = sorted(hostsIn(httpsHost));
  // Plain HTTP always needs approval.
  const plainHosts = hostsIn(plainHttpHost);
  return {
    missingCommands: sorted(names).filter((name) => !hasCommand(name) || (name === 'git' && needsFullGit)),
    missingImages: hasImage && images.filter((image) => !hasImage(image)),
    hosts: hosts.filter(isAllowedHost),
    blockedHosts: sorted([...hosts.filter((host) => !isAllowedHost(host)), ...plainHosts]),
    installers: [...new Set(installers)].map(describeInstaller),
  };
}
