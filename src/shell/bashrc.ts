// Reads ~/.bashrc into an interactive session. The session starts even if the file fails, exits or never ends.

import { onAbort } from '../base/lib/async/on-abort.ts';
import { messageOf } from '../base/lib/errors.ts';
import { type CommandContext, ControlFlow, err } from './command.ts';
import { Input } from './interpreter/streams.ts';

const timeoutSeconds = 10;

export async function readBashrc({ startSession: _, ...run }: CommandContext): Promise<void> {
  const { state, io } = run;
  const path = `${state.home}/.bashrc`;
  if (!io.readsBashrc || !(await io.files.stat(path).catch(() => undefined))) return;
  const warn = (message: string) => err(run, `bash: ~/.bashrc: ${message}\n`);
  if (io.ignoresDotfiles) {
    warn('not run, because this sandbox came from someone else. To read it, run: cat ~/.bashrc');
    return;
  }
  const stop = new AbortController();
  const cancelTimer = io.clock.after(timeoutSeconds * 1000, () => {
    warn(`stopped after ${timeoutSeconds} seconds. To fix it, run: vi ~/.bashrc`);
    stop.abort();
  });
  const stopListening = run.signal && onAbort(run.signal, () => stop.abort());
  // Ctrl-C cannot end a trap for INT or EXIT, so an endless one would hang every terminal.
  const traps = ['INT', 'EXIT'].map((name) => ({
    name,
    before: state.traps.get(name),
    restore: state.traps.save(name),
  }));
  const { edit: _edit, ...withoutEditor } = io;
  try {
    await run.words(['source', path], {
      ...run,
      io: { ...withoutEditor, readsBashrc: false, signal: stop.signal, hangup: stop.signal },
      signal: stop.signal,
      input: Input.empty(),
      outputs: new Map(run.outputs),
      line: { subshells: 0, aborted: false },
      lookup: 'command',
    });
  } catch (error) {
    if (!stop.signal.aborted)
      warn(error instanceof ControlFlow ? 'exited early; the rest was skipped' : messageOf(error));
  }
  cancelTimer();
  stopListening?.();
  for (const { name, before, restore } of traps) {
    if (state.traps.get(name) !== before) warn(`a trap for ${name} is not supported here`);
    restore();
  }
}
