// Finds the command a line names, runs it, and turns what it throws into text on stderr and an exit code.

import { loadModule } from '../env/load-module.ts';
import { type Command, descend, execute, firstWord, suggestions } from './cli/command.ts';
import { CliError, renderError } from './cli/errors.ts';
import { flagHelp } from './cli/flags.ts';
import { shellSplit } from './cli/shell-words.ts';
import { groups, registry } from './commands/registry.ts';
import type { KubectlIo } from './io.ts';
import { globalFlags, Kube } from './kube.ts';
import { waitForControllers } from './recent-writes.ts';
import { forgetManifests, manifestsRead } from './resource/files.ts';

function rootHelp(): string {
  const width = (entries: { name: string }[]) => Math.max(...entries.map((each) => each.name.length), 13) + 3;
  const sections = groups.map((group) => {
    const entries = registry.filter((each) => each.group === group);
    return `${group}\n${entries.map((each) => `  ${each.name.padEnd(width(entries) - 0)}${each.short}`).join('\n')}`;
  });
  return `kubectl controls the Kubernetes cluster manager.

 Find more information at: https://kubernetes.io/docs/reference/kubectl/

${sections.join('\n\n')}

Usage:
  kubectl [flags] [options]

Use "kubectl <command> --help" for more information about a given command.
Use "kubectl options" for a list of global command-line options (applies to all commands).
`;
}

/**
 * Runs one command. `args` are the words after "kubectl" (a string is split as a shell would; a leading "kubectl" or "k" is dropped).
 * Output goes to `io`; the result is the exit code (130 after Ctrl-C). Never throws for a failed command.
 */
export async function runKubectl(args: string | string[], io: KubectlIo): Promise<number> {
  let words: string[] = [];
  try {
    words = typeof args === 'string' ? shellSplit(args) : [...args];
    if (words[0] === 'kubectl' || (typeof args === 'string' && words[0] === 'k')) words.shift();
    const exitCode = await dispatch([...words], io);
    await suggestAddons(words, '', io);
    return exitCode;
  } catch (error) {
    if (io.signal?.aborted) return 130;
    const { text, exitCode } = renderError(error);
    io.stderr(text);
    await suggestAddons(words, text, io);
    if (text.includes('autoscaling annotations must be put under'))
      io.hint?.(
        'Knative scales each Revision separately, so the annotation belongs in the template. Move it there, or run: kn service update NAME --annotation-revision KEY=VALUE',
      );
    const manifests = io.hint ? manifestsRead(io) : [];
    if (manifests.length > 0)
      for (const hint of (await import('./advice/hints.ts')).hintsFor(manifests, error)) io.hint?.(hint);
    return exitCode;
  } finally {
    forgetManifests(io);
    io.quoting?.(undefined);
  }
}

async function suggestAddons(words: string[], error: string, io: KubectlIo): Promise<void> {
  if (!io.hint || io.realCluster) return;
  const crdFiles = manifestsRead(io).flatMap(({ text }) => (text.includes('CustomResourceDefinition') ? text : []));
  if (
    crdFiles.length === 0 &&
    !/no matches for kind|have a resource type|gateways\.|samples\/addons|https:|github\.com/.test(`${error} ${words}`)
  )
    return;
  for (const hint of await (await import('./advice/addon-hints.ts')).addonHints(io.fetch, words, error, crdFiles))
    io.hint(hint);
}

async function dispatch(words: string[], io: KubectlIo): Promise<number> {
  const print = (text: string) => io.stdout(text);
  const at = firstWord(words, globalFlags);
  const name = at < 0 ? undefined : words[at]!;
  if (name === undefined || name === 'help') {
    const topic = name === 'help' ? words.slice(at + 1) : [];
    const unknown = words.find(
      (word) =>
        word.startsWith('-') &&
        !/^(-h|--help)$/.test(word) &&
        !globalFlags.some(
          (flag) => word.startsWith(`--${flag.name}`) || (flag.short && word.startsWith(`-${flag.short}`)),
        ),
    );
    if (topic.length > 0) return await dispatch([...topic, '--help'], io);
    if (unknown && name === undefined)
      throw new CliError(`unknown flag: ${unknown.split('=')[0]}\nSee 'kubectl --help' for usage.`);
    print(rootHelp());
    return 0;
  }
  if (name === 'options') {
    print(`The following options can be passed to any command:\n\n${globalFlags.map(flagHelp).join('\n')}`);
    return 0;
  }
  const entry = registry.find((each) => each.name === name || each.aliases?.includes(name));
  if (!entry) {
    const maybe = suggestions(
      name,
      registry.map((each) => each.name),
    );
    const hint =
      maybe.length > 0 ? `\n\nDid you mean this?\n${maybe.map((each) => `\t${each}`).join('\n')}` : ` for "kubectl"`;
    throw new CliError(
      maybe.length > 0
        ? `unknown command ${JSON.stringify(name)} for "kubectl"${hint}\n`
        : `unknown command ${JSON.stringify(name)} for "kubectl"`,
    );
  }
  const command = await loadModule(() => entry.load());
  await waitForControllers(io);
  const root: Command = { use: 'kubectl', short: '', commands: [command] };
  const found = descend(root, words, (each) => [...(each.flags ?? []), ...globalFlags]);
  let save: (() => Promise<void>) | undefined;
  const code = await execute(
    async (flags) => {
      const given = flags.string('kubeconfig');
      const list = given || io.kubeconfig;
      if (!list) return new Kube(io, flags);
      // "config" makes the file; the page's own is not among the files
      const isThere = entry.name === 'config' || given.endsWith('/.kube/config');
      if (given && !isThere && (await io.files.read(given)) === undefined)
        throw new CliError(`stat ${given}: no such file or directory`);
      const opened = await (await import('./kubeconfig-file.ts')).openKubeconfig(list, io.files, io.config);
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
