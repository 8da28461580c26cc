// The stack of functions and sourced files, as FUNCNAME, BASH_SOURCE, BASH_LINENO and `caller` show it.

import type { State } from './state.ts';

export function lineOf({ command }: Pick<State, 'command'>): string {
  const precedingText = command?.source.slice(0, command.node.pos) ?? '';
  return String(precedingText.split('\n').length);
}

/** What the shell's own errors start with: the place in a script file, or else the shell's name. */
export const errorSource = (state: State, line?: number): string =>
  state.file ? `${state.file}: line ${line ?? lineOf(state)}` : 'bash';

/** Enters a function or sourced file whose commands are in `file`. Returns a function that leaves it. */
export function pushCall(state: State, name: string, file: string | undefined): () => void {
  const { calls, command, file: callerFile } = state;
  state.calls = [{ name, command, callerFile }, ...calls];
  state.file = file;
  return () => {
    state.calls = calls;
    state.file = callerFile;
  };
}

/** Innermost first. A frame's `line` is where the next frame called it. Only a script file has the frame "main". */
export function callStack({ calls, file }: State): { name: string; file: string; line: string }[] {
  const files = [file, ...calls.map(({ callerFile }) => callerFile)];
  const frames = calls.map((call, i) => ({ name: call.name, file: files[i] ?? 'main', line: lineOf(call) }));
  const script = files.at(-1);
  return script ? [...frames, { name: 'main', file: script, line: '0' }] : frames;
}
