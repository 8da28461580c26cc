// Parses the strings that stand for ports, mounts and commands.

import { maxPort } from '../../lib/integer-limits.ts';
import { errorAt, fail, type Path, type Scope } from './rules.ts';

const portRange = /^\d+(-\d+)?$/;
/** [[IP:][HOST[-HOST]]:]CONTAINER[-CONTAINER][/PROTOCOL] */
const portMapping = /^(?:(?:\[?(?<ip>.*?)\]?:)?(?<host>[^:]*):)?(?<container>[^:/]*)(?:\/(?<protocol>.*))?$/;

function expandRange(range: string, role: string, path: Path): number[] {
  const [first = 0, last = first] = range.split('-').map(Number);
  if (!portRange.test(range) || first > last || last > maxPort) {
    throw errorAt(path, `invalid ${role}: ${range}`);
  }
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

/** Returns one item for each container port. */
export function parsePorts(value: string, path: Path): object[] {
  const { ip, host, container = '', protocol = 'tcp' } = portMapping.exec(value)?.groups ?? {};
  const targets = expandRange(container, 'containerPort', path);
  const hostPorts = host ? expandRange(host, 'hostPort', path) : [];
  const isRange = targets.length > 1;
  if (host && isRange && hostPorts.length !== targets.length) {
    throw errorAt(path, `invalid ranges specified for container and host Ports: ${container} and ${host}`);
  }

  return targets.map((target, index) => {
    const port: Record<string, unknown> = { target };
    if (ip) port['host_ip'] = ip;
    if (host) port['published'] = isRange ? hostPorts[index] : host;
    port['protocol'] = protocol.toLowerCase();
    return port;
  });
}

/** [SOURCE:]TARGET[:OPTIONS] */
export function parseMount(value: string, { path }: Scope): object {
  const parts = value.split(':');
  if (parts.includes('')) throw errorAt(path, `invalid spec: ${value}: empty section between colons`);
  if (parts.length === 1) return { type: 'volume', target: value, volume: {} };

  const [source = '', target, optionText = ''] = parts;
  const options = optionText.split(/\W/);
  const isHostPath = /^[./~]/.test(source);
  const type = isHostPath ? 'bind' : 'volume';

  const details: { selinux?: string; nocopy?: boolean } = {};
  const selinux = options.find((option) => option === 'z' || option === 'Z');
  if (type === 'bind' && selinux) details.selinux = selinux;
  if (options.includes('nocopy')) details.nocopy = true;

  const access = options.includes('ro') ? { read_only: true } : {};
  return { type, source, target, ...access, [type]: details };
}

/** An escaped character, a string in double quotes, or one in single quotes. */
const quotedPart = /\\.|"(?:[^"\\]|\\.)*"|'[^']*'/gs;
const plainCharacter = /[^\s"'\\;&|<>]/;
/** A word, or else a single character: an operator or a quote that is not closed. */
const commandToken = new RegExp(`(?:${plainCharacter.source}|${quotedPart.source})+|\\S`, 'gs');

const isUnclosedQuote = (token: string) => /^["'\\]$/.test(token);
const isShellOperator = (token: string) => /^[;&|<>]$/.test(token);

function unquote(word: string): string {
  return word.replace(quotedPart, (part) => {
    if (part.startsWith('\\')) return part.slice(1);
    const content = part.slice(1, -1);
    return part.startsWith('"') ? content.replace(/\\(.)/gs, '$1') : content;
  });
}

/** No shell runs a command, and Compose drops everything from its first operator on. */
export function splitCommand(line: string, scope: Pick<Scope, 'path' | 'warn'>): string[] {
  const tokens = line.match(commandToken) ?? [];
  if (tokens.some(isUnclosedQuote)) fail(scope, 'has an unclosed quote: invalid command line string');

  const end = tokens.findIndex(isShellOperator);
  if (end === -1) return tokens.map(unquote);

  const field = scope.path.join('.');
  scope.warn(`${field} ends at "${tokens[end]}", as no shell runs it. Use sh -c "..."`, scope.path);
  return tokens.slice(0, end).map(unquote);
}
