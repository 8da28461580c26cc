// What the report on a failed command shows of its input: its arguments, and the files that they name.

import { basename } from '../../../base/files/path.ts';
import { shellQuote } from '../../../base/lib/shell-quote.ts';
import type { Part } from '../../../explain/report/part.ts';
import type { Invocation } from './explained-request.ts';
import { flagsIn } from './kubectl-flags.ts';

const maxFiles = 3;
const maxFileBytes = 200_000;
/** Elsewhere, -f may mean --follow or --force. */
const manifestName = /\.(?:ya?ml|json)$/i;
const defaultComposeFiles = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml'];

const valuesOf = (args: string[], flag: string) => flagsIn(args, flag).flatMap(({ value }) => value.split(','));
const manifestsIn = (args: string[], flag: string) => valuesOf(args, flag).filter((path) => manifestName.test(path));

function composeFiles(args: string[]): string[] {
  const named = manifestsIn(args, 'f|file=');
  return named.length > 0 ? named : defaultComposeFiles;
}

function dockerFiles(args: string[]): string[] {
  if (args[0] === 'compose') return composeFiles(args);
  if (!args.slice(0, 2).includes('build')) return [];
  const context = args.at(-1) ?? '.';
  return [valuesOf(args, 'f|file=')[0] ?? `${context}/Dockerfile`, `${context}/.dockerignore`];
}

const kubectlFiles = (args: string[]) => manifestsIn(args, 'f|filename=');

/** The programs whose secret arguments a report recognizes, and the files that each may have read. */
const filesByProgram = new Map([
  ['kubectl', kubectlFiles],
  ['k', kubectlFiles],
  ['helm', (args: string[]) => manifestsIn(args, 'f|values=')],
  ['docker', dockerFiles],
  ['podman', dockerFiles],
  ['docker-compose', composeFiles],
]);

async function filePart(path: string, { readFile }: Invocation): Promise<Part[]> {
  const bytes = await readFile(path).catch(() => undefined);
  if (!bytes) return [];
  const content = bytes.length > maxFileBytes ? '(too large to include)' : new TextDecoder().decode(bytes);
  const title = `${path}, as it is now`;
  return [{ section: 'Manifests', rank: 0, title, command: `cat ${shellQuote(path)}`, content: content || '(empty)' }];
}

export async function inputParts(invocation: Invocation): Promise<Part[]> {
  const [program = '', ...args] = invocation.words;
  const paths = filesByProgram.get(basename(program))?.(args);
  if (!paths) return [];
  const content = invocation.words.map(shellQuote).join(' ');
  const files = await Promise.all(paths.map((path) => filePart(path, invocation)));
  return [{ section: 'Evidence', rank: -1, title: 'The command', content }, ...files.flat().slice(0, maxFiles)];
}
