// Redirections (> >> < 2>&1 &> << <<< and /dev/null) for simple and compound commands.

import type { Redirection } from 'unbash';
import { messageOf } from '../../base/lib/errors.ts';
import type { CommandContext } from '../command.ts';
import { isDevice, readDevice } from '../commands/devices.ts';
import { filesIn, missingDirectoryHint } from '../filesystem.ts';
import { errorSource } from './call-stack.ts';
import { type Expander, expandToString, expandWords, hereDocument } from './expand.ts';
import { stoppable } from './limits.ts';
import { type OutputFile, openOutput, runAll } from './output-file.ts';
import { wellFormed } from './raw-bytes.ts';
import { Input } from './streams.ts';

const firstVariableDescriptor = 10;
/** After >&, "N" duplicates a descriptor, "N-" moves it and "-" closes it. */
const descriptorTarget = /^(\d+-?|-)$/;

export interface Redirected {
  run: CommandContext;
  /** Writes the buffered output to the files. */
  save(): Promise<void>;
  /** Saves the files, and waits for the process substitutions that read the output. */
  finish(): Promise<void>;
}

/** Printed by `redirect`, through the redirections that preceded the failure, as in `2>/dev/null < missing`. */
export class RedirectionError extends Error {
  readonly outputs: CommandContext['outputs'];
  readonly hint: string | undefined;
  constructor(message: string, outputs: CommandContext['outputs'], hint?: string) {
    super(message);
    this.outputs = outputs;
    this.hint = hint;
  }
}

export async function redirect(
  redirects: readonly Redirection[],
  run: CommandContext,
  by: Expander,
): Promise<Redirected> {
  if (redirects.length === 0) return { run, save: async () => {}, finish: async () => {} };
  const files = new Map<string, OutputFile>();
  const steps = (step: 'save' | 'end') => [...files.values()].map((file) => file[step]);
  const finish = () => runAll([...steps('save'), ...steps('end')]);
  try {
    return { run: await openAll(redirects, files, run, by), save: () => runAll(steps('save')), finish };
  } catch (error) {
    if (error instanceof RedirectionError) {
      await error.outputs.get(2)?.(`${errorSource(run.state)}: ${error.message}\n`);
      if (error.hint) run.io.hint?.(error.hint);
    }
    await finish();
    throw error;
  }
}

/** Applies the redirections from left to right, and adds the files that it opens for writing to `files`. */
async function openAll(
  redirects: readonly Redirection[],
  files: Map<string, OutputFile>,
  run: CommandContext,
  by: Expander,
): Promise<CommandContext> {
  const outputs = new Map(run.outputs);
  const inputs = new Map(run.inputs);
  const { signal, stop } = stoppable(run);
  let input = run.input;
  for (const each of redirects) {
    const given = each.descriptor?.type === 'FileDescriptor' ? each.descriptor.value : 0;
    if (each.type === 'HereDoc') {
      const text = Input.of(await hereDocument(each, by));
      if (given === 0) input = text;
      else inputs.set(given, text);
      continue;
    }
    if (!each.target) throw new RedirectionError("syntax error near unexpected token `newline'", outputs);
    if (each.type === 'HereString') {
      const text = Input.of(`${await expandToString(each.target, by)}\n`);
      if (given === 0) input = text;
      else inputs.set(given, text);
      continue;
    }
    const { operator, descriptor } = each;
    const names = await expandWords([each.target], by);
    const name = names[0] && wellFormed(names[0]);
    if (names.length !== 1 || name === undefined)
      throw new RedirectionError(`${each.target.text}: ambiguous redirect`, outputs);
    const defaultDescriptor = operator.startsWith('<') ? 0 : 1;
    let from = descriptor?.type === 'FileDescriptor' ? descriptor.value : defaultDescriptor;
    // `{fd}> FILE` stores a free descriptor in the variable fd, and `{fd}>&-` closes that descriptor.
    if (descriptor?.type === 'FileDescriptorVariable') {
      if (name === '-') from = Number(run.state.value(descriptor.name));
      else {
        from = firstVariableDescriptor;
        while (outputs.has(from) || inputs.has(from)) from++;
        run.state.set(descriptor.name, String(from));
      }
    }
    if (/^\/dev\/(tcp|udp)\//.test(name))
      throw new RedirectionError(`${name}: network redirections are not supported; use curl`, outputs);
    if (operator === '<>' && (from === 1 || from === 2))
      throw new RedirectionError(`${name}: writing through <> is not supported`, outputs);
    if (operator === '<' || operator === '<>') {
      let opened = run.input;
      if (name === '/dev/null') opened = Object.assign(Input.empty(), { isDevice: true });
      else if (isDevice(name)) opened = readDevice(name, { ...run, signal });
      else if (name !== '/dev/stdin' && name !== '/dev/tty') {
        if (operator === '<>') await filesIn(run.state, run.io.files).appendFile(name, '');
        const content = await filesIn(run.state, run.io.files).read(name);
        if (content === undefined) {
          const exists = await filesIn(run.state, run.io.files).stat(name);
          throw new RedirectionError(
            `${name}: ${name && exists ? 'Is a directory' : 'No such file or directory'}`,
            outputs,
          );
        }
        opened = Input.ofFile(content, await filesIn(run.state, run.io.files).stat(name));
      }
      if (from === 0) input = opened;
      else inputs.set(from, opened);
      continue;
    }
    if (operator === '<&' || (operator === '>&' && descriptorTarget.test(name))) {
      const source = name === '-' ? from : Number.parseInt(name, 10);
      if (name === '-') run.state.machine.closers.get(from)?.();
      else {
        const reader = source === 0 ? input : inputs.get(source);
        const writer = outputs.get(source);
        if (writer && from !== 0) outputs.set(from, writer);
        else if (reader && from === 0) input = reader;
        else if (reader && from > 2) inputs.set(from, reader);
        else throw new RedirectionError(`${name}: Bad file descriptor`, outputs);
      }
      if (!name.endsWith('-')) continue;
      inputs.delete(source);
      if (source === 0) input = Input.empty();
      else if (source <= 2) outputs.set(source, () => {});
      else outputs.delete(source);
      continue;
    }
    const append = operator.endsWith('>>');
    const isProtected = run.state.options.noclobber && !append && operator !== '>|' && !name.startsWith('/dev/');
    if (isProtected && (await filesIn(run.state, run.io.files).stat(name))?.type === 'file')
      throw new RedirectionError(`${name}: cannot overwrite existing file`, outputs);
    const includesStderr = operator.startsWith('&') || operator === '>&';
    const file =
      files.get(name) ??
      (await openOutput(name, append, { ...run, outputs: new Map(outputs) }, stop).catch(async (error) => {
        throw new RedirectionError(messageOf(error), outputs, await missingDirectoryHint(name, run));
      }));
    files.set(name, file);
    // An input is a snapshot, which `< f > f` must empty too.
    const { stats } = file.write;
    if (stats?.size === 0 && input.file?.stats?.ino === stats.ino) input = Input.ofFile(new Uint8Array(), stats);
    outputs.set(from, file.write);
    if (includesStderr) outputs.set(2, file.write);
  }
  return { ...run, input, inputs, outputs, signal };
}
