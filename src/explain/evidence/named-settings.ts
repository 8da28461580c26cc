// The variables, mounts and arguments of a container that its log lines name.

import { isWithin } from '../../base/files/path.ts';
import { occursBetween } from '../diagnose/containers/error-lines.ts';
import type { ContainerView, Mount, Variable } from '../diagnose/containers/view.ts';
import type { FieldObservation, LogLine } from '../observation.ts';

const maxSettings = 6;
/** A shorter value may occur in a message by chance. */
const minValueLength = 3;
const commonValue = /^(?:true|false|yes|off|none|null|error|warn(?:ing)?|info|debug|[45]\d\d)$/i;
const loginError = /password|authenticat|access denied for user|WRONGPASS|NOAUTH/i;
const loginName = /PASS|PWD|USER/i;
const urlWithLogin = /:\/\/[^/]*@/;
const hostInAddress = /^(?:\w[\w+:]*:\/\/)?(?:[^/]*@)?(?<host>[\w.-]+)(?::\d+|\/|$)/;
const pathInText = /(?:\.{1,2}|[\w-]+)?(?:\/[\w.@+-]+)+/g;
const loopback = /^(?:localhost|127\.0\.0\.1)$/;

/** Whether `text` has `word` with no letter, digit, hyphen or underscore next to it. */
function mentions(text: string, word: string): boolean {
  if (word.length < minValueLength || commonValue.test(word)) return false;
  return occursBetween(text, word, /(?<![\w-])$/, /^(?![\w-])/);
}

function mentionsHost(text: string, value: string): boolean {
  const isAddress = /[:/]/.test(value) || loopback.test(value);
  const host = isAddress ? hostInAddress.exec(value)?.groups?.host : undefined;
  if (!host) return false;
  if (loopback.test(host)) return /localhost|127\.0\.0\.1|::1\b/.test(text);
  return mentions(text, host) || text.includes(`"${host}"`) || text.includes(`'${host}'`);
}

function isNamed(text: string, { name, value = '', from, isSecret }: Variable): boolean {
  if (name !== 'PATH' && mentions(text, name)) return true;
  // Images set many variables to paths and versions that messages repeat for other reasons.
  if (from === 'image') return false;
  if (from === 'Service') return text.includes(value);
  if (loginError.test(text) && (loginName.test(name) || urlWithLogin.test(value))) return true;
  // Listing a secret variable because of its whole value would reveal that value.
  return mentionsHost(text, value) || (!isSecret && mentions(text, value.trim()));
}

/** A mount is named by a path in it, or by the directory that it is mounted in. */
function isMountNamed(paths: readonly string[], { mountPath }: Mount): boolean {
  const parent = mountPath.replace(/\/[^/]+\/?$/, '');
  return paths.some((path) => isWithin(path, mountPath.replace(/\/$/, '')) || path === parent);
}

function pathsIn(text: string, workingDirectory: string): string[] {
  const absolute = (path: string) => (path.startsWith('/') ? path : `${workingDirectory}/${path.replace(/^\.\//, '')}`);
  return (text.match(pathInText) ?? []).map((path) => absolute(path.replace(/\.$/, '')));
}

export async function namedSettings(view: ContainerView, lines: readonly LogLine[]): Promise<FieldObservation[]> {
  const text = lines.map((line) => line.text).join('\n');
  if (!text) return [];
  const { command = [], args = [], workingDir } = view.spec;
  const [variables, mounts, inspected] = await Promise.all([view.variables(), view.mounts(), view.inspect()]);
  const workingDirectory = (workingDir ?? inspected?.workingDirectory ?? '').replace(/\/$/, '');
  const paths = pathsIn(text, workingDirectory);
  const namesArgument = (argv: readonly string[]) =>
    argv.some((argument) => argument.split('=').some((part) => mentions(text, part)));

  return [
    ...variables.filter((variable) => isNamed(text, variable)).map(({ field }) => field),
    ...mounts.filter((mount) => isMountNamed(paths, mount)).map(({ field }) => field),
    ...(namesArgument(command) ? [view.field('command')] : []),
    ...(namesArgument(args) ? [view.field('args')] : []),
  ].slice(0, maxSettings);
}
