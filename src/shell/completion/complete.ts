// Tab completion: finds the command at the end of a line and completes its last word from the registry.

import { positionIn } from '../../base/command/complete.ts';
import { flagList } from '../../base/command/flags.ts';
import { scan } from '../../base/command/scan.ts';
import { timeoutSignal } from '../../base/env/clock.ts';
import { commandsOf, wordsOf } from '../../base/lib/shell-commands.ts';
import { kubectlTree } from '../../tools/kubectl/cli/complete.ts';
import type { CommandContext } from '../command.ts';
import { connect } from '../commands/ssh/connection.ts';
import { nodeFileSystem } from '../commands/ssh/node-file-system.ts';
import { hostOf } from '../commands/ssh/options.ts';
import { ssh } from '../commands/ssh/ssh.ts';
import { wrapperFlags } from '../commands/wrapper-flags.ts';
import { filesIn } from '../filesystem.ts';
import { commandNames, treeOf } from '../registry.ts';
import { namesAt } from './names.ts';

export interface Completion {
  /** The index at which the last word starts. */
  start: number;
  /** Replacements for that word, sorted. */
  candidates: string[];
  /** False if the word continues, as after "pod/" or "--replicas=". */
  space: boolean;
}

const lookupTimeoutMs = 5000;

/** Words that precede a command, with those of their flags that take a value. */
const wrappers = new Map([
  ...'if then elif else while until do ! { command exec type which help'
    .split(' ')
    .map((name) => [name, flagList('')] as const),
  ...Object.entries(wrapperFlags),
  ['xargs', flagList('I= n= P= d= L=')],
  ['ssh', ssh.tree?.flags ?? []],
]);

const redirectionPattern = /\d*[<>]+&?|&>+/;
/** A run of ordinary characters, escapes and complete quotes. */
const wordPattern = /(?:[^\s'"\\|;&()<>`]|\\.|'[^']*'|"(?:[^"\\]|\\.)*")+/;
const tokenPattern = new RegExp(
  `(?<redirection>${redirectionPattern.source})|(?<word>${wordPattern.source})|[\\S\\n]`,
  'g',
);

/** As an argument, the word cannot be taken for a keyword or an assignment. */
const unquoted = (word: string): string => commandsOf(`: ${word}`).flatMap(wordsOf)[1] ?? '';

/**
 * Splits an unfinished line. The shell's parser cannot do this: it takes an open quote for one word, whereas here it is
 * skipped, so that `ssh NODE 'COMMAND` completes.
 */
function lastCommand(line: string) {
  const outer: string[][] = [];
  let words: string[] = [];
  let typed = '';
  let redirected = false;
  let quoted = false;
  for (const match of line.matchAll(tokenPattern)) {
    const token = match[0];
    const { redirection, word } = match.groups ?? {};
    if (word && match.index + word.length === line.length) typed = word;
    else if (redirection) redirected = true;
    else if (word) {
      if (!redirected) words.push(unquoted(word));
      redirected = false;
    } else if (/['"\\]/.test(token)) quoted = true;
    else {
      if (token === '(') outer.push(words);
      words = token === ')' ? (outer.pop() ?? []) : [];
      redirected = false;
    }
  }
  return { words, typed, redirected, quoted };
}

function onNode(destination: string, run: CommandContext): CommandContext {
  const node = connect(hostOf(destination), run.io);
  return { ...run, state: run.state.ofLogin(node.name), io: { ...run.io, node, files: nodeFileSystem(node) } };
}

/** A path may follow a prefix, as in --file=PATH, NODE:PATH or @PATH. Captures its directory. */
const prefixAndDirectory = /^(?:.*[=:@])?(.*\/)?/;
const shellSpecials = /[\s'"\\|;&()<>`$*?[{#]/g;

async function paths(word: string, { state, io }: CommandContext): Promise<string[]> {
  const [start = '', directory = ''] = prefixAndDirectory.exec(word) ?? [];
  const names = await filesIn(state, io.files).list(directory.replace(/^~(?=\/)/, state.home) || '.');
  return names?.map((name) => start + name) ?? [];
}

async function candidatesFor(
  [first, ...args]: string[],
  word: string,
  run: CommandContext,
  expandedAliases: string[] = [],
): Promise<string[]> {
  const { aliases, functions } = run.state;
  // Offering kubectl-convert too early would make the completion of "kubectl" ambiguous.
  const programs = commandNames.filter((name) => name !== 'kubectl-convert' || word.includes('-'));
  if (first === undefined)
    return word.includes('/') ? paths(word, run) : [...programs, 'history', ...aliases.keys(), ...functions.keys()];
  const alias = expandedAliases.includes(first) ? undefined : aliases.get(first);
  if (alias) return candidatesFor([...lastCommand(`${alias} `).words, ...args], word, run, [...expandedAliases, first]);
  const { variable, value = '' } = /^(?<variable>\w+)=(?<value>.*)/s.exec(first)?.groups ?? {};
  if (variable) {
    run.state.set(variable, value);
    run.state.exported.add(variable);
    return candidatesFor(args, word, run, expandedAliases);
  }

  const name = first.replace(/.*\/bin\//, '');
  const wrapper = wrappers.get(name);
  if (wrapper) {
    const tokens = [...scan(args, wrapper, { style: 'getopt' })];
    const operands = tokens.filter((token) => token.type === 'operand');
    // ssh takes a destination before the command, and timeout a duration.
    const command = name === 'ssh' || name === 'timeout' ? operands[1] : operands[0];
    const rest = command ? args.slice(command.at) : [];
    if (name !== 'ssh') return candidatesFor(rest, word, run, expandedAliases);
    if (operands[0]) return candidatesFor(rest, word, onNode(operands[0].value, run), expandedAliases);
  }
  if (name === 'scp' && word.includes(':')) return paths(word, onNode(word.slice(0, word.indexOf(':')), run));

  const tree = name === 'kubectl' ? kubectlTree : await treeOf(name);
  if (!tree) return paths(word, run);
  const position = await positionIn(tree, args, word);
  const { signal, cancel } = timeoutSignal(run.io.clock, lookupTimeoutMs);
  const known = await namesAt(position, { ...run, signal }).catch(() => []);
  cancel();
  const names = known ?? (position.slot ? await paths(position.word, run) : []);
  return [...position.keywords, ...names].map((candidate) => position.prefix + candidate);
}

/** A lookup that fails or times out offers nothing. */
export async function complete(line: string, run: CommandContext): Promise<Completion> {
  const { words, typed, redirected, quoted } = lastCommand(line);
  const word = unquoted(typed);
  const found = await (redirected ? paths(word, run) : candidatesFor(words, word, run)).catch(() => []);
  const escaped = (text: string) => (quoted ? text : text.replace(shellSpecials, '\\$&'));
  const candidates = [...new Set(found)]
    .filter((each) => each.startsWith(word) && !/\p{Cc}/u.test(each))
    .map((each) => typed + escaped(each.slice(word.length)))
    .sort();
  return {
    start: line.length - typed.length,
    candidates,
    space: !quoted && !candidates.every((each) => /[/=]$/.test(each)),
  };
}
