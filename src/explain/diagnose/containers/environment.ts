// Compares the environment variables that a program reads with those that its container defines.

import { editDistance } from '../../../base/lib/edit-distance.ts';
import { type Cause, causedBy } from '../../causes/cause.ts';
import { record } from '../../observation.ts';
import { argvOf } from './command-line.ts';
import { hasWord, isCheckable, isConnectionError, isLoginError } from './error-lines.ts';
import { causeOfMessage, reports } from './log-patterns.ts';
import { type Read, readsIn, sourceLines, sourceObservation } from './program.ts';
import { type Suspect, unconfirmed } from './suspects.ts';
import { placeIn } from './traceback.ts';
import { variableCauses } from './variable-causes.ts';
import {
  defectOf,
  holdsAddress,
  holdsLogin,
  isOwn,
  mentionsValue,
  quotedValue,
  referenceIn,
  trailingNewline,
} from './variables.ts';
import type { ContainerView, ErrorRule, Variable } from './view.ts';

const setByPlatform = /^(?:HOME|HOSTNAME|PATH)$|_SERVICE_|^KUBERNETES_/;
/** An error about an identifier in the program, or a line of source in a traceback. */
const aboutSourceCode = /^(?:Name|Reference)Error|^raise |^throw /;
/** A name in UPPER_SNAKE_CASE, or one that a shell or Python's KeyError reports. */
const variableInError =
  /\b(?!ERR_|SQLALCHEMY_)[A-Z][A-Z\d]*(?:_[A-Z\d]+)+\b|\b[A-Za-z_]\w*(?=: (?:parameter (?:not set|null)|unbound variable))|(?<=^KeyError: ')[A-Z]{3,}(?=')/;

/** `unset`: reads of variables that nothing defines. `unread`: defined names that the source never mentions. */
export async function environmentOf(view: ContainerView) {
  const variables = await view.variables();
  const source = await sourceLines(view);
  const reads = readsIn(source);
  const commandLine = argvOf(view.spec).join(' ');
  const isSet = (name: string) => {
    if (variables.some((each) => each.name === name) || setByPlatform.test(name)) return true;
    // The program or its shell may set it.
    const atLineStartOrInSetdefault = `(?:^|setdefault\\(\\W)${name}\\b`;
    const beforeEqualsSign = `\\b${name}\\W*\\s=\\s`;
    const assignment = new RegExp(`${atLineStartOrInSetdefault}|${beforeEqualsSign}`);
    return source.some(({ text }) => assignment.test(text)) || commandLine.includes(`${name}=`);
  };
  const unset = reads.filter(({ name }) => !isSet(name));
  const unread = variables.filter((each) => isOwn(each) && !source.some(({ text }) => hasWord(text, each.name)));
  return { variables, source, reads, unset, unread: unread.map(({ name }) => name) };
}

/** A variable is not set. The value that was meant for it may be elsewhere. */
async function notDefined(view: ContainerView, name: string): Promise<Cause> {
  const { variables, unread } = await environmentOf(view);
  const names = variables.filter(isOwn).map((each) => each.name);
  const evidence = [record(view.key, `The variables of ${view.spec.name}: ${names.join(', ') || 'none'}`)];
  const details = { object: view.key, instance: `${view.spec.name}/${name}`, platform: view.platform, evidence, name };

  const similar = unread.find((each) => isMisspelling(each, name));
  const because = similar ? undefined : await view.unusedDefinition?.(name);
  return variableCauses.variableNotDefined({ ...details, because, similar });
}

/** Pydantic prints each field of its settings on the line before the problem. */
export const missingSetting: ErrorRule = (view, { type, line, lines }) => {
  if (type !== 'invalidSettings') return undefined;
  const [field = '', problem = ''] = lines.slice(lines.lastIndexOf(line) + 1);
  return /^field required/i.test(problem) ? wantedVariable(view, field.toUpperCase()) : undefined;
};

/** The program reads a variable that is not set. */
export async function unsetRead(
  view: ContainerView,
  read: Read,
  create = variableCauses.programReadsVariable,
): Promise<Cause> {
  const { name } = read;
  const details = {
    object: view.key,
    instance: `${view.spec.name}/${name}`,
    evidence: [sourceObservation(view, read)],
    name,
    place: placeIn(read),
  };
  return create({ ...details, because: await notDefined(view, name) });
}

/** A variable that an error asks for is absent, or its value has a defect. */
async function wantedVariable(view: ContainerView, wanted: string): Promise<Cause | undefined> {
  const variables = await view.variables();
  const defined = variables.find(({ name }) => name === wanted);
  return defined ? defectOf(view, defined, variables) : notDefined(view, wanted);
}

/** MySQL's and MariaDB's entrypoints list the variables that they accept after their error. */
const rootPassword = /\b(?:MARIADB_ROOT|MYSQL_ROOT)_PASSWORD\b/;

export const initialPassword: ErrorRule = async (view, { type, name, line, lines, logged }) => {
  if (type !== 'noInitialPassword') return undefined;
  const listed = rootPassword.exec(lines.slice(lines.lastIndexOf(line)).join('\n'))?.[0];
  const wanted = name === 'superuser password' ? 'POSTGRES_PASSWORD' : listed;
  const absent = wanted && (await wantedVariable(view, wanted));
  return absent ? causedBy(causeOfMessage(view, type, logged)!, absent) : undefined;
};

const mentionsEnvironment = /\benv|variable|not set|must be set|unbound|parameter null/i;

/** Explains a log line that reports a variable as unset. */
export const missingVariable: ErrorRule = async (view, { type, line, lines }) => {
  const isGeneral = type === 'unset' || type === 'noSuchFile' || type === 'denied';
  if (!isGeneral || !reports(line, 'unset') || aboutSourceCode.test(line)) return undefined;
  const wanted = variableInError.exec(line)?.[0];
  if (!wanted) return undefined;
  const { reads, unset, variables } = await environmentOf(view);
  const read = unset.find(({ name }) => name === wanted);
  const found = await (read ? unsetRead(view, read) : wantedVariable(view, wanted));
  if (!found) return undefined;

  // The name could also be a constant, an error code, or a key of a configuration file.
  const isVariable =
    mentionsEnvironment.test(line) ||
    [...reads, ...variables].some(({ name }) => name.toUpperCase() === wanted) ||
    lines.some((each) => each.includes('environ') && hasWord(each, wanted)) ||
    new RegExp(
      `(?:missing|required):? \\W?${wanted}|${wanted}\\W? (?:is )?(?:missing|required)(?! in | from )`,
      'i',
    ).test(line);
  return isVariable ? found : unconfirmed(found);
};

/** Whether a value is a mistake even if no error involves it. */
function isSuspicious(variable: Variable, all: readonly Variable[]): boolean {
  const { from, value = '' } = variable;
  if (!isOwn(variable)) return false;
  if (referenceIn(variable, all)?.isDefined) return true;
  if (from === 'Secret' && trailingNewline.test(value)) return true;
  return from !== 'env' && quotedValue.test(value);
}

/** A name up to this long may differ only in case and separators. */
const shortNameLength = 5;

function isMisspelling(defined: string, wanted: string): boolean {
  const normalized = (name: string) => name.toUpperCase().replace(/[_.-]/g, '');
  const distance = editDistance(normalized(defined), normalized(wanted), { transpositions: true });
  if (normalized(wanted).length <= shortNameLength) return distance === 0;
  return distance <= 1 || defined.endsWith(`_${wanted}`);
}

const authenticationError = /authenticat|unauthori[sz]ed|credential|password|\blogin\b|\btoken\b|\b401\b/i;
const tokenName = /SECRET|TOKEN|KEY/i;
/** The connection failed before any login. Errno 111 is ECONNREFUSED. */
const networkReason =
  /refused|timed? ?out|no route|unreach|resolve|not known|no such|NOTFOUND|EAI_AGAIN|bad address|reset|certificate|starting up|too many|\b111\b/i;
/** How errors and the names of variables refer to each kind of server. */
const serverKinds = [/redis/i, /mongo/i, /database|(?:\b|_)db(?:\b|_)|postgres|^PG|sql|maria/i];

/** Whether a connection error gives no reason, and names the kind of server that the variable has a login for. */
function mayBeLogin(line: string, variable: Variable): boolean {
  if (!isConnectionError(line) || networkReason.test(line) || !holdsLogin(variable)) return false;
  const kindIn = (text: string) => serverKinds.find((kind) => kind.test(text));
  return kindIn(line) !== undefined && kindIn(line) === kindIn(variable.name);
}

/** Whether an error names a variable, quotes its value, or is of the kind that a wrong value would cause. */
function involves(line: string, variable: Variable): boolean {
  if (hasWord(line, variable.name) || mentionsValue(line, variable)) return true;
  if (isLoginError(line) || authenticationError.test(line))
    return holdsLogin(variable) || tokenName.test(variable.name);
  return (isCheckable(line) && holdsAddress(variable)) || mayBeLogin(line, variable);
}

/** The variables that are wrong whether or not the container fails. */
export async function variableMistakes(view: ContainerView): Promise<Suspect[]> {
  if (!(await view.variables()).some(isOwn)) return [];
  const { variables, unset, unread } = await environmentOf(view);
  const suspects: Suspect[] = [];
  for (const variable of variables) {
    const finding = isSuspicious(variable, variables) && defectOf(view, variable, variables);
    if (!finding) continue;
    const written = referenceIn(variable, variables)?.written;
    const isInvolvedIn = (line: string) => involves(line, variable) || Boolean(written && line.includes(written));
    suspects.push({ finding, isInvolvedIn });
  }
  for (const read of unset) {
    const meant = variables.find(({ name }) => unread.includes(name) && isMisspelling(name, read.name));
    if (!meant) continue;
    const isInvolvedIn = (line: string) => involves(line, { ...meant, name: read.name });
    suspects.push({ finding: await unsetRead(view, read), isInvolvedIn });
  }
  return suspects;
}
