// The stack of functions and sourced files, as FUNCNAME, BASH_SOURCE, BASH_LINENO and `caller` show it.

import { lineAt } from '../../base/lib/line-at.ts';
import type { State } from './state.ts';

export const lineOf = ({ command }: Pick<State, 'command'>): string =>
  String(lineAt(command?.source ?? '', command?.node.pos ?? 0));

/** What the shell's own errors start with: the place in a script file, or else the shell's name. */
export const errorSource = ({ file, place }: State): string =>
  file ? `${file}: line ${lineAt(place.source, place.pos)}` : 'bash';

/** Enters a function or sourced file whose commands are in `file`. Returns a function that leaves it. */
export function pushCall(state: State, name: string, file: string | undefined): () => void {
  const { calls, command, place, file: callerFile } = state;
  state.calls = [{ name, command, callerFile }, ...calls];
  state.file = file;
  return () => {
    state.calls = calls;
    state.file = callerFile;
    state.place = place;
  };
}

/** Innermost first. A frame's `line` is where the next frame called it. Only a script file has the frame "main". */
export function callStack({ calls, file }: State): { name: string; file: string; line: string }[] {
  const files = [file, ...calls.map(({ callerFile }) => callerFile)];
  const frames = calls.map((call, i) => ({ name: call.name, file: files[i] ?? 'main', line: lineOf(call) }));
  const script = files.at(-1);
  return script ? [...frames, { name: 'main', file: script, line: '0' }] : frames;
}
