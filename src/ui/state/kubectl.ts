// kubectl as the page runs it: one program (src/tools/kubectl), loaded when first needed, with the editor's files and the
// cluster's clock.

import type { Clock } from '../../base/env/clock.ts';
import { dilatedClock } from '../../base/env/dilation/clock.ts';
import type { TimeSync } from '../../base/lib/async/date-steps.ts';
import type { CommandHistory } from '../../shell/builtins/history.ts';
import type { ShellIo } from '../../shell/command.ts';
import type { Shell } from '../../shell/shell.ts';
import type { ExportedManifests } from '../../tools/kubectl/export/manifests.ts';
import type { KubectlIo } from '../../tools/kubectl/io.ts';

/** What src/shell/index.ts offers. */
export interface KubectlModule {
  runKubectl(args: string[] | string, io: KubectlIo): Promise<number>;
  /** A line with pipes and redirections. */
  runShell(line: string, io: ShellIo): Promise<number>;
  /** Exports user-created objects and their prerequisites. `loaded` lists images imported from files. */
  exportManifests(io: KubectlIo, loaded: readonly string[]): Promise<ExportedManifests>;
  /** Opens a stateful shell. `words` are extra commands that print text. */
  openShell(history?: CommandHistory): Promise<ShellModule>;
}

/** What src/shell offers. */
export interface ShellModule {
  shell: Shell;
  /** Whether more lines must follow before a text can run. */
  isIncomplete(text: string): boolean;
  /** Strips a pasted prompt from a line. Returns undefined if it has none. */
  withoutPrompt(line: string): string | undefined;
}

/** Cluster time for timestamps, but timers in dilated time, so that commands work while the cluster is paused. */
export function kubectlClock(now: () => number, timeSync?: TimeSync): Clock & { timerNow(): number } {
  return { now, timeSync, after: dilatedClock.after.bind(dilatedClock), timerNow: () => dilatedClock.now() };
}
