// Parses the strings that stand for assignments, ports and commands.

import { maxPort } from '../../../base/lib/integer-limits.ts';
import { DeferredError, errorAt, type Path, type Scope } from './rules.ts';

/** NAME=VALUE, or a bare NAME, whose value is null. */
export function parseAssignment(item: string): [string, string | null] {
  const equals = item.indexOf('=');
  if (equals === -1) return [item, null];
  return [item.slice(0, equals), item.slice(equals + 1)];
}

const portRange = /^\+?(?<first>\d+)(?:-(?<last>\d+))?$/;
/** What each port adds to the expanded size of the project. */
const portSize = 50;

function parseRange(range: string, role: string, path: Path) {
  const digits = portRange.exec(range)?.groups;
  const first = Number(digits?.['first']);
  const last = Number(digits?.['last'] ?? first);
  if (!(first <= last && last <= maxPort)) throw errorAt(path, `invalid ${role}: ${range}`);
  return { first, last, count: last - first + 1 };
}

/** [[IP:][HOST[-HOST]]:]CONTAINER[-CONTAINER][/PROTOCOL]. Returns one item for each container port. */
export function parsePorts(value: string, scope: Scope): object[] {
  const parts = value.split(':');
  const [container = '', protocolName] = (parts.pop() ?? '').split('/');
  const host = parts.pop();
  const ip = parts.join(':').replace(/^\[|\]$/g, '');

  const targets = parseRange(container, 'containerPort', scope.path);
  const hostPorts = host ? parseRange(host, 'hostPort', scope.path) : undefined;
  if (hostPorts && targets.count > 1 && hostPorts.count !== targets.count) {
    throw errorAt(scope.path, `invalid ranges specified for container and host Ports: ${container} and ${host}`);
  }
  const protocol = protocolName?.toLowerCase() || 'tcp';
  if (!['tcp', 'udp', 'sctp'].includes(protocol)) {
    throw errorAt(scope.path, `invalid proto: ${protocol}: remove it, or write /tcp`);
  }
  scope.countSize(targets.count * (portSize + ip.length + protocol.length));

  const ports = Array.from({ length: targets.count }, (_, index) => {
    const port: Record<string, unknown> = { target: targets.first + index };
    if (ip) port['host_ip'] = ip;
    if (hostPorts) {
      const { first, last, count } = hostPorts;
      port['published'] = count > targets.count ? `${first}-${last}` : `${first + index}`;
    }
    port['protocol'] = protocol;
    return port;
  });
  // Compose sorts them as text.
  return ports.sort((a, b) => (String(a['target']) < String(b['target']) ? -1 : 1));
}

/** The words of a command, up to its first operator. `unclosed` is the character that is missing or unmatched. */
interface Words {
  words: string[];
  operator?: string;
  unclosed?: string;
}

const shellOperators = ';&|<>';
const commandEscapes: Record<string, string> = { n: '\n', t: '\t' };

/** `...` and $(...) are kept whole, though nothing runs them. */
function scanWords(line: string): Words {
  const words: string[] = [];
  let word: string[] | undefined;
  /** The character that ends the open quote or substitution. */
  let closer: string | undefined;
  const append = (text: string) => {
    word ??= [];
    word.push(text);
  };
  const endWord = () => {
    if (word) words.push(word.join(''));
    word = undefined;
  };

  for (let index = 0; index < line.length; index++) {
    const character = line.charAt(index);
    const isQuote = character === '"' || character === "'";
    if (character === '\\' && closer !== "'") {
      if (++index === line.length) return { words, unclosed: character };
      append(commandEscapes[line.charAt(index)] ?? line.charAt(index));
    } else if (closer) {
      if (closer === ')' && character === '(') return { words, unclosed: character };
      append(character === closer && isQuote ? '' : character);
      if (character === closer) closer = undefined;
    } else if (isQuote) {
      closer = character;
    } else if (' \t\r\n'.includes(character)) {
      endWord();
    } else if (shellOperators.includes(character)) {
      const isDescriptor = character === '>' && /^\d/.test(word?.join('') ?? '');
      if (!isDescriptor) endWord();
      return { words, operator: character };
    } else {
      if (character === '`') closer = character;
      else if (character === '(' && word?.at(-1) === '$') closer = ')';
      else if ('()'.includes(character)) return { words, unclosed: character };
      append(character);
    }
  }
  endWord();
  return closer ? { words, unclosed: closer } : { words };
}

/** No shell runs a command, and Compose drops everything from its first operator on. */
export function splitCommand(line: string, scope: Pick<Scope, 'path' | 'warn'>): string[] {
  const { words, operator, unclosed } = scanWords(line);
  if (unclosed) {
    const hint = '()'.includes(unclosed) ? `put "${unclosed}" in quotes` : `it has an unmatched ${unclosed}`;
    throw new DeferredError(scope.path, `is an invalid command line string: ${hint}`);
  }
  if (operator) {
    scope.warn(`${scope.path.join('.')} ends at "${operator}", as no shell runs it. Use sh -c "..."`, scope.path);
  }
  return words;
}
