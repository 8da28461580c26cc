// Compares the environment variables that a program reads with those that its container defines.

import type { ConfigMap, Container, Pod } from '../../../api/generated/types.ts';
import { editDistance } from '../../../lib/edit-distance.ts';
import { argsOf, type ClusterReader } from '../../cluster-reader.ts';
import { code, type Finding, finding, nearName } from '../../explanation.ts';
import { howRead } from '../configuration.ts';
import { placeOf, type Read, readsIn, sourceLines } from './program.ts';
import { defectOf, isOwn, type Variable, variablesOf } from './variables.ts';

const setByKubernetes = /^(?:HOME|HOSTNAME|PATH)$|_SERVICE_|^KUBERNETES_/;
const settingSuffix = /^(?:HOST|PORT|PASS|USER|NAME|PATH)$/;
/** An error about an identifier in the program, or a line of source in a traceback. */
const aboutSourceCode = /^(?:Name|Reference)Error|^raise |^throw /;
const reportsUnset =
  /not set|unset|unbound|not defined|undefined|missing|required|must be set|KeyError|placeholder|(?:error|could not|cannot).*env\w* var/i;
/** A name in UPPER_SNAKE_CASE, or one that a shell or Python's KeyError reports. */
const variableInError =
  /\b(?!ERR_|SQLALCHEMY_)[A-Z][A-Z\d]*(?:_[A-Z\d]+)+\b|\w+(?=: (?:parameter|unbound))|(?<=^KeyError: ')[A-Z]{3,}(?=')/;

/** Escapes text for use in a regular expression. */
export const escaped = (text: string) => text.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&');

/** Whether `word` occurs in `text` other than as part of a longer name, such as a host name. */
export const hasWord = (text: string, word: string) =>
  new RegExp(`(?<![\\w.-])${escaped(word)}(?![\\w-]|\\.\\w)`).test(text);

/** `unset`: reads of variables that nothing defines. `unread`: defined names that the source never mentions. */
export async function environmentOf(reader: ClusterReader, pod: Pod, spec: Container) {
  const variables = await variablesOf(reader, pod, spec);
  const source = await sourceLines(reader, pod, spec);
  const reads = readsIn(source);
  const isSet = (name: string) => {
    if (variables.some((each) => each.name === name) || setByKubernetes.test(name)) return true;
    // The program or its shell may set it.
    const atLineStartOrInSetdefault = `(?:^|setdefault\\(\\W)${name}\\b`;
    const beforeEqualsSign = `\\b${name}\\W*\\s=\\s`;
    const assignment = new RegExp(`${atLineStartOrInSetdefault}|${beforeEqualsSign}`);
    const commandLine = `${spec.command} ${spec.args}`;
    return source.some(({ text }) => assignment.test(text)) || commandLine.includes(`${name}=`);
  };
  const unset = reads.filter(({ name }) => !isSet(name));
  const unread = variables.filter((each) => isOwn(each) && !source.some(({ text }) => hasWord(text, each.name)));
  return { variables, source, reads, unset, unread: unread.map(({ name }) => name) };
}

function similarVariable(wanted: string, unread: readonly string[]): string | undefined {
  const lastWord = (name: string) => name.toUpperCase().split(/[_.-]/).at(-1);
  const alike = unread.filter((name) => lastWord(name) === lastWord(wanted));
  const near = nearName(wanted, unread) ?? unread.find((name) => name.startsWith(wanted));
  if (near !== undefined) {
    // DB_HOST is within two edits of DB_PORT.
    const isOtherSetting = settingSuffix.test(lastWord(near) ?? '') && !alike.includes(near);
    if (!isOtherSetting) return near;
  }
  return alike.length === 1 ? alike[0] : undefined;
}

/** Says that a variable is not set, and where the value that was meant for it is. */
export async function notDefined(reader: ClusterReader, pod: Pod, spec: Container, wanted: string): Promise<Finding> {
  const { unread } = await environmentOf(reader, pod, spec);
  const text = `Its env and envFrom do not define ${wanted}`;
  const list = `kubectl set env pod/${argsOf(pod)} --list`;
  for (const kind of ['ConfigMap', 'Secret'] as const) {
    for (const { metadata, data = {} } of await reader.list<ConfigMap>(kind, pod.metadata.namespace)) {
      if (!Object.hasOwn(data, wanted) || unread.some((name) => name.endsWith(wanted))) continue;
      const use = howRead(pod, kind, metadata.name, [spec]);
      const isMounted = use === 'files' || use === 'subPath';
      const reason = isMounted ? 'a volume provides files, not variables' : 'the container does not refer to it';
      return finding(
        `${text}. The ${kind} ${code(metadata.name)} has that key, but ${reason}.`,
        `Add the ${kind} to envFrom, or the key to env.`,
        list,
      );
    }
  }

  const similar = similarVariable(wanted, unread);
  if (!similar) return finding(`${text}.`, 'Define the variable.', list);
  return finding(
    `${text}. They define ${code(similar)}, but names must match exactly, including case.`,
    `Define ${wanted}, or rename ${similar} if it was meant.`,
    list,
  );
}

export async function unsetRead(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  read: Read,
  lead = `Likely cause: ${placeOf(read)} reads ${read.name}.`,
): Promise<Finding> {
  const { text, fix } = await notDefined(reader, pod, spec, read.name);
  return { text: `${lead} ${text}`, fix };
}

/** Explains a log line that reports a variable as unset. */
export async function missingVariable(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  line: string,
): Promise<Finding | undefined> {
  if (!reportsUnset.test(line) || aboutSourceCode.test(line)) return undefined;
  const wanted = variableInError.exec(line)?.[0];
  if (!wanted) return undefined;
  const defined = (await variablesOf(reader, pod, spec)).find(({ name }) => name === wanted);
  return defined ? defectOf(defined) : notDefined(reader, pod, spec, wanted);
}

const shellReference = /\$\{?([A-Za-z_]\w*)\}?/;
const inheritedVariable = /^(?:HOME|HOSTNAME|PATH)$|_SERVICE_/;
const kubernetesReference = /(?<!\$)\$\((\w+)\)/g;
const anyReference = /\$[({](\w+)[)}]/;
const lineWithNewline = /^[^\n]+\n$/;
const quotedValue = /^(["'])[^"']+\1$/;

function unexpandedReferences({ env = [], envFrom = [] }: Container): Finding[] {
  const found: Finding[] = [];
  const names = env.map(({ name }) => name);
  for (const [index, { name, value = '' }] of env.entries()) {
    const [written, referenced = ''] = shellReference.exec(value) ?? [];
    if (written && (names.includes(referenced) || inheritedVariable.test(referenced))) {
      found.push(
        finding(
          `The variable ${name} contains ${code(written)} literally.`,
          'Kubernetes expands only $(NAME), and only variables defined earlier in env.',
        ),
      );
    }
    const references = [...value.matchAll(kubernetesReference)];
    const late = references.find(([, variable = '']) => names.indexOf(variable) >= index);
    if (late && envFrom.length === 0) {
      found.push(
        finding(
          `${code(late[0])} in the variable ${name} is not expanded, because it is not defined earlier in env.`,
          'Define it first.',
        ),
      );
    }
  }
  return found;
}

function hasSuspiciousValue({ from, value = '' }: Variable, variables: readonly Variable[]): boolean {
  if (from !== 'ConfigMap' && from !== 'Secret') return false;
  if (from === 'Secret' && lineWithNewline.test(value)) return true;
  const reference = anyReference.exec(value)?.[1];
  return quotedValue.test(value) || variables.some(({ name }) => name === reference);
}

/** A name up to this long may differ only in case and separators. */
const shortNameLength = 5;

function isMisspelling(defined: string, wanted: string): boolean {
  const normalized = (name: string) => name.toUpperCase().replace(/[_.-]/g, '');
  const distance = editDistance(normalized(defined), normalized(wanted), { transpositions: true });
  if (normalized(wanted).length <= shortNameLength) return distance === 0;
  return distance <= 1 || defined.endsWith(`_${wanted}`);
}

export async function envWarnings(reader: ClusterReader, pod: Pod, spec: Container): Promise<Finding[]> {
  const { env = [], envFrom = [] } = spec;
  if (env.length + envFrom.length === 0) return [];
  const found = unexpandedReferences(spec);
  const { variables, unset, unread } = await environmentOf(reader, pod, spec);
  for (const variable of variables) {
    if (!hasSuspiciousValue(variable, variables)) continue;
    const defect = defectOf(variable);
    if (defect) found.push(defect);
  }
  for (const read of unset) {
    if (unread.some((name) => isMisspelling(name, read.name))) {
      found.push(await unsetRead(reader, pod, spec, read, `The program reads ${read.name} in ${placeOf(read)}.`));
    }
  }
  return found;
}
