// Recognizes errors in a container's last log lines and checks them against the cluster.

import type { Container, Pod } from '../../../api/generated/types.ts';
import { elapsedSince } from '../../../lib/async/date-steps.ts';
import { argsOf, type ClusterReader, hasNoEgress, inspectContainer } from '../../cluster-reader.ts';
import { code, type Finding, finding, formatList } from '../../explanation.ts';
import { dialFault, peersOf, recentDialFault } from '../network/dial.ts';
import { lookupFault, unqualifiedName } from '../network/dns.ts';
import { listSocketsCommand } from '../network/listeners.ts';
import { forbiddenIn } from '../rbac.ts';
import { lockHolder } from '../storage/contention.ts';
import { misplacedVolume } from '../storage/unsaved-data.ts';
import { missingVariable } from './environment.ts';
import { withAddressOrigin, wrongPassword } from './error-origin.ts';
import { execFailure } from './executable.ts';
import { fileError } from './file-errors.ts';
import { knownErrors, missingTable, rejectedLogin } from './known-errors.ts';
import { missingFile } from './missing-files.ts';
import { periodBefore, slownessDuring, wasStartingSlowly } from './slowness.ts';
import { clientDelay, explainWorkerTimeout, workerTimeoutLine } from './timeouts.ts';
import { defectOf, variablesOf } from './variables.ts';

const harmlessLine = /\b(?:info|notice|warn(?:ing)?)\b[\]:]|favicon\.ico/i;
const parseError = /invalid|pars|convert|NumberFormat|bad |port|listen/i;
const passwordError = /WRONGPASS|NOAUTH|invalid username-password|no password supplied|password must be a string/;
const rbacDenial = /" cannot \w+ resource /;
const addressInUse = /address (already )?in use|EADDRINUSE|still could not bind/i;
const missingModule = /^ModuleNotFoundError|^Error.*: Cannot find (?:module|package) '[@\w]/;
const nslookupMiss = /server can't find (?<name>[\w.-]+)/;
const nginxUpstream = /upstream: "(?<url>.*?)"/;
const ipAndPort = /\b(?<address>localhost|\d+(?:\.\d+){3})\b(?:(?::|(?:" \(\S+\))?\W+port[ =])(?<port>\d+))?/;
const hostAndPort = /\b(?<address>[a-z][\w.-]*)(?::| port )(?<port>\d+)/;

/** Matches an error from nginx's own resolver, which applies no search domains. */
const literalLookupError = /(\S+) could not be resolved \(\d+: /;
/** Each of these captures the host name. */
const lookupErrors = [
  literalLookupError,
  /(?:bad address|can't resolve|Failed to resolve|resolve host address) ['‘](.+?)(?::\d+)?['’]/,
  /(?:host not found in (?:upstream|resolver)|translate host name|Unknown (?:MySQL )?server host) ["'](.+?)(?::\d+)?["']/,
  /(?:resolve host:|getaddrinfo (?:ENOTFOUND|EAI_AGAIN|for)|UnknownHostException:) ([^\s:]+)/,
  /MySQL server on '(.+?)' \(\[Errno -[23]\]/,
  /lookup ([^\s:]+)(?: on \S+)?: /,
  /([^\s:]+)(?::\d+)?[:.] (?:Name or service not known|Name does not resolve|Temporary failure in name resolution)/,
];
const connectionError =
  /connection refused|ECONNREFUSED|ETIMEDOUT|timed out|i\/o timeout|no route to host|(?:can't|cannot|could not|failed to|unable to) connect/i;

const timeoutError =
  /\btimed[ -]?out\b|ETIMEDOUT|Timeout(?:Error|Exception)|(?:Read|Connect)Timeout|i\/o timeout|deadline exceeded|timeout (?:expired|exceeded|of \d)/i;
/** An older timeout of a program that still runs is no longer a problem. */
export const recentTimeoutMs = 120_000;
const finalLineCount = 3;
const maxInspectedPeers = 2;

/** Whether the rules can tell if the error in this line still applies. */
export const isCheckable = (line: string): boolean =>
  connectionError.test(line) || rbacDenial.test(line) || lookupErrors.some((each) => each.test(line));

/** nslookup reports each search domain it tries, even if a later one resolves. The longest is closest to the query. */
function failedLookup(lines: readonly string[]): string | undefined {
  if (lines.some((each) => each.startsWith('Name:'))) return undefined;
  const tried = lines.map((each) => nslookupMiss.exec(each)?.groups?.name).filter((name) => name !== undefined);
  return tried.sort((a, b) => b.length - a.length)[0];
}

/** The newest line that is a recognized error. `timeOf`: when a line was logged, if that is known. */
export async function errorInLog(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  lines: readonly string[],
  timeOf?: (line: string) => number | undefined,
): Promise<(Finding & { line: string }) | undefined> {
  for (const line of new Set(lines.toReversed())) {
    if (harmlessLine.test(line)) continue;
    const isNearEnd = lines.slice(-finalLineCount).includes(line);
    // Servers try privileged tuning at startup and carry on when it is denied.
    if (/not permitted/i.test(line) && !isNearEnd) continue;
    const host = line.includes("server can't find") ? failedLookup(lines) : undefined;
    const found = await (host
      ? lookupFault(reader, pod, host.replace(`.${pod.metadata.namespace}.svc.cluster.local`, ''))
      : explainLogError(reader, pod, spec, line, timeOf?.(line), lines));
    if (found) return { ...found, line };
  }
  return undefined;
}

export async function explainLogError(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  line: string,
  time = reader.now,
  lines: readonly string[] = [line],
): Promise<Finding | undefined> {
  const forbidden = await forbiddenIn(reader, line);
  if (forbidden) return { ...forbidden, fix: { ...forbidden.fix, outsidePod: true } };
  if (line.includes('tcp://') && parseError.test(line)) {
    const variables = await variablesOf(reader, pod, spec);
    const link = variables.find(({ from, value = '' }) => from === 'Service' && line.includes(value));
    if (link) return defectOf(link);
  }

  const host = lookupErrors.map((pattern) => pattern.exec(line)?.[1]).find(Boolean);
  if (host) {
    const fault = await lookupFault(reader, pod, host);
    if (fault) return withAddressOrigin(reader, pod, spec, { address: host }, fault);
    return literalLookupError.test(line) ? unqualifiedName(reader, pod, host) : undefined;
  }
  if (rejectedLogin.test(line) || passwordError.test(line)) {
    const password = await wrongPassword(reader, pod, spec, await peersOf(reader, pod));
    if (password) return password;
  }
  if (connectionError.test(line)) {
    return (await connectionFault(reader, pod, spec, line)) ?? slownessIn(reader, pod, line, time);
  }
  if (workerTimeoutLine.test(line)) return explainWorkerTimeout(reader, pod, spec, time);
  if (timeoutError.test(line)) return slownessIn(reader, pod, line, time);
  if (addressInUse.test(line)) return portConflict(pod, spec);
  return localCause(reader, pod, spec, line, lines);
}

/** For an error that is about the container's image, files, storage or variables. */
async function localCause(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  line: string,
  lines: readonly string[],
): Promise<Finding | undefined> {
  const missing = await missingFile(reader, pod, spec, line, lines);
  if (missing) return missing;
  if (missingModule.test(line)) {
    return finding(
      'The program imports a module that is not in its image.',
      'Install the package with pip or npm in the Dockerfile, or COPY your own module, and build the image with a new tag.',
    );
  }
  if (/The image nicolaka\/netshoot has/.test(line) && (await hasNoEgress(reader, pod))) {
    return finding(
      'Packages that the image lacks cannot be installed here: this cluster has no internet access.',
      'Use an image that has them, or put your own files into a ConfigMap.',
    );
  }

  const locked = await lockHolder(reader, pod, spec, line);
  if (locked) return locked;
  if (/exec/i.test(line)) {
    const inspected = await inspectContainer(reader, pod, spec.name);
    const exec = execFailure(line, spec, inspected?.executable);
    if (exec) return exec;
  }
  if (missingTable.test(line)) {
    const peers = await peersOf(reader, pod);
    const misplaced = await misplacedVolume(reader, [pod, ...peers.slice(0, maxInspectedPeers)]);
    if (misplaced) return misplaced;
  }

  const known = knownErrors.find(({ pattern }) => pattern.test(line));
  if (!known) return (await fileError(reader, pod, spec, line, lines)) ?? missingVariable(reader, pod, spec, line);
  const { cause, advice, variable } = known;
  const defined = spec.env?.find(({ name }) => name === variable);
  return finding(cause, defined ? `${defined.name} is defined, so it is probably empty. Give it a value.` : advice);
}

function destinationIn(line: string) {
  // nginx also logs its client's address and its own name.
  const text = nginxUpstream.exec(line)?.groups?.url ?? line.replace(' ::1:', ' localhost:');
  const match = ipAndPort.exec(text) ?? hostAndPort.exec(text);
  const { address, port } = match?.groups ?? {};
  return address ? { address, port: Number(port) || undefined } : undefined;
}

async function connectionFault(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  line: string,
): Promise<Finding | undefined> {
  const destination = destinationIn(line);
  const fault = destination && (await dialFault(reader, pod, destination));
  return fault ? withAddressOrigin(reader, pod, spec, destination, fault) : recentDialFault(reader, pod);
}

/** For a timeout, or for a connection that failed although nothing blocks it now. */
async function slownessIn(reader: ClusterReader, pod: Pod, line: string, time: number): Promise<Finding | undefined> {
  const peers = await peersOf(reader, pod, destinationIn(line)?.address);
  const isTimeout = timeoutError.test(line);
  const period = periodBefore(time, line);
  const starting = peers.filter((peer) => wasStartingSlowly(peer, period));
  if (!isTimeout && starting.length === 0) return undefined;
  const found = isTimeout
    ? await clientDelay(reader, peers, pod, period, line)
    : await slownessDuring(reader, starting, period);
  return found && { ...found, resolved: !isTimeout || elapsedSince(time, reader.instant) > recentTimeoutMs };
}

function portConflict(pod: Pod, spec: Container): Finding {
  const siblings = pod.spec.containers.filter(({ name }) => name !== spec.name).map(({ name }) => code(name));
  if (pod.spec.hostNetwork) {
    return finding(
      'Likely cause: with hostNetwork it shares the ports of its node, where another process has that one.',
      'Use another port, or remove hostNetwork.',
      listSocketsCommand(pod),
    );
  }
  if (siblings.length > 0) {
    const oneOf = siblings.length > 1 ? 'one of ' : '';
    return finding(
      `The containers of a pod share their ports. Likely cause: ${oneOf}${formatList(siblings)} listens on the same one.`,
      'Configure one program to use another port; containerPort alone does not change it.',
      listSocketsCommand(pod),
    );
  }
  return finding(
    'Likely cause: the container opens the same port twice.',
    'Check whether its command or a hook starts the server a second time.',
    `kubectl get pod ${argsOf(pod)} -o yaml`,
  );
}
