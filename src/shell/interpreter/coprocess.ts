// `coproc` runs a background command and exposes its file descriptors in an array: >&${COPROC[1]} writes to it and
// <&${COPROC[0]} reads from it.

import type { Coproc, Statement } from 'unbash';
import { startJob } from '../builtins/jobs.ts';
import type { CommandContext } from '../command.ts';
import { Pipe } from './streams.ts';

/** As in bash, descriptors are assigned downwards from here. */
const firstDescriptor = 63;

export function startCoprocess(
  { name, body }: Coproc,
  run: CommandContext,
  inSubshell: (statements: readonly Statement[], run: CommandContext) => Promise<number>,
): number {
  const { state, inputs, outputs } = run;
  const { closers } = state.machine;
  const fromCoprocess = new Pipe(() => {});
  const toCoprocess = new Pipe(() => {});
  let readFd = firstDescriptor;
  while (inputs.has(readFd) || outputs.has(readFd)) readFd--;
  let writeFd = readFd - 1;
  while (inputs.has(writeFd) || outputs.has(writeFd)) writeFd--;
  const inner: CommandContext = {
    ...run,
    state: state.fork(),
    input: toCoprocess.input,
    outputs: new Map(outputs).set(1, fromCoprocess.write.bind(fromCoprocess)),
  };
  const statements: readonly Statement[] =
    body.type === 'CompoundList'
      ? body.commands
      : [{ type: 'Statement', pos: 0, end: 0, command: body, background: undefined }];
  const { pid } = startJob(run, 'coproc', (signal) =>
    inSubshell(statements, { ...inner, signal }).finally(() => {
      fromCoprocess.close();
      toCoprocess.closeReader();
    }),
  );
  inputs.set(readFd, fromCoprocess.input);
  outputs.set(writeFd, toCoprocess.write.bind(toCoprocess));
  closers.set(writeFd, () => toCoprocess.close());
  // A coprocess ends with its script, but persists in an interactive shell.
  if (!state.interactive) state.opened.push(async () => toCoprocess.close());
  const arrayName = name?.value ?? 'COPROC';
  state.set(arrayName, [String(readFd), String(writeFd)]);
  state.set(`${arrayName}_PID`, String(pid));
  return 0;
}
