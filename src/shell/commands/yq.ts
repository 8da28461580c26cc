// Registers `yq`, which src/tools/yq implements, and gives it the shell's streams, files and jq worker.

import { runYq } from '../../tools/yq/command.ts';
import { yqFlags } from '../../tools/yq/options.ts';
import { err, out, type ShellCommand } from '../command.ts';
import { filesIn } from '../filesystem.ts';
import { runJq } from './jq/worker-client.ts';
import { readOperand } from './operands.ts';

export const yq: ShellCommand = (args, run) =>
  runYq(args, {
    stdout: (text) => out(run, text),
    stderr: (text) => err(run, text),
    hint: (sentence) => run.io.hint?.(sentence),
    stdinIsTty: run.input.terminal,
    signal: run.signal,
    environment: () => run.state.environment(),
    read: (name) => readOperand(name, run),
    write: (name, text) => filesIn(run.state, run.io.files).write(name, text),
    runJq: (request) => runJq(request, run.signal),
  });
yq.tree = { use: 'yq EXPRESSION FILE...', flags: yqFlags };
