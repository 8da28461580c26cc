// Reads a line from the terminal in raw mode, so that a password is not echoed.

import { abortable } from '../../base/lib/async/abortable.ts';
import type { DockerIo } from './io.ts';

const ctrlC = '\x03';
const ctrlD = '\x04';
const backspaceKeys = ['\x7f', '\b'];
const controlCharacter = /\p{Cc}/u;
/** Sent by cursor keys, and around a paste. */
const escapeSequence = /\p{Cc}\[[\d;]*[A-Z~]/gu;

/** Rejects after Ctrl-C or Ctrl-D. */
export async function promptLine(io: DockerIo, label: string, hidden = false): Promise<string> {
  const reader = io.stdin?.getReader();
  const decoder = new TextDecoder();
  const echo = (text: string) => {
    if (!hidden) io.stdout(text);
  };
  const typed: string[] = [];
  io.stdout(label);
  io.tty?.setRaw?.(true);
  try {
    while (reader) {
      const { value } = await (io.signal ? abortable(reader.read(), io.signal) : reader.read());
      if (!value) break;
      const keys = decoder.decode(value, { stream: true }).replace(escapeSequence, '');
      for (const key of keys) {
        if (key === '\r' || key === '\n') return typed.join('');
        if (key === ctrlC || key === ctrlD) throw new Error('login canceled');
        if (backspaceKeys.includes(key) && typed.length > 0) {
          typed.pop();
          echo('\b \b');
        }
        if (controlCharacter.test(key)) continue;
        typed.push(key);
        echo(key);
      }
    }
    throw new Error('login canceled');
  } finally {
    reader?.releaseLock();
    io.tty?.setRaw?.(false);
    io.stdout('\n');
  }
}
