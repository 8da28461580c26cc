// Runs a scenario's scripts in Drydock's shell, as root on the control-plane node.
//
// Invariants: a script and its background jobs end at the time limit; only the end of its output is kept.

import { timeoutSignal } from '../../base/env/clock.ts';
import { scriptMode } from '../../base/files/mode.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import { bytesOfBase64 } from '../../base/lib/encoding/base64.ts';
import { streamOf, toBytes } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { shellQuote } from '../../base/lib/shell-quote.ts';
import { noticesFile, type ShellIo } from '../../shell/command.ts';
import { runShell } from '../../shell/run-shell.ts';
import { type Asset, loginNode, type Script, timeLimits } from './scenario.ts';

export type ScriptIo = Omit<ShellIo, 'stdout' | 'stderr'>;

export interface ScriptResult {
  /** Why it failed, or ''. */
  problem: string;
  output: string;
}

const maxOutput = 16_000;
const uploadSeconds = 60;
const ansiEscape = /\x1b\[[\d;?]*[A-Za-z]/g;

/**
 * Runs a line in the learner's terminal, and resolves when it ends, with its exit code if known. `hangup` must end it
 * and its jobs.
 */
export type TypeLine = (line: string, hangup: AbortSignal) => Promise<unknown>;

/** Resolves to why `work` failed, or ''. */
async function withTimeLimit(io: ScriptIo, seconds: number, work: (signal: AbortSignal) => Promise<unknown>) {
  // The timer outlasts the script, because it also ends the jobs that the script leaves behind.
  const { signal, cancel } = timeoutSignal(io.clock, seconds * 1000, io.signal);
  const aborted = new Promise<void>((resolve) => onAbort(signal, resolve)).then(cancel);
  const code = signal.aborted ? undefined : await Promise.race([work(signal), aborted]);
  if (signal.aborted) return io.signal?.aborted ? 'was stopped' : `was stopped at its time limit of ${seconds} s`;
  return code ? `exited with code ${code}` : '';
}

/** Runs shell text. `io.signal` stops it early. */
export async function runLimited(text: string, io: ScriptIo, seconds: number): Promise<ScriptResult> {
  const decoder = new TextDecoder();
  let output = '';
  const print = (data: string | Uint8Array) => {
    const chunk = typeof data === 'string' ? data : decoder.decode(data, { stream: true });
    output = (output + chunk).slice(-maxOutput);
  };
  const problem = await withTimeLimit(io, seconds, (signal) =>
    runShell(text, { loginNode, ...io, signal, hangup: signal, stdout: print, stderr: print }),
  );
  return { problem, output: output.replace(ansiEscape, '').trim() };
}

export async function upload({ node, path, text, binary, chmod }: Asset, io: ScriptIo): Promise<void> {
  const file = shellQuote(path);
  const folder = shellQuote(path.replace(/[^/]*$/, ''));
  const steps = [`mkdir -p ${folder}`, `cat > ${file}`];
  const mode = chmod || scriptMode(text).mode?.toString(8);
  if (mode) steps.push(`chmod ${shellQuote(mode)} ${file}`);
  const line = steps.join(' && ');
  const stdin = streamOf(binary ? bytesOfBase64(text) : toBytes(text));
  const { problem, output } = await runLimited(line, { ...io, loginNode: node, stdin }, uploadSeconds);
  if (problem) throw new Error(`${path} could not be copied to ${node}: ${output || problem}`);
}

/** Copies a script to the node, and returns its path. */
async function install({ name, text }: Script, io: ScriptIo): Promise<string> {
  const path = `/tmp/scenario/${name.replace(/[^\w.-]/g, '-')}`;
  await upload({ node: loginNode, path, text, binary: false, chmod: '' }, io);
  return path;
}

/** Never rejects. */
export async function runScript(script: Script, io: ScriptIo, seconds: number): Promise<ScriptResult> {
  try {
    const { problem, output } = await runLimited(`bash ${await install(script, io)}`, io, seconds);
    return { problem: problem && `${script.name} ${problem}.`, output };
  } catch (error) {
    return { problem: messageOf(error), output: '' };
  }
}

/** Runs a script in the learner's own shell, which shows its output and keeps its variables and aliases. */
export async function runForeground(script: Script, io: ScriptIo, type: TypeLine): Promise<ScriptResult> {
  const line = `source ${await install(script, io)}`;
  const problem = await withTimeLimit(io, timeLimits.foreground, (hangup) => type(line, hangup));
  return { problem: problem && `${script.name} ${problem}.`, output: '' };
}

/**
 * Repeats in the terminal what `work` noted about installers, because scripts hide their output or clear the screen.
 */
export async function showingNotices(io: ScriptIo, type: TypeLine, work: () => Promise<unknown>): Promise<void> {
  await runLimited(`rm -f ${noticesFile}`, io, uploadSeconds);
  await work();
  const { output } = await runLimited(`cat ${noticesFile} 2> /dev/null || true`, io, uploadSeconds);
  if (output) await withTimeLimit(io, uploadSeconds, (hangup) => type(`cat ${noticesFile}`, hangup));
}
