// Runs a program in a Linux node's guest, with the shell's streams, directory and environment.

import { abortable } from '../../../base/lib/async/abortable.ts';
import { interruptedExitCode } from '../../../base/lib/exit-codes.ts';
import type { NodeClient } from '../../../cluster/node-client.ts';
import { chunksOf } from '../../../kubernetes/cri/wire/processes.ts';
import { type CommandContext, err, keepErrorOutput, stdoutIsTty } from '../../command.ts';

const notFound = 127;
const signalMessages: Record<number, string> = { 137: 'Killed', 139: 'Segmentation fault', 143: 'Terminated' };
/** Arguments: the directory, NAME=VALUE pairs, "--", the command. Commands still run in a deleted directory. */
const launcher = `cd "$1" 2> /dev/null || { cd "$(mktemp -d)" && rmdir "$PWD"; } || exit; shift
while [ "$1" != -- ]; do export "$1"; shift; done; shift
PATH=$PATH:/usr/sbin:/sbin
command -v "$1" > /dev/null || exit ${notFound}
exec "$@"`;

/**
 * Input is sent ahead and cannot be taken back, so programs that never read it get none. Otherwise they would consume
 * typed-ahead commands, or the input of an enclosing `while read`.
 */
const withoutInput = new Set(
  `arch chgrp chmod chown cp df dmesg du find free hostname id ifconfig install ip iptables iptables-save kill killall ln ls
  lsmod mkdir mktemp modprobe mount mv netstat nproc nslookup pgrep pidof pkill ps readlink realpath rm rmdir route ss
  stat swapoff sync sysctl touch umount uname uptime which whoami`.split(/\s+/),
);

function readsInput([name = '', ...args]: string[]): boolean {
  if (name === 'nft') return !args.includes('list');
  return !withoutInput.has(name) || args.some((arg) => /^(-|-i|exec|\/dev\/stdin)$/.test(arg));
}

/** Resolves with the exit code, or undefined if the guest has no such program. */
export async function runInGuest(node: NodeClient, words: string[], run: CommandContext): Promise<number | undefined> {
  const { io, state, input, signal } = run;
  const allStreamsAreTerminal = input.terminal && stdoutIsTty(run) && run.outputs.get(2) === io.stderr;
  const tty = allStreamsAreTerminal ? io.tty : undefined;
  const stdin = input.given && readsInput(words);
  const variables = Object.entries(state.environment()).map(([name, value]) => `${name}=${value}`);
  const command = ['/bin/sh', '-c', launcher, 'bash', state.folder, ...variables, '--', ...words];
  const borrowed = input.lend();
  const done = new AbortController();
  let stopResizing: (() => void) | undefined;
  let hasOutput = false;
  const relay = async (stream: ReadableStream<Uint8Array>, descriptor: number) => {
    for await (const chunk of chunksOf(stream)) {
      if (done.signal.aborted) return;
      hasOutput = true;
      if (descriptor === 2) keepErrorOutput(run, chunk);
      await run.outputs.get(descriptor)?.(chunk);
    }
  };
  if (stdin) tty?.setRaw?.(true);
  try {
    const starting = node.exec({ command, tty: tty !== undefined, stdin });
    // A paused node starts the program only once it is resumed.
    const process = await (signal ? abortable(starting, signal) : starting).catch((error) => {
      if (!signal?.aborted) throw error;
      starting.then((late) => late.kill()).catch(() => {});
    });
    if (!process) return interruptedExitCode;
    if (tty) process.resize(tty.columns, tty.rows);
    stopResizing = tty?.onResize(process.resize);
    if (stdin) borrowed.stream.pipeTo(process.stdin).catch(() => {}); // the program exited first
    const interrupted = new Promise<number>((resolve) => {
      const interrupt = () => {
        process.kill();
        resolve(interruptedExitCode);
      };
      if (signal?.aborted) interrupt();
      signal?.addEventListener('abort', interrupt, { signal: done.signal });
    });
    const exited = Promise.all([relay(process.stdout, 1), relay(process.stderr, 2)]).then(() => process.exited);
    const code = await Promise.race([exited, interrupted]);
    if (signalMessages[code] && !node.unreachable()) err(run, `${signalMessages[code]}\n`);
    return code === notFound && !hasOutput ? undefined : code;
  } finally {
    done.abort();
    borrowed.end();
    stopResizing?.();
    if (stdin) tty?.setRaw?.(false);
  }
}
