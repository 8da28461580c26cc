// Parses nft scripts into commands on one object each. It covers the syntax that Drydock generates: for kube-proxy,
// NetworkPolicies, hostPorts, published ports and sidecar redirects.

import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';

export interface Command {
  verb: 'add' | 'delete' | 'flush';
  /** nftables maps have the kind 'set' too. */
  kind: 'table' | 'chain' | 'set' | 'element' | 'rule';
  table: string;
  /** The chain or set; empty for a table. */
  name: string;
  /** The text of a rule or element, or the declaration of a chain or set. */
  body: string;
}

const stringOrPunctuation = /"[^"]*"|[{},;\n]/g;
const statementSyntax = /^(?:(?<verb>add|delete|flush(?= chain| table)) )?(?<kind>\w+) ip (?<table>\S+) ?(?<rest>.*)$/s;
const objectSyntax = /^(?<keyword>chain|set|map|element|rule) (?<name>\S+) ?(?<rest>.*)$/s;
const chainDeclaration = /^(?:type|policy) /;

export function unsupported(text: string): never {
  throw new RuntimeError('InvalidArgument', `nftables: unsupported syntax on a Docker host: ${text}`);
}

export const formatCommand = ({ verb, kind, table, name, body }: Command): string =>
  `${verb} ${kind} ip ${table} ${name} ${body}`.trim();

/** Splits at the separators that are outside braces and quotes. */
export function split(text: string, separators = ';\n'): string[] {
  const parts: string[] = [];
  let start = 0;
  let depth = 0;
  for (const match of text.matchAll(stringOrPunctuation)) {
    const token = match[0];
    if (token === '{') depth++;
    if (token === '}') depth--;
    if (depth > 0 || !separators.includes(token)) continue;
    parts.push(text.slice(start, match.index));
    start = match.index + 1;
  }
  return [...parts, text.slice(start)].map((part) => part.trim()).filter(Boolean);
}

/** The text between the braces of an optional block. */
function blockOf(text: string): string {
  if (text === '') return '';
  if (!text.startsWith('{') || !text.endsWith('}')) unsupported(text);
  return text.slice(1, -1);
}

/** Throws a RuntimeError for unsupported syntax. */
export function parseScript(script: string): Command[] {
  return split(script).flatMap((statement) => {
    const parts = statementSyntax.exec(statement)?.groups ?? unsupported(statement);
    const { verb = 'add', kind = '', table = '', rest = '' } = parts;
    const base = { verb: verb as Command['verb'], table };
    if (kind !== 'table') return parseObject(base, `${kind} ${rest}`);
    const objects = split(blockOf(rest)).filter((each) => !each.startsWith('comment '));
    const contents = objects.flatMap((each) => parseObject(base, each));
    return inDependencyOrder([{ ...base, kind, name: '', body: '' }, ...contents]);
  });
}

function parseObject(base: Pick<Command, 'verb' | 'table'>, text: string): Command[] {
  const { keyword, name = '', rest = '' } = objectSyntax.exec(text)?.groups ?? unsupported(text);
  const command = (kind: Command['kind'], body: string): Command => ({ ...base, kind, name, body });
  const elements = (block: string) => split(blockOf(block), ',').map((each) => command('element', each));
  if (keyword === 'rule') return base.verb === 'add' ? [command('rule', rest)] : unsupported(text);
  if (keyword === 'element') return elements(rest);
  const declaration: string[] = [];
  const contents: Command[][] = [];
  for (const line of split(blockOf(rest))) {
    if (line.startsWith('elements = ')) contents.push(elements(line.slice('elements = '.length)));
    else if (keyword === 'chain' && !chainDeclaration.test(line)) contents.push([command('rule', line)]);
    else if (!line.startsWith('comment ')) declaration.push(line);
  }
  return [command(keyword === 'chain' ? 'chain' : 'set', declaration.join('; ')), ...contents.flat()];
}

/** Orders additions so that every object exists before another refers to it. */
export const inDependencyOrder = (commands: readonly Command[]): Command[] =>
  ['table', 'chain', 'set', 'element', 'rule'].flatMap((kind) => commands.filter((each) => each.kind === kind));
