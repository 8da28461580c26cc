// Runs a simple command: its assignments, expansions and redirections.

import type { Command } from 'unbash';
import { type CommandContext, err } from '../command.ts';
import { assign, expandArray } from './assign.ts';
import { type Expander, expandAssigned, expandText, expandToString, expandWords } from './expand.ts';
import { checkWordCount } from './limits.ts';
import { quotedIfNeeded } from './quoting.ts';
import { type Redirected, redirect } from './redirect.ts';
import type { ArrayEntries } from './values.ts';

export async function trace(text: string, run: CommandContext, by: Expander): Promise<void> {
  const { options } = run.state;
  if (!options.xtrace) return;
  // PS4 may run commands.
  options.xtrace = false;
  err(run, `${await expandText(run.state.get('PS4') ?? '+ ', by)}${text}\n`);
  options.xtrace = true;
}

/** Makes the redirections of `exec` apply to the commands that follow. */
function keepOpen({ run: inner, save, finish }: Redirected, run: CommandContext): void {
  const { state } = run;
  if (inner.input !== run.input) {
    if (state.interactive && run.io.tty)
      err(
        run,
        "bash: exec: redirecting the shell's stdin is not supported; redirect the command that reads the file\n",
      );
    else {
      const original = state.reads?.to === run.input ? state.reads.from : run.input;
      state.reads = { from: original, to: inner.input };
    }
  }
  run.outputs.clear();
  run.inputs.clear();
  for (const [number, output] of inner.outputs) run.outputs.set(number, output);
  for (const [number, input] of inner.inputs) run.inputs.set(number, input);
  state.machine.unsaved.add(save);
  state.opened.push(finish);
}

export async function runSimple(node: Command, run: CommandContext, by: Expander): Promise<number> {
  const { state } = run;
  state.substituted = 0;
  for (const save of state.machine.unsaved) await save();
  const arrays = new Map<string, ArrayEntries>();
  const words = node.name ? await expandWords([node.name], by) : [];
  for (const argument of node.args) {
    if (argument.type === 'Word') words.push(...(await expandWords([argument], by)));
    else {
      const { name, index, append, value } = argument;
      const subscript = index ? `[${await expandToString(index, by)}]` : '';
      const target = `${name}${subscript}${append ? '+' : ''}=`;
      if (value.type === 'ArrayValue') arrays.set(name, await expandArray(value, by));
      words.push(value.type === 'ArrayValue' ? target : target + (await expandAssigned(value, by)));
    }
    checkWordCount(words.length - 1);
  }
  const restores: (() => void)[] = [];
  try {
    for (const each of node.prefix) {
      if (each.type !== 'Assignment') continue;
      if (words.length > 0) {
        restores.unshift(state.save(each.name));
        state.exported.add(each.name);
      }
      await trace(await assign(each, by), run, by);
    }
    if (state.options.xtrace && words.length > 0) await trace(words.map(quotedIfNeeded).join(' '), run, by);
    const redirected = await redirect(node.redirects, run, by);
    if (words.length === 1 && words[0] === 'exec' && node.redirects.length > 0) {
      keepOpen(redirected, run);
      return 0;
    }
    try {
      const lookup = node.name?.text === words[0] ? 'typed' : undefined;
      return words.length === 0 ? state.substituted : await run.words(words, { ...redirected.run, arrays, lookup });
    } finally {
      await redirected.finish();
    }
  } finally {
    for (const restore of restores) restore();
    state.lastArgument = words.at(-1) ?? '';
  }
}
