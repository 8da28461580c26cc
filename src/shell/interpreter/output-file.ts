// A file that a redirection writes to. It is created or truncated when opened, and output becomes readable twice per
// second and when the command ends.
// Invariant: a file that is being replaced keeps its stored content until `save` or until it has had output for
// `holdMs`, and gets it back if a write fails in that time.

import { FileError } from '../../base/files/file-system.ts';
import { dirname } from '../../base/files/path.ts';
import { type AsyncFileSystem, namingFile } from '../../base/files/shell-files.ts';
import { BufferLimit, tooLarge } from '../../base/lib/buffer-limit.ts';
import { concat, toBytes } from '../../base/lib/encoding/bytes.ts';
import type { CommandContext } from '../command.ts';
import { filesIn } from '../filesystem.ts';
import type { Output } from './streams.ts';

const flushMs = 500;
/** After this, the output is stored as it arrives, so that a reload does not discard a running job's log. */
const holdMs = 3000;
const defaultUmask = 0o022;
const descriptorPath = /^\/dev\/fd\/(\d)$/;
/** The last segment is empty, "." or "..". */
const lacksFileName = /(^|\/)\.{0,2}$/;
const commandSeparator = /[;\n]|&&|\|\|/;
const wordSeparator = /[\s<>|"']+/;

export interface OutputFile {
  write: Output;
  /** Stores what was written so far. Rejects once if a write failed. */
  save?(): Promise<void>;
  /** Closes the pipe of a process substitution, and waits for its reader. */
  end?(): Promise<void>;
}

/** `onFailure` is called when further output would be lost. */
export async function openOutput(
  name: string,
  append: boolean,
  run: CommandContext,
  onFailure: () => void,
): Promise<OutputFile> {
  const discard = () => {};
  if (name === '/dev/null') return { write: discard };
  if (name === '/dev/stdout') return { write: run.outputs.get(1) ?? discard };
  if (name === '/dev/stderr') return { write: run.outputs.get(2) ?? discard };
  const duplicate = run.outputs.get(Number(descriptorPath.exec(name)?.[1]));
  if (duplicate) return { write: duplicate };
  if (name === '/dev/tty') return { write: run.io.stdout };
  return run.state.machine.sinks.get(name) ?? openFile(name, append, run, onFailure);
}

async function openFile(name: string, append: boolean, run: CommandContext, onFailure: () => void) {
  const files = filesIn(run.state, run.io.files);
  const before = await files.stat(name);
  if (lacksFileName.test(name) || before?.type === 'directory')
    throw namingFile(new FileError(name ? 'EISDIR' : 'ENOENT', name), name);
  // Keeps the order of the lines when a script that runs with `>> log` appends to the log itself.
  if (before?.ino) for (const { stats, flush } of run.outputs.values()) if (stats?.ino === before.ino) await flush?.();
  const { umask } = run.state;
  let needsMode = umask !== defaultUmask && !before;
  const parts: Uint8Array[] = [];
  const limit = new BufferLimit();
  let hold: Awaited<ReturnType<AsyncFileSystem['hold']>> | undefined;
  let opened = false;
  let hasOutput = false;
  let isStored = false;
  let failure: unknown;
  let reported = false;
  let flushed = Promise.resolve();
  let cancel: (() => void) | undefined;
  let cancelRelease: (() => void) | undefined;

  async function put(content: Uint8Array, mustStore: boolean): Promise<void> {
    if (append || hasOutput || isStored) await files.appendFile(name, content);
    else {
      if (!mustStore) hold ??= await files.hold(name);
      await files.writeFile(name, content);
    }
    if (needsMode) await files.chmod(name, 0o666 & ~umask);
    needsMode = false;
    opened = true;
    if (hold && !hasOutput) releaseLater();
    hasOutput ||= content.length > 0;
  }

  /** Checks the file instead of `hasOutput`, because the hold also delays storing what others write to it. */
  function releaseLater(): void {
    cancelRelease?.();
    cancelRelease = run.io.clock.after(holdMs, async () => {
      const stats = await files.stat(name).catch(() => undefined);
      if (stats?.size === 0 && hold && !failure) releaseLater();
      else void flush(true);
    });
  }

  async function writeParts(mustStore: boolean): Promise<void> {
    if (limit.exceeded) throw new Error(tooLarge(`${name}: File too large: it`));
    if (parts.length > 0 || !opened) await put(concat(parts.splice(0)), mustStore);
    else if (isStored) return;
    if (hold && !mustStore) return;
    cancelRelease?.();
    hold?.release();
    hold = undefined;
    isStored = true;
    await files.sync([name]);
  }

  function flush(mustStore: boolean): Promise<void> {
    cancel?.();
    cancel = undefined;
    flushed = flushed
      .then(() => (failure ? undefined : writeParts(mustStore)))
      .catch((error) => {
        failure = namingFile(error, name);
        parts.length = 0;
        cancelRelease?.();
        onFailure();
        return hold?.abort();
      })
      .catch(() => {}); // the first error is the one to report
    return flushed;
  }

  // A node has no trash, so its files are opened only once there is output.
  if (!run.io.node) {
    await put(new Uint8Array(), false).catch((error) => {
      hold?.release();
      throw namingFile(error, name);
    });
  } else if (!before && !(await files.stat(dirname(name)))) {
    throw namingFile(new FileError('ENOENT', name), name);
  }

  // Whether the redirection may have emptied the command's own input, as in `sort f > f` typed at a prompt.
  let mayBeInput =
    run.io.tty && run.state.interactive && !run.io.node && !append && before?.size && isNamedBefore(name, run);

  const write: Output = (data) => {
    const bytes = toBytes(data);
    if (failure || !limit.add(bytes)) return onFailure();
    parts.push(bytes);
    cancel ??= run.io.clock.after(flushMs, () => void flush(false));
  };
  write.flush = () => flush(false);
  if (!run.io.node) write.stats = await files.stat(name);

  return {
    write,
    async save() {
      await flush(true);
      if (mayBeInput && !hasOutput && !failure)
        run.io.stderr(
          `warning: ">" emptied ${name} before the command ran. Its old content is in the editor's trash.\n`,
        );
      mayBeInput = false;
      // After `exec > FILE`, this runs before every command.
      if (!failure || reported) return;
      reported = true;
      throw failure;
    },
  } satisfies OutputFile;
}

/** Whether the current pipeline names the file before it redirects to it. */
function isNamedBefore(name: string, { state: { command } }: CommandContext): boolean {
  const pipeline = command?.source.slice(0, command.node.end).split(commandSeparator).at(-1) ?? '';
  return pipeline.split(wordSeparator).filter((word) => word === name).length > 1;
}

/** Runs every step, so that one failure leaves no other file unsaved, and rejects with the first error. */
export async function runAll(steps: Iterable<(() => Promise<void>) | undefined>): Promise<void> {
  const errors: unknown[] = [];
  for (const step of steps) await step?.().catch((error) => errors.push(error));
  if (errors.length > 0) throw errors[0];
}
