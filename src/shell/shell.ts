// The terminal's shell: the bash language, kubectl and common utilities.
//
//   const shell = new Shell();
//   await shell.run('for p in a b; do kubectl get pod $p; done', io); // io: see src/tools/kubectl/io.ts
//
// unbash parses. The interpreter is our own because commands must stream output and read keys (get -w, logs -f, exec
// -it), even in pipelines and loops. awk, sed and similar utilities are the real programs (wasm/).
// Invariants: variables, functions, aliases and the working directory persist between calls to `run`; calls do not
// overlap.

import { suggestions } from '../base/command/tree.ts';
import { loadModule } from '../base/env/load-module.ts';
import { messageOf } from '../base/lib/errors.ts';
import { parseScript } from '../base/lib/shell-parser.ts';
import { awaitsInit } from '../cluster/availability.ts';
import { builtins } from './builtins/builtins.ts';
import { type CommandHistory, runHistory } from './builtins/history.ts';
import { BuiltinError, type CommandContext, ControlFlow, err, FatalError, hintAfterError } from './command.ts';
import { findAllInPath, findInPath } from './commands/bash.ts';
import { runFile } from './commands/executable.ts';
import { runOnNode } from './commands/ssh/node-commands.ts';
import { invisibleCharacterHint, shellOnlyNameHint, unsupportedReason } from './commands/unsupported.ts';
import { runRecorded } from './commands/why/failed-commands.ts';
import { errorSource } from './interpreter/call-stack.ts';
import { callFunction, runNext } from './interpreter/execute.ts';
import { abortLine } from './interpreter/limits.ts';
import { ansiQuoted, singleQuoted } from './interpreter/quoting.ts';
import { reportSyntaxError } from './interpreter/syntax-error.ts';
import { lookUp } from './registry.ts';
import { SessionStack } from './session-stack.ts';

export { isIncomplete, withoutPrompt } from '../base/lib/shell-parser.ts';

const exitCodes = { misuse: 2, notFound: 127, interrupted: 130 };
const minLengthForSuggestion = 3;
const maxDepth = 200;
const downloaders = /(^|\/)(curl|wget|kubectl|kustomize|helm)$/;
const apiClients = /^(kubectl|helm|addons)$/;

/** Runs one command given as words: an alias, a function, a program, or a file of the editor. */
async function runWords(words: string[], { lookup, ...caller }: CommandContext): Promise<number> {
  const [name = '', ...args] = words;
  if (caller.depth >= maxDepth) abortLine(caller, `${name}: maximum nesting level exceeded (${maxDepth})`);
  const run = { ...caller, depth: caller.depth + 1 };
  const { state } = run;
  const alias = state.aliases.get(name);
  const { activeAliases = [] } = run;
  const expandsAliases = lookup === 'typed' && (state.interactive || state.options.expand_aliases);
  if (alias !== undefined && expandsAliases && !activeAliases.includes(name)) {
    const quoted = args.map(singleQuoted);
    // After an alias that ends in a blank, such as sudo='sudo ', the next word can be an alias too.
    const next = alias.endsWith(' ') ? state.aliases.get(args[0] ?? '') : undefined;
    if (next !== undefined) quoted[0] = next;
    return await runText([alias, ...quoted].join(' '), {
      ...run,
      activeAliases: [...activeAliases, name],
      isInline: true,
    });
  }
  const shellFunction = lookup === 'command' ? undefined : state.functions.get(name);
  if (shellFunction) return await callFunction(name, shellFunction, args, caller);
  return await runRecorded(words, run, () => runProgram(words, run));
}

async function runProgram(words: string[], run: CommandContext): Promise<number> {
  const [name = '', ...args] = words;
  const { node } = run.io;
  try {
    const replacesInstallers = run.io.inScenario || run.io.cluster?.config.kubeadm?.bare;
    if (replacesInstallers && downloaders.test(name)) {
      const { withInstallers } = await loadModule(() => import('./installers.ts'));
      run.io = withInstallers(args, { ...run });
    }
    const code = await (node ? runOnNode(node, words, run, lookUp) : lookUp(name)?.(args, run));
    if (code === 1 && apiClients.test(name) && awaitsInit(run.io.cluster?.processes() ?? []))
      run.io.hint?.('There is no API server yet. To create the cluster, run `kubeadm init` on controlplane.');
    if (code !== undefined) return code;

    if (name.includes('/')) return await runFile(name, args, run);
    const path = node ? undefined : await findInPath(name, run);
    if (path) return await runFile(path, args, run);
    const [denied] = node ? [] : await findAllInPath(name, run, { executable: false });
    if (denied) return await runFile(denied, args, run);
  } catch (error) {
    if (error instanceof ControlFlow || error instanceof FatalError) throw error;
    if (run.signal?.aborted) return exitCodes.interrupted;
    let message = messageOf(error);
    if (!message.startsWith(name)) message = `${name}: ${message}`;
    if (name in builtins) message = `${errorSource(run.state)}: ${message}`;
    err(run, `${message}\n`);
    return error instanceof BuiltinError ? 1 : exitCodes.misuse;
  }
  return reportNotFound(words, run);
}

function reportNotFound(words: string[], run: CommandContext): number {
  const [name = ''] = words;
  const { node } = run.io;
  const reason =
    unsupportedReason(name) ??
    (node?.kind === 'hollow' ? 'This is a hollow node, which runs no Linux programs.' : undefined);

  let message = `${ansiQuoted(name) ?? name}: command not found`;
  if (run.state.file) message = `${errorSource(run.state)}: ${message}`;
  if (reason) {
    message += `. ${reason}`;
  } else if (name.length >= minLengthForSuggestion) {
    const [suggestion] = suggestions(name, ['kubectl', 'grep', 'curl', 'watch', 'export']);
    if (suggestion) message += `. Did you mean ${suggestion}?`;
  }
  if (/[“”‘’–—]/.test(words.join(' '))) {
    message +=
      ' The line contains typographic quotes or dashes, which a shell does not recognize: type " and - instead.';
  }
  err(run, `${message}\n`);
  hintAfterError(run, invisibleCharacterHint(name) ?? shellOnlyNameHint(name, run.state));
  return exitCodes.notFound;
}

async function runText(source: string, run: CommandContext): Promise<number> {
  const { commands: pending, error } = parseScript(source);
  let code = 0;
  while (pending.length > 0) code = await runNext(pending, { ...run, source });
  return error ? reportSyntaxError(error, source, run) : code;
}

export class Shell extends SessionStack {
  /** Without a `history`, as in the console, there is no such command. */
  constructor(history?: CommandHistory) {
    super({
      script: runText,
      async words(words, run) {
        const [name, ...args] = words;
        return history && name === 'history' ? runHistory(args, history, run) : await runWords(words, run);
      },
    });
  }
}
