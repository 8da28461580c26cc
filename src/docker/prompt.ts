// Reads a line from the terminal in raw mode, so that a password is not echoed.

import { abortable } from '../lib/async/abortable.ts';
import type { DockerIo } from './io.ts';

/** Rejects after Ctrl-C or Ctrl-D. */
export async function promptLine(io: DockerIo, label: string, hidden = false): Promise<string> {
  const reader = io.stdin?.getReader();
  const decoder = new TextDecoder();
  const echo = (text: string) => hidden || io.stdout(text);
  const typed: string[] = [];
  io.stdout(label);
  io.tty?.setRaw?.(true);
  try {
    while (reader) {
      const { value } = await (io.signal ? abortable(reader.read(), io.signal) : reader.read());
      if (!value) break;
      // without the escape sequences of cursor keys and of a paste
      for (const key of decoder.decode(value, { stream: true }).replace(/\p{Cc}\[[\d;]*[A-Z~]/gu, '')) {
        if (key === '\r' || key === '\n') return typed.join('');
        if (key === '\x03' || key === '\x04') throw new Error('login canceled');
        if ((key === '\x7f' || key === '\b') && typed.pop()) echo('\b \b');
        if (/\p{Cc}/u.test(key)) continue;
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
