// The subcommands, flags and members of window.drydock that the user docs show exist.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { marked } from 'marked';
import { API, type Symbol as Declared, SymbolFlags } from 'typescript/sync';
import { expect, onTestFinished, test, vi } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { manualPages } from '../../scripts/lib/manual.ts';
import { findCall } from '../../src/base/command/call.ts';
import { drydock } from '../../src/cli/commands.ts';
import { dispatch } from '../../src/cli/dispatch.ts';

const root = join(import.meta.dirname, '../..');
const read = (file: string) => readFileSync(join(root, file), 'utf8');

/** The code spans and code blocks. */
function codeIn(markdown: string): string[] {
  const code: string[] = [];
  marked.walkTokens(marked.lexer(markdown), (token) => {
    if (token.type === 'code' || token.type === 'codespan') code.push(token.text);
  });
  return code;
}

const firstColumnIn = (markdown: string) => markdown.match(/(?<=^\| )`.+?(?= \|)/gm) ?? [];
const flagsIn = (text: string): string[] => text.match(/(?<![\w-])--[a-z][a-z-]*/g) ?? [];

/** Privacy lists caches whose names look like commands. */
const skippedPage = /privacy/;
const userPages = ['README.md', ...manualPages().filter((page) => !skippedPage.test(page))];
const userCode = userPages.flatMap((page) => codeIn(read(page)));

/** At the start of a line or after "&&", up to the next operator or comment. */
const commandLine = /(?<=^|&& )drydock(?: (?<subcommand>[a-z]+))?(?<args> [^\n#&|]*|$)/gm;

test('subcommands and flags', () => {
  const shown = new Map<string, string[]>();
  for (const match of userCode.join('\n').matchAll(commandLine)) {
    const { subcommand = '', args = '' } = match.groups!;
    shown.set(subcommand, [...(shown.get(subcommand) ?? []), ...flagsIn(args)]);
  }
  expect(shown.get('check')).toContain('--strict');

  const allFlags: string[] = [];
  for (const [subcommand, flags] of shown) {
    const call = findCall(drydock, [subcommand]);
    expect.soft(call.subcommands.join(' ')).toBe(subcommand);
    const known = call.flags.specs().map(({ name }) => `--${name}`);
    expect.soft(known, `drydock ${subcommand}`).toEqual(expect.arrayContaining(flags));
    allFlags.push(...known);
  }
  const tabled = flagsIn(firstColumnIn(read('docs/reference/cli.md')).join(' '));
  expect(tabled).toContain('--port');
  expect(tabled.filter((flag) => !allFlags.includes(flag))).toEqual([]);
});

/** Paths from `drydock`. The table of the cluster's members writes siblings as "`faults.kill()`, `.start()`". */
function documentedMembers(): string[] {
  const page = read('docs/reference/console.md');
  const direct = codeIn(page).flatMap((code) => code.match(/(?<=(?<![\w/])drydock\.)(?!dev\/)[\w.]*\w/g) ?? []);
  const [, clusterSection = ''] = page.split('| Member |');
  const ofCluster = firstColumnIn(clusterSection).flatMap((cell) => {
    const [first = '', ...others] = codeIn(cell).map((code) => code.replace(/\(.*/, ''));
    const [owner] = first.split('.');
    return [first, ...others.map((sibling) => owner + sibling)];
  });
  return [...direct, ...ofCluster.map((path) => `cluster.${path}`)];
}

// src/ui/app/automation.ts compiles only if it satisfies the declarations.
test('members of window.drydock', () => {
  const file = join(root, manifest.types);
  using compiler = new API();
  const program = compiler.createProgram([file], { strict: true, types: [], lib: ['lib.es2020.d.ts'] });
  const { checker } = program.getProject();
  const global = checker.resolveName('drydock', SymbolFlags.Variable);
  const memberOf = (owner: Declared | undefined, name: string) =>
    owner && checker.getPropertyOfType(checker.getNonNullableType(checker.getTypeOfSymbol(owner)), name);

  const members = documentedMembers();
  expect(members).toEqual(expect.arrayContaining(['files.ready', 'cluster.faults.start']));
  expect(members.filter((path) => !path.split('.').reduce(memberOf, global))).toEqual([]);
});

test('the command, the lock file and the table of releases have the version in package.json', async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  await dispatch(['--version'], new URL(import.meta.url));
  expect(log).toHaveBeenCalledWith(manifest.version);
  expect(JSON.parse(read('package-lock.json')).version).toBe(manifest.version);
  const [major, minor] = manifest.version.split('.');
  expect(read('docs/reference/compatibility.md')).toContain(`\n| ${major}.${minor} |`);
});
