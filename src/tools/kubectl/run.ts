// Finds the command a line names, runs it, and turns what it throws into text on stderr and an exit code.

import { CliError } from '../../base/command/errors.ts';
import type { FlagSpec } from '../../base/command/flags.ts';
import { descend, firstWord, suggestions } from '../../base/command/tree.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { interruptedExitCode } from '../../base/lib/exit-codes.ts';
import { shellSplit } from '../../base/lib/shell-commands.ts';
import { addonHints } from './advice/addon-hints.ts';
import { type Command, execute, loadHelp } from './cli/command.ts';
import { hintOf, renderError } from './cli/errors.ts';
import { entryOf, groups, registry } from './commands/registry.ts';
import type { KubectlIo } from './io.ts';
import { globalFlags, Kube } from './kube.ts';
import { waitForControllers } from './recent-writes.ts';
import { forgetManifests, manifestsRead, withStdinFile } from './resource/files.ts';

/**
 * Runs one command. `args` are the words after "kubectl" (a string is split as a shell would; a leading "kubectl" or
 * "k" is dropped). Output goes to `io`; the result is the exit code (130 after Ctrl-C). Never throws for a failed
 * command.
 */
export async function runKubectl(args: string | string[], terminal: KubectlIo): Promise<number> {
  let io = terminal;
  let words: string[] = [];
  try {
    words = typeof args === 'string' ? shellSplit(args) : [...args];
    if (words[0] === 'kubectl' || (typeof args === 'string' && words[0] === 'k')) words.shift();
    if (words.some((word) => word.includes('/dev/stdin'))) io = withStdinFile(io);
    const exitCode = await dispatch([...words], io);
    await suggestAddons(words, '', io);
    return exitCode;
  } catch (error) {
    if (io.signal?.aborted) return interruptedExitCode;
    const { text, exitCode } = renderError(error);
    if (exitCode === 0 && !text) return 0;
    io.stderr(text);
    const correction = hintOf(error);
    if (correction) io.hint?.(correction);
    await suggestAddons(words, text, io);
    const manifests = io.hint ? manifestsRead(io).filter(({ generated }) => !generated) : [];
    if (manifests.length > 0)
      for (const hint of (await loadModule(() => import('./advice/hints.ts'))).hintsFor(manifests, error))
        io.hint?.(hint);
    return exitCode;
  } finally {
    forgetManifests(io);
    io.quoting?.(undefined);
  }
}

async function suggestAddons(words: string[], error: string, io: KubectlIo): Promise<void> {
  if (!io.hint) return;
  const crdFiles = manifestsRead(io).flatMap(({ text }) => (text.includes('CustomResourceDefinition') ? text : []));
  for (const hint of await addonHints(io, words, error, crdFiles)) io.hint(hint);
}

const flagsWithin = ({ flags = [], commands }: Command): FlagSpec[] => [
  ...flags,
  ...(commands?.flatMap(flagsWithin) ?? globalFlags),
];

/** A command's own flags may precede its name, and only that command knows which of them take a value. */
async function commandIndex(words: string[]): Promise<number> {
  for (const [index, word] of words.entries()) {
    const entry = words[0]?.startsWith('-') && entryOf(word);
    if (entry && firstWord(words, flagsWithin(await loadModule(entry.load))) === index) return index;
  }
  return firstWord(words, globalFlags);
}

function isUnknownFlag(word: string): boolean {
  if (!word.startsWith('-') || word === '-h' || word === '--help') return false;
  return !globalFlags.some(
    (flag) => word.startsWith(`--${flag.name}`) || (flag.short && word.startsWith(`-${flag.short}`)),
  );
}

async function dispatch(words: string[], io: KubectlIo): Promise<number> {
  const print = (text: string) => io.stdout(text);
  const at = await commandIndex(words);
  const name = at < 0 ? undefined : words[at]!;
  if (name === undefined || name === 'help') {
    const topic = name === 'help' ? words.slice(at + 1) : [];
    const unknown = words.find(isUnknownFlag);
    if (topic.length > 0) return await dispatch([...topic, '--help'], io);
    if (unknown && name === undefined)
      throw new CliError(`unknown flag: ${unknown.split('=')[0]}\nSee 'kubectl --help' for usage.`);
    print((await loadHelp()).rootHelp(groups, registry));
    return 0;
  }
  if (name === 'options') {
    print((await loadHelp()).optionsHelp());
    return 0;
  }
  const entry = entryOf(name);
  if (!entry) {
    const similarNames = suggestions(
      name,
      registry.map((each) => each.name),
    );
    if (at > 0) {
      io.stderr(`Error: flags cannot be placed before plugin name: ${words[0]}\n`);
      io.hint?.(`"${name}" is not a kubectl command. Check its spelling, and that each flag before it has a value.`);
      return 1;
    }
    const message = `unknown command ${JSON.stringify(name)} for "kubectl"`;
    if (similarNames.length === 0) throw new CliError(message);
    throw new CliError(`${message}\n\nDid you mean this?\n${similarNames.map((each) => `\t${each}`).join('\n')}\n`);
  }
  const command = await loadModule(() => entry.load());
  await waitForControllers(io);
  const root: Command = { use: 'kubectl', short: '', commands: [command] };
  const found = descend(root, words, flagsWithin);
  let save: (() => Promise<void>) | undefined;
  const code = await execute(
    async (flags) => {
      const given = flags.string('kubeconfig');
      const list = given || io.kubeconfig;
      if (!list) return new Kube(io, flags);
      // `config` creates the file, and the page's kubeconfig is not in the file system.
      const mayBeAbsent = entry.name === 'config' || given.endsWith('/.kube/config');
      if (given && !mayBeAbsent && (await io.files.read(given)) === undefined)
        throw new CliError(`stat ${given}: no such file or directory`);
      const opened = await (await loadModule(() => import('./kubeconfig-file.ts'))).openKubeconfig(
        list,
        io.files,
        io.config,
      );
      save = opened.save;
      return new Kube(io, flags, opened.store);
    },
    found,
    globalFlags,
    print,
    (text) => io.stderr(text),
  );
  await save?.();
  return code;
}
