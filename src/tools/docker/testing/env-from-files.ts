// The variables that a container gets from --env-file, without a node.

import { Flags } from '../../../base/command/flags.ts';
import { TextFiles } from '../../../base/files/testing/text-files.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Context } from '../client.ts';
import { processFlags, processOptions } from '../commands/container-flags.ts';

export async function envFromFiles(
  files: Record<string, string | Uint8Array>,
  exported: Record<string, string> = {},
): Promise<{ env?: string[]; error?: string; warnings: string }> {
  const flags = new Flags(processFlags);
  flags.parse(Object.keys(files).map((name) => `--env-file=${name}`));
  const printed: unknown[] = [];
  const io = {
    files: new TextFiles(files).io,
    environment: () => exported,
    stderr: (text: unknown) => void printed.push(text),
  };
  const result = await processOptions({ flags, io } as unknown as Context).then(
    ({ env }) => ({ env }),
    (error) => ({ error: messageOf(error) }),
  );
  return { ...result, warnings: printed.join('') };
}
