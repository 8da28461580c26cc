// The shell runs on the page's main thread, so a runaway script must fail before it freezes the tab. Streams and files
// are bounded by src/base/lib/buffer-limit.ts.

import { sleep } from '../../base/env/clock.ts';
import { type CommandContext, ControlFlow, err, FatalError } from '../command.ts';

const maxLength = 16 * 2 ** 20;
const maxWords = 100_000;
const commandsPerSlice = 50;

export function checkLength(length: number, subject = 'expansion'): void {
  if (length > maxLength) throw new FatalError(`${subject} exceeds the limit of ${maxLength / 2 ** 20} MiB`);
}

export function checkWordCount(count: number): void {
  if (count > maxWords) throw new FatalError(`expansion exceeds the limit of ${maxWords} words`);
}

/** Ends the command line with all its subshells. If only one failed, the rest of a fork bomb would replace it. */
export function abortLine(run: CommandContext, message: string): never {
  if (!run.line.aborted) err(run, `bash: ${message}\n`);
  run.line.aborted = true;
  throw new ControlFlow('exit', 1, true);
}

/** Counts a command. Returns a promise while all jobs of the shell must yield to the event loop. */
export function throttle({ state: { machine }, io }: CommandContext): Promise<void> | undefined {
  if (++machine.commands % commandsPerSlice === 0)
    machine.pause ??= sleep(io.clock, 0).then(() => {
      machine.pause = undefined;
    });
  return machine.pause;
}

/** A signal that aborts with the command's, or when `stop` is called. */
export function stoppable(run: CommandContext): { signal: AbortSignal; stop(): void } {
  const own = new AbortController();
  return { signal: run.signal ? AbortSignal.any([run.signal, own.signal]) : own.signal, stop: () => own.abort() };
}
