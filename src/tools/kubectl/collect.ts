// Runs a non-interactive command and collects its output.

import type { KubectlIo } from './io.ts';

export async function collect<Io extends Omit<KubectlIo, 'stdout' | 'stderr'>>(
  run: (io: Io & Pick<KubectlIo, 'stdout' | 'stderr'>) => Promise<number>,
  io: Io,
): Promise<{ stdout: string; stderr: string; exitCode: number }> {
  const out = new TextDecoder();
  const err = new TextDecoder();
  let stdout = '';
  let stderr = '';
  const exitCode = await run({
    ...io,
    stdout: (data) => {
      stdout += typeof data === 'string' ? data : out.decode(data, { stream: true });
    },
    stderr: (data) => {
      stderr += typeof data === 'string' ? data : err.decode(data, { stream: true });
    },
  });
  return { stdout, stderr, exitCode };
}
