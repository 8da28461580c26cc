// Follows a name, value or address in an error to the environment variable behind it.

import type { SourceLine } from '../../../kubernetes/cri/inspection.ts';
import { type Cause, causedBy } from '../../causes/cause.ts';
import { isLoopback } from '../network/listeners.ts';
import { environmentOf, unsetRead } from './environment.ts';
import { destinationIn, hasWord, occursBetween } from './error-lines.ts';
import type { Read } from './program.ts';
import { unconfirmed } from './suspects.ts';
import { isException, ownFrame } from './traceback.ts';
import { inVariable, variableCauses } from './variable-causes.ts';
import { defectOf, holdsAddress, isAddressName, isOwn, mentionsValue, passwordIn, passwordName } from './variables.ts';
import type { ContainerView, Destination, ErrorRule, Variable } from './view.ts';

const loopbackHost = /localhost|127\.0\.0\.1/;
const loopbackPort = /(?:localhost|\.1):(\d+)/;
const urlScheme = /\w+:\/\//;
const shortHostName = /^(?:\w+:\/\/)?(?:.*@)?(?<host>[a-z][\w-]*)(?:[:/]|$)/i;
const printedNull = /^(?:undefined|none|null)$/i;

function mentionsAddress(text: string, { address, port }: Destination): boolean {
  if (!isLoopback(address)) return hasWord(text.replace(urlScheme, ''), address);
  if (!loopbackHost.test(text)) return false;
  const writtenPort = loopbackPort.exec(text)?.[1];
  return !port || writtenPort === undefined || writtenPort === String(port);
}

export const failedLookup: ErrorRule = async (view, { type, name }) => {
  const fault = (type === 'unresolved' || type === 'unresolvedByNginx') && (await view.network.lookupFault(name));
  return fault ? withAddressOrigin(view, { address: name }, fault) : undefined;
};

export const failedConnection: ErrorRule = async (view, { type, line }) => {
  if (type !== 'refused' && type !== 'unreachable') return undefined;
  const { network } = view;
  const destination = destinationIn(line);
  const fault = destination && (await network.dialFault(destination));
  return fault ? withAddressOrigin(view, destination, fault) : network.recentDialFault?.();
};

/** Continues the diagnosis of a failed lookup or connection with where the program got the address from. */
async function withAddressOrigin(view: ContainerView, destination: Destination, found: Cause): Promise<Cause[]> {
  if (found.obstacle || found.transient || found.resolved) return [found];
  const { variables, unset } = await environmentOf(view);
  const { address } = destination;
  const hasAddress = (text = '') => mentionsAddress(text, destination);
  const extended = (origin: Cause) => [causedBy(found, origin)];

  const [variable, second] = variables.filter(
    (each) => each.from !== 'Service' && hasAddress(each.value) && holdsAddress(each),
  );
  if (variable && !second) {
    const origin = variableCauses.addressFromVariable(inVariable(view, variable));
    return extended(defectOf(view, variable, variables) ?? origin);
  }

  const fallback = unset.find((each) => isAddressName(each.name) && hasAddress(each.fallback));
  if (fallback) return extended(await unsetRead(view, fallback, variableCauses.addressFromDefault));
  const absent = unset.find((each) => isAddressName(each.name) && !each.fallback);
  if (absent && printedNull.test(address)) return extended(await unsetRead(view, absent));
  if (!isLoopback(address)) return [found];
  if (absent) return [found, unconfirmed(await unsetRead(view, absent))];
  const ignored = variable ? undefined : await variableWithServer(view, variables, destination.port);
  return ignored ? extended(variableCauses.addressVariableIgnored(inVariable(view, ignored))) : [found];
}

/** A variable that names a server which the container can reach on this port. */
async function variableWithServer({ network }: ContainerView, variables: readonly Variable[], port?: number) {
  if (!port) return undefined;
  for (const variable of variables.filter((each) => isOwn(each) && isAddressName(each.name))) {
    const address = shortHostName.exec(variable.value ?? '')?.groups?.host;
    if (!address || (await network.lookupFault(address))) continue;
    if (!(await network.dialFault({ address, port }))) return variable;
  }
  return undefined;
}

const rejectedUser = /for user ["'](?<name>[^"']+)/;
const defaultUsers = ['postgres', 'root'];

/** Whether a server's variables create the user that an error names. The error of a server without users names none. */
function createsUser(server: readonly Variable[], line: string): boolean {
  const user = rejectedUser.exec(line)?.groups?.name;
  if (!user) return true;
  const named = server.filter(({ name }) => name.endsWith('_USER')).map(({ value }) => value);
  const hasOnlyNamedUser = server.some(({ name }) => name === 'POSTGRES_USER');
  return named.includes(user) || (defaultUsers.includes(user) && !hasOnlyNamedUser);
}

const databaseName = /DB|DATABASE|PG|POSTGRES|SQL|MARIA|MONGO|REDIS/i;

/** Of the variables with a password, those that a rejected login can have used. */
function usedPasswords(variables: readonly Variable[], line: string): readonly Variable[] {
  const user = rejectedUser.exec(line)?.groups?.name;
  const inUrl = variables.filter(({ value }) => user && value?.includes(`://${user}:`));
  if (inUrl.length > 0) return inUrl;
  const forDatabase = variables.filter(({ name }) => databaseName.test(name));
  return forDatabase.length > 0 ? forDatabase : variables;
}

export const wrongPassword: ErrorRule = async (view, { type, line }) => {
  if (type !== 'loginRejected' && type !== 'badPassword') return undefined;
  const hasPassword = (variable: Variable) => passwordIn(variable) !== undefined;
  const { variables, unset, unread } = await environmentOf(view);
  const own = usedPasswords(variables.filter(hasPassword), line);
  const absent = unset.find(({ name }) => passwordName.test(name));
  if (absent && own.every(({ name }) => unread.includes(name))) {
    const read = await unsetRead(view, absent);
    // Its default may be the right password.
    return absent.fallback && own.length === 0 ? unconfirmed(read) : read;
  }

  // MySQL's message names the client's address.
  const [server] = await view.network.peers(line.includes("'@'") ? undefined : destinationIn(line)?.address);
  const ofServer = (await server?.variables()) ?? [];
  const theirs = ofServer.filter(hasPassword);
  const shared = own.filter((mine) => theirs.some((each) => passwordIn(each) === passwordIn(mine)));
  // A server's entrypoint script drops a trailing newline, so that breaks even a password that both have.
  const suspects = shared.length > 0 ? shared.filter(({ value }) => value?.endsWith('\n')) : own;
  const defects = suspects.flatMap((each) => defectOf(view, each, variables) ?? []);
  if (defects.length > 0) return defects;

  const [mine] = own;
  if (!server || !mine || theirs.length === 0 || shared.length > 0) return undefined;
  return variableCauses.passwordsDiffer({
    ...inVariable(view, mine, ...theirs),
    basis: createsUser(ofServer, line) ? 'observed' : 'inferred',
    server: server.key.name,
    serverVariables: theirs.map(({ name }) => name),
  });
};

const portError = /port|NaN/i;
const badValueError = /invalid|pars|conver|valid |unknown|unsupported|not exist|Value|Range/i;
const emptyValueError = /\bNone(?:Type)?\b|undefined|NaN|must (?:be set|have a value)|secret.*(?:required|key)/i;
const assignedIdentifier = /(\w+)\W*\s*=/;

const isInFrame = ({ path, number }: Read, frame: SourceLine | undefined) =>
  path === frame?.path && number === frame.number;

/** The read of an unset variable without a default, whose line or result the error is about. */
function unsetCulprit(unset: readonly Read[], line: string, frame: SourceLine | undefined): Read | undefined {
  const isInvolved = (read: Read) =>
    isInFrame(read, frame) || hasWord(`${line} ${frame?.text}`, assignedIdentifier.exec(read.text)?.[1] ?? read.name);
  return emptyValueError.test(line) ? unset.find((read) => !read.fallback && isInvolved(read)) : undefined;
}

/** A shorter value may occur in an error message by chance. */
const minQuotedLength = 2;

/** Whether a value occurs in quotes or after a colon, possibly followed by whitespace or an escaped line break. */
const isQuotedIn = (message: string, value: string) =>
  occursBetween(message, value, /(?:["'`]|: )$/, /^(?:\\[rn]|\s)*(?:["'`]|$)/);

/** For an error that no rule recognizes: the variable that it involves. */
export const followError: ErrorRule = async (view, { line, lines }) => {
  const frame = isException(line) ? ownFrame(lines, line) : undefined;
  const { variables, reads, unset } = await environmentOf(view);
  for (const variable of variables) {
    const { name, from } = variable;
    const own = reads.filter((each) => each.name === name);
    const isNamed = hasWord(`${line} ${frame?.text}`, name) || own.some((each) => isInFrame(each, frame));
    const isQuoted = mentionsValue(line, variable);
    const mayBeMisread = from === 'Service' && own.length > 0 && portError.test(line);
    const defect = isNamed || isQuoted || mayBeMisread ? defectOf(view, variable, variables) : undefined;
    if (defect) return defect;
  }

  const [quoted, other] = variables.filter(
    (each) => isOwn(each) && each.value && each.value.length >= minQuotedLength && isQuotedIn(line, each.value),
  );
  if (quoted && !other && badValueError.test(line)) {
    const mayNameAbsentThing = /not exist|unknown/i.test(line);
    return variableCauses.valueRejected({ ...inVariable(view, quoted), mayNameAbsentThing });
  }
  const culprit = unsetCulprit(unset, line, frame);
  return culprit && unsetRead(view, culprit);
};
