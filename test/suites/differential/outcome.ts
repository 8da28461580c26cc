// What a script did, and how two such outcomes are compared.

import { createHash } from 'node:crypto';
import { structuredPatch } from 'diff';

export interface Outcome {
  code: number | null;
  /** See exit-codes.ts. */
  exitLog: string;
  stdout: string;
  stderr: string;
  /** The entries below the home directory, from `describeFile`. */
  files: string[];
  objects?: string;
}

/** Where both shells find the script. */
export const scriptPath = '/opt/script.sh';
export const timeout = 120_000;

/** `content` is a file's bytes or a symbolic link's target. */
export function describeFile(name: string, mode: number, content?: Uint8Array | string): string {
  if (typeof content === 'string') return `${name} -> ${content}\n`;
  const head = `${name}${content ? '' : '/'} ${(mode & 0o7777).toString(8)}\n`;
  // Archives hold modification times. A script compares one by listing or extracting it.
  if (!content || /\.(tar|tgz|gz|zip)$/.test(name)) return head;
  const text = new TextDecoder().decode(content);
  const isShown = content.length < 100_000 && !/[\0\ufffd]/.test(text);
  return `${head}${isShown ? text : createHash('sha256').update(content).digest('hex')}\n`;
}

/** Values that differ between any two clusters. */
const clusterValues: [RegExp, string][] = [
  [/\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?/g, 'TIME'],
  [/\w{3}(, \d\d \w{3} \d{4}| \w{3} [ \d]\d) \d\d:\d\d:\d\d/g, 'TIME'],
  [/^([IWE])\d{4} [\d:.]+ +\d+ \S+\]/gm, '$1 LOG]'],
  [/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g, 'UID'],
  [/(resourceVersion\\?"?: ?\\?")\d+/g, '$1N'],
  [/127\.0\.0\.1:\d+/g, 'SERVER'],
  [/\b10\.(9[6-9]|1[01]\d|244)(\.\d+){2} */g, 'IP '],
  [/\b3[0-2]\d{3}\b/g, 'NODEPORT'],
  [/-(?!https)[bcdfghjklmnpqrstvwxz24-9]{5}\b/g, '-SUFFIX'],
  [/(?<= {2})(\d+m)?\d+s\b */g, 'AGE '],
  [/(LIVE|MERGED|kubectl-edit)-\w+/g, '$1'],
  [/(?<=\b(CLUSTER-IP|IP|AGE)) +/g, ' '],
];

function partsOf({ code, exitLog, stdout, stderr, files, objects }: Outcome): [name: string, text: string][] {
  // Bash names the script and the line in its errors; the terminal does not.
  const plain = (text: string) =>
    text.replace(/^(\/opt\/script\.sh|bash|environment): /gm, '').replace(/^((\S+: )?)line \d+: /gm, '$1');
  const mask = (text: string) =>
    objects === undefined ? text : clusterValues.reduce((rest, [value, name]) => rest.replace(value, name), text);
  const parts = {
    'exit code': `${code}\n`,
    'failed commands': exitLog,
    stdout,
    stderr,
    files: [...files].sort().join(''),
    objects: objects ?? '',
  };
  return Object.entries(parts).map(([name, text]) => [name, mask(name === 'objects' ? text : plain(text))]);
}

/** A diff for each part that differs, with "-" for the real tools and "+" for Drydock. */
export function differences(real: Outcome, ours: Outcome): string[] {
  const actual = new Map(partsOf(ours));
  return partsOf(real).flatMap(([name, expected]) => {
    const { hunks } = structuredPatch('', '', expected, actual.get(name) ?? '', '', '', { context: 1 });
    return hunks.length > 0 ? [[`${name}:`, ...hunks.flatMap(({ lines }) => lines)].join('\n')] : [];
  });
}
