// Shell termination: handles `exit` and `return`, runs traps and closes files opened by `exec`.
// Invariants: traps do not recurse; the exit code is preserved unless a trap sets another.

import { type CommandContext, ControlFlow } from '../command.ts';
import { runAll } from './output-file.ts';
import type { State } from './state.ts';

/** Runs `work` as a separate shell, then its EXIT trap however it ends. Resolves with the exit code. */
export async function runUntilExit(run: CommandContext, work: () => Promise<number>): Promise<number> {
  let code: number;
  try {
    code = await run.state.account.whileRunning(work);
  } catch (error) {
    if (!(error instanceof ControlFlow)) throw error;
    code = error.kind === 'exit' || error.kind === 'return' ? error.count : 0;
  }
  if (run.signal?.aborted) code = await runTrap('INT', code, run);
  code = await runTrap('EXIT', code, run);
  await close(run.state);
  return code;
}

/** Closes the files that `exec` opened. */
export async function close(state: State): Promise<void> {
  await runAll(state.opened.splice(0));
}

/** Runs a signal's trap and resolves with the shell's exit code. */
export async function runTrap(signal: string, code: number, run: CommandContext): Promise<number> {
  const { state } = run;
  const command = state.traps.get(signal);
  if (!command) return code;
  // While the handler runs, it is removed or replaced by a no-op, so that it cannot trigger itself.
  const placeholder = `: ${signal}`;
  if (signal === 'EXIT') state.traps.delete(signal);
  else state.traps.inherit([[signal, placeholder]]);
  state.lastExit = code;
  try {
    // A trap still runs after Ctrl-C.
    await run.script(command, {
      ...run,
      signal: run.signal?.aborted ? run.io.hangup : run.signal,
      inCondition: true,
      inTrap: true,
      isInline: true,
    });
  } catch (error) {
    if (!(error instanceof ControlFlow)) throw error;
    if (error.kind === 'exit') {
      if (signal !== 'EXIT' && !run.signal?.aborted) throw error;
      return error.count;
    }
  } finally {
    // The handler may have replaced or removed the trap.
    if (state.traps.get(signal) === placeholder) state.traps.inherit([[signal, command]]);
  }
  state.lastExit = code;
  return code;
}
