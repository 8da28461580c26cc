// Follows a name, value or address in an error to the environment variable behind it.

import type { Container, Pod, Service } from '../../../api/generated/types.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { type Finding, finding, formatList } from '../../explanation.ts';
import { floatValue } from '../helm/values.ts';
import { isLoopback } from '../network/listeners.ts';
import { environmentOf, escaped, hasWord, notDefined, unsetRead } from './environment.ts';
import { placeOf, type Read } from './program.ts';
import { isException, ownFrame } from './traceback.ts';
import { changeIn, defectOf, isOwn, type Variable, variablesOf } from './variables.ts';

const loopbackHost = /localhost|127\.0\.0\.1/;
const loopbackPort = /(?:localhost|\.1):(\d+)/;
const urlScheme = /\w+:\/\//;
const hostInUrl = /^(?:\w+:\/\/)?(?:.*@)?([\w-]+)/;
const printedNull = /^(?:undefined|none|null)$/i;
/** A source line that mentions an address without connecting to it. */
const notClientCode = /env|listen|\.run\(|log|print/i;
const redisHostOption = /createClient\(\{\s*(?:port:[^,]*,\s*)?host:/;
const addressName = /HOST|UR[LI]|ADDR|SERVER|ENDPOINT|DSN|SERVICE|BACKEND|UPSTREAM/i;
const passwordName = /PASS|PWD/i;
const portError = /port|NaN/i;
const pydanticError = /validation errors? for \w*(?:Settings|Config)/;
const badValueError = /invalid|pars|conver|valid |unknown|unsupported|not exist|Value|Range/i;
const emptyValueError = /\bNone(?:Type)?\b|undefined|NaN|must (?:be set|have a value)|secret.*(?:required|key)/i;
const memberAccessError = /propert|attribute|subscript/;
const assignedIdentifier = /(\w+)\W*\s*=/;

const isAddress = (name: string) => addressName.test(name);

function mentionsAddress(text: string, address: string, port: number | undefined): boolean {
  if (!isLoopback(address)) return hasWord(text.replace(urlScheme, ''), address);
  if (!loopbackHost.test(text)) return false;
  const writtenPort = loopbackPort.exec(text)?.[1];
  return !port || writtenPort === undefined || writtenPort === String(port);
}

/** Continues the diagnosis of a failed lookup or connection with where the program got the address from. */
export async function withAddressOrigin(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  { address, port }: { address: string; port?: number | undefined },
  found: Finding | undefined,
): Promise<Finding | undefined> {
  if (!found || found.obstacle || found.transient || found.resolved) return found;
  const { variables, source, reads, unset } = await environmentOf(reader, pod, spec);
  const local = isLoopback(address);
  const hasAddress = (text = '') => mentionsAddress(text, address, port);
  const join = ({ text, fix }: Finding): Finding => ({ ...found, text: `${found.text} ${text}`, fix });

  const [variable, second] = variables.filter(
    ({ name, value, from }) => from !== 'Service' && hasAddress(value) && (isAddress(name) || value?.includes('://')),
  );
  if (variable && !second) {
    return join(
      defectOf(variable) ?? {
        text: `The address is in the variable ${variable.name}, from ${variable.origin}.`,
        fix: found.fix,
      },
    );
  }

  const fallback = unset.find((each) => isAddress(each.name) && hasAddress(each.fallback));
  if (fallback) {
    const lead = `That address is the default for ${fallback.name} in ${placeOf(fallback)}.`;
    const { text, fix } = await unsetRead(reader, pod, spec, fallback, lead);
    return join({ text, fix: { ...fix, text: `${fix.text} ${found.fix.text}` } });
  }
  const absent = unset.find((each) => isAddress(each.name) && !each.fallback);
  if (absent && (local || printedNull.test(address))) return join(await unsetRead(reader, pod, spec, absent));
  if (!local) return found;

  const literal = source.filter(({ text }) => hasAddress(text) && !notClientCode.test(text));
  if (literal.length === 1) return join({ text: `It is written in ${placeOf(literal[0]!)}.`, fix: found.fix });
  if (variable) return found;

  const services = (await reader.list<Service>('Service', pod.metadata.namespace)).filter(({ spec }) =>
    spec.ports?.some((each) => each.port === port),
  );
  const ignored = variables.find(
    ({ name, value = '' }) =>
      isAddress(name) && services.some(({ metadata }) => hostInUrl.exec(value)?.[1] === metadata.name),
  );
  if (!ignored) return found;

  const read = reads.find(({ name }) => name === ignored.name);
  return join(ignoredAddress(ignored, read));
}

/** For a variable that has the right address, while the program dials the loopback address. */
function ignoredAddress({ name }: Variable, read: Read | undefined): Finding {
  const text = `The variable ${name} already names a Service with that port, but this connection did not use it`;
  if (!read) return finding(`${text}.`, 'Check which variable or option the program takes the address from.');
  return finding(
    `${text}, although ${placeOf(read)} reads it.`,
    redisHostOption.test(read.text)
      ? 'From version 4, node-redis ignores a top-level `host`. Pass `url` or `socket: { host }`.'
      : 'Check how the value is passed to the client. Many libraries ignore an unknown option and default to localhost.',
  );
}

/** For a rejected login. `servers`: the pods that the container connected to. */
export async function wrongPassword(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  servers: readonly Pod[],
): Promise<Finding | undefined> {
  const isPassword = ({ name, value }: Variable) =>
    passwordName.test(name) && !name.endsWith('_FILE') && value !== undefined;
  const { variables, unset, unread } = await environmentOf(reader, pod, spec);
  const own = variables.filter(isPassword);
  const [server] = servers;
  const theirs = server ? (await variablesOf(reader, server, server.spec.containers[0]!)).filter(isPassword) : [];
  const absent = unset.find(({ name }) => passwordName.test(name));
  if (absent && own.every(({ name }) => unread.includes(name))) return unsetRead(reader, pod, spec, absent);

  const shared = own.filter(({ value }) => theirs.some((each) => each.value === value));
  // A server's entrypoint script drops a trailing newline, so that breaks even a password that both have.
  const suspects = shared.length > 0 ? shared.filter(({ value }) => value?.endsWith('\n')) : own;
  const defect = suspects.map(defectOf).find(Boolean);
  if (defect || shared.length > 0 || !own[0] || !theirs[0]) return defect;
  return finding(
    `The variable ${own[0].name}, from ${own[0].origin}, differs from ${formatList(theirs.map(({ name }) => name))} of the pod ${server?.metadata.name}.`,
    'Give the client the password that the database was created with, preferably from the same Secret.',
  );
}

type Frame = ReturnType<typeof ownFrame>;

const isInFrame = ({ path, number }: Read, frame: Frame) => path === frame?.path && number === frame.number;

/** The read of an unset variable without a default that most likely caused the error. */
function unsetCulprit(unset: readonly Read[], line: string, frame: Frame): Read | undefined {
  const absent = unset.filter(({ fallback }) => !fallback);
  const named = absent.find(({ name }) => line === `KeyError: '${name}'`);
  if (named) return named;
  if (!emptyValueError.test(line)) return undefined;

  const isMentioned = ({ name, text }: Read) => {
    const identifier = assignedIdentifier.exec(text)?.[1] ?? name;
    return hasWord(`${line} ${frame?.text}`, identifier);
  };
  const involved = absent.find((read) => isInFrame(read, frame)) ?? absent.find(isMentioned);
  if (involved) return involved;
  return absent.length === 1 && !memberAccessError.test(line) ? absent[0] : undefined;
}

/** A shorter value may occur in an error message by chance. */
const minMentionedLength = 3;
const minQuotedLength = 2;

/** Whether a value occurs in quotes or after a colon, possibly followed by whitespace or an escaped line break. */
function isQuotedIn(message: string, value: string): boolean {
  const opening = '(?:["\'`]|: )';
  const whitespace = '(?:\\\\[rn]|\\s)*';
  const closing = '(?:["\'`]|$)';
  return new RegExp(opening + escaped(value) + whitespace + closing).test(message);
}

/** For an error that no rule recognizes: the variable that it involves, or else where the program raised it. */
export async function followError(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  lines: readonly string[],
  line: string,
): Promise<Finding | undefined> {
  const { variables, reads, unset } = await environmentOf(reader, pod, spec);
  const frame = isException(line) ? ownFrame(lines, line) : undefined;
  let message = line;
  if (pydanticError.test(line)) {
    // Pydantic prints each field of its settings on the line before the problem.
    const [field = '', problem] = lines.slice(lines.lastIndexOf(line) + 1);
    if (/^field required/i.test(problem ?? '')) return notDefined(reader, pod, spec, field.toUpperCase());
    message = `${line} ${problem}`;
  }

  const isNamed = (name: string) =>
    hasWord(`${message} ${frame?.text}`, name) || reads.some((each) => each.name === name && isInFrame(each, frame));
  for (const variable of variables) {
    const value = variable.value?.trim() ?? '';
    const isRead =
      portError.test(line) && variable.from === 'Service' && reads.some(({ name }) => name === variable.name);
    const isInvolved =
      isRead || isNamed(variable.name) || (value.length >= minMentionedLength && hasWord(message, value));
    if (!isInvolved) continue;
    const defect = (await floatValue(reader, pod, value)) ?? defectOf(variable);
    if (defect) return defect;
  }

  const quoted = variables.filter(
    (each) => isOwn(each) && each.value && each.value.length >= minQuotedLength && isQuotedIn(message, each.value),
  );
  if (quoted.length === 1 && badValueError.test(message)) {
    return {
      text: `That value is in the variable ${quoted[0]!.name}, from ${quoted[0]!.origin}.`,
      fix: changeIn(quoted[0]!),
    };
  }

  const culprit = unsetCulprit(unset, line, frame);
  if (culprit) return unsetRead(reader, pod, spec, culprit);
  if (!frame) return undefined;
  return {
    text: `The exception comes from ${placeOf(frame)}.`,
    fix: { text: 'Correct the program there, or the input that it gets.', outsidePod: true },
  };
}
