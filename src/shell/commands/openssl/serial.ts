// The serial number file of a CA: -CAserial and -CAcreateserial of `openssl x509 -req`.

import { type CommandContext, err } from '../../command.ts';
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
  const warn = (problem: string) => err(run, `warning: ${problem}. On Linux, this is an error.\n`);
  if (!content) {
    if (flags.has('-CAcreateserial')) return { file };
    if (flags.has('-CAserial')) warn(`${file} does not exist, and -CAcreateserial is missing`);
    return {};
  }
  const last = new TextDecoder().decode(content).trim();
  if (hexBytes.test(last)) return { file, next: BigInt(`0x${last}`) + 1n };
  warn(`unable to load number from ${file}, which needs an even number of hex digits`);
  return {};
}
