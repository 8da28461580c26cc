// `git clone` for public GitHub repositories. Browsers cannot use git's protocol, so a clone has files but no history.

import { findCall } from '../../../base/command/call.ts';
import { PlainError } from '../../../base/command/errors.ts';
import { bool, type Flags, flagList, text } from '../../../base/command/flags.ts';
import { type CommandNode, suggestions } from '../../../base/command/tree.ts';
import { formatSize } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { manualUrl } from '../../../base/lib/manual.ts';
import type { ShellIo } from '../../command.ts';
import { clientCommand } from '../cluster-cli.ts';
import { checkDestination, checkOut } from './checkout.ts';
import { downloadRepository, parseRemote } from './download.ts';

const exitCodes = { fatal: 128, usage: 129, interrupted: 130 };

/** Without history or submodules, these change nothing. */
const ignoredFlags =
  'v|verbose progress single-branch no-single-branch no-tags filter= o|origin= j|jobs= recursive recurse-submodules shallow-submodules';

const root: CommandNode = {
  use: 'git',
  short: 'Download the files of a public GitHub repository, without its history',
  commands: [
    {
      use: 'clone URL [DIR]',
      short: 'Download a repository into a new directory',
      examples: ['git clone https://github.com/kubernetes/examples'],
      flags: [
        text('branch', 'The branch or tag to download', { short: 'b' }),
        text('depth', 'Accepted for compatibility: no history is downloaded'),
        bool('quiet', 'Print only warnings and errors', { short: 'q' }),
        ...flagList(ignoredFlags).map((flag) => ({ ...flag, hidden: true })),
      ],
    },
  ],
};

const unsupported: [commands: string, advice: string][] = [
  ['checkout switch branch tag', 'For another branch or tag, run: git clone -b NAME URL DIR'],
  ['pull fetch merge rebase remote submodule', 'Clone the repository that you need into a new directory.'],
  ['init add commit push stash config', "To keep your work, use the editor's Files > Download all files."],
  ['restore reset revert', "For earlier versions, use the editor's Files > Recover files."],
  ['status diff', 'To see your changes, clone into a second directory and run diff -r.'],
  ['log show blame rev-parse describe', 'The history is on GitHub.'],
  ['mv rm grep', 'Run the command without "git".'],
];

function refusal(word: string): PlainError {
  const isMisspelledClone = suggestions(word, ['clone']).length > 0 && word !== 'clean';
  if (isMisspelledClone)
    return new PlainError(
      `git: '${word}' is not a git command. See 'git --help'.\n\nThe most similar command is\n\tclone`,
    );
  const advice =
    unsupported.find(([commands]) => commands.split(' ').includes(word))?.[1] ??
    `See ${manualUrl('learning/editor.md#git-clone')}`;
  return new PlainError(
    `git: '${word}' is not supported: this terminal has only git clone, which downloads files without history.\n${advice}`,
  );
}

const usage = (message: string) =>
  new PlainError(`${message}\n\nusage: git clone [<options>] [--] <repo> [<dir>]`, exitCodes.usage);

async function clone([url, given, ...extra]: string[], flags: Flags, io: ShellIo): Promise<void> {
  if (url === undefined) throw usage('fatal: You must specify a repository to clone.');
  if (extra.length > 0) throw usage('fatal: Too many arguments.');
  const depth = flags.string('depth');
  if (depth && !(Number.parseInt(depth, 10) > 0)) throw new Error(`depth ${depth} is not a positive number`);
  const remote = parseRemote(url);
  const directory = given ?? remote.name;
  const log = (message: string) => flags.bool('quiet') || io.stderr(message);
  await checkDestination(io.files, directory);
  log(`Cloning into '${directory}'...\n`);
  const entries = await downloadRepository(remote, flags.string('branch'), io, (done, total) => {
    if (io.tty) log(`Receiving files: ${done}/${total}\r`);
  });
  await checkOut(io.files, directory, entries, io.signal);
  const files = entries.filter(({ type }) => type === 'blob');
  const size = formatSize(files.reduce((sum, { content }) => sum + content.length, 0));
  if (entries.length === 0) io.stderr('warning: You appear to have cloned an empty repository.\n');
  else log(`Receiving files: 100% (${files.length}/${files.length}), ${size}, done.\n`);
  for (const { type, path } of entries)
    if (type === 'commit') io.stderr(`warning: submodule '${path}' was not cloned\n`);
  log('hint: Only the files were downloaded. There is no history and no .git directory.\n');
}

export const git = clientCommand(root, async (words, io) => {
  try {
    const { command, flags, operand, parse, help } = findCall(root, words);
    if (command === root && (operand || words[0] === '--version')) throw refusal(operand ?? '--version');
    const rejectFlag = (flag: string) => {
      throw usage(`error: unknown or unsupported option \`${flag.replace(/^--?/, '')}'`);
    };
    const { args } = parse(rejectFlag, (message) => usage(`error: ${message}`));
    if (command === root || flags.bool('help')) io.stdout(help());
    else await clone(args, flags, io);
    return words.length === 0 ? 1 : 0;
  } catch (error) {
    if (io.signal?.aborted) return exitCodes.interrupted;
    io.stderr(`${error instanceof PlainError ? '' : 'fatal: '}${messageOf(error)}\n`);
    return error instanceof PlainError ? error.exitCode : exitCodes.fatal;
  }
});
