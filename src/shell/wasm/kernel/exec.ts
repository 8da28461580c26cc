// execve: the shell runs the command, so `xargs` and `find -exec` can start kubectl as well as other programs.

import { isExecutable } from '../../../base/files/mode.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { capture, hintAfterError } from '../../command.ts';
import { shellOnlyNameHint } from '../../commands/unsupported.ts';
import { runUntilExit } from '../../interpreter/exit.ts';
import { Input, type Output } from '../../interpreter/streams.ts';
import { AT, fail, O, SIG, SystemError } from '../protocol.ts';
import type { OpenFile } from './descriptors.ts';
import type { Process } from './process.ts';

const readChunkBytes = 65536;
const programPath = /^\/(?:usr\/)?(?:local\/)?s?bin\/(?<name>[^/]+)$/;

const inputOf = (file: OpenFile, { signal }: Process) =>
  new Input(async () => {
    const bytes = await file.read?.(readChunkBytes, signal);
    return bytes?.length ? bytes.slice() : undefined;
  });

const outputOf =
  (file: OpenFile, process: Process): Output =>
  async (data) => {
    try {
      if (!process.signal.aborted) await file.write?.(toBytes(data), process.signal);
    } catch (error) {
      if (!(error instanceof SystemError && error.code === 'EPIPE')) process.program.files.report(error);
      void process.kill(SIG.PIPE);
    }
  };

/** Rejects only if the process can continue. Otherwise the process exits when the command does. */
export async function exec(process: Process, path: string, argv: string[], environment: string[]): Promise<void> {
  const { descriptors, signal, program } = process;
  const { run, files } = program;
  const name = programPath.exec(path)?.groups?.name;
  await files.publish();
  if (!name) {
    const { type, mode } = await files.stat(process.pathOf([AT.FDCWD, path]), true);
    if (type !== 'file' || !isExecutable(mode)) fail('EACCES');
  }

  const state = run.state.ofScript();
  state.folder = process.folder;
  state.umask = process.umask;
  for (const variable of Object.keys(state.environment())) state.unset(variable);
  for (const [variable = '', ...value] of environment.map((entry) => entry.split('='))) {
    if (variable === 'PWD') continue;
    state.set(variable, value.join('='));
    state.exported.add(variable);
  }
  if (program.timeZone) state.set('TZ', run.state.get('TZ') ?? '');
  if (name && !run.io.node && !(await capture(['type', '-P', name], { ...run, state }))) {
    hintAfterError(run, shellOnlyNameHint(name, run.state));
    fail('ENOENT');
  }

  const inputs = new Map<number, Input>();
  const outputs = new Map<number, Output>();
  for (const [fd, { file, closeOnExec }] of descriptors.entries) {
    if (closeOnExec) await descriptors.close(fd).catch(files.report);
    else if (fd > 0 && file.flags & O.ACCMODE) outputs.set(fd, file.output ?? outputOf(file, process));
    else inputs.set(fd, file.input ?? inputOf(file, process));
  }
  const input = inputs.get(0) ?? Input.empty();
  inputs.delete(0);
  const inner = { ...run, state, signal, input, inputs, outputs, inCondition: false };
  process.setMemory(0);
  const code = await runUntilExit(inner, () =>
    run.words([name ?? path, ...argv.slice(1)], { ...inner, lookup: 'command' }),
  );
  await process.exit({ code });
}
