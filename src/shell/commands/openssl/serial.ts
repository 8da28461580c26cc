// The serial number file of a CA: -CAserial and -CAcreateserial of `openssl x509 -req`.

import { type CommandContext, hintAfterError } from '../../command.ts';
import { filesIn } from '../../filesystem.ts';
import type { Options } from './options.ts';

const fileExtension = /\.[^./]*$/;
const hexBytes = /^([\da-f]{2})+$/i;

/** The file to update after signing, if any. Without `next`, the serial number is random. */
export async function readSerial(flags: Options, run: CommandContext): Promise<{ file?: string; next?: bigint }> {
  const ca = flags.get('-CA');
  if (ca === undefined || !flags.has('-req') || flags.has('-set_serial')) return {};
  const file = flags.get('-CAserial') ?? `${ca.replace(fileExtension, '')}.srl`;
  const content = await filesIn(run.state, run.io.files).read(file);
  if (!content) {
    if (flags.has('-CAcreateserial')) return { file };
    if (!flags.has('-CAserial')) return {};
    hintAfterError(run, 'To create the file, add -CAcreateserial.');
    throw new Error(`${file}: No such file or directory`);
  }
  const last = new TextDecoder().decode(content).trim();
  if (hexBytes.test(last)) return { file, next: BigInt(`0x${last}`) + 1n };
  hintAfterError(run, 'Write an even number of hex digits into it, such as 01.');
  throw new Error(`Unable to load number from ${file}`);
}
