// openssl's options, and the files that they name.

import { flagList } from '../../../base/command/flags.ts';
import { scan } from '../../../base/command/scan.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { type CommandContext, out } from '../../command.ts';
import { filesIn, fileWriter } from '../../filesystem.ts';

/** Operands are under ''. Repeated values are joined with newlines. */
export type Options = Map<string, string>;

export const opensslFlags = flagList(`nodes noenc new noout text x509 base64 hex binary verbose req pubin pubout subject
  issuer serial dates startdate enddate pubkey fingerprint sha1 sha224 sha256 sha384 sha512 in= out= outform= key= keyout=
  newkey= subj= days= config= addext= ext= extfile= extensions= CA= CAkey= CAfile= CAserial= CAcreateserial
  signkey= checkend= algorithm=`);

/** The VALUE of "-NAME=VALUE", or '' without one. */
const inlineValue = (arg: string) => arg.replace(/^[^=]*=?/, '');

/** "-out x -days 3 -nodes" as a map. Switches have the value '', and an unknown option takes the operand after it. */
export function options(args: readonly string[]): Options {
  const found = new Map<string, string>();
  const add = (name: string, value: string) =>
    found.set(name, found.get(name) ? `${found.get(name)}\n${value}` : value);
  /** The unknown option that takes the next operand as its value, or '', which is the key of operands. */
  let operandKey = '';
  for (const token of scan(args, opensslFlags, { style: 'go' })) {
    if (token.type === 'operand') add(operandKey, token.value);
    else if (token.type === 'flag') add(`-${token.spec.name}`, token.spec.bare ? '' : token.value);
    else if (token.type === 'error') found.set(token.error.flag, inlineValue(args[token.at]!));
    operandKey = token.type === 'error' && !found.get(token.error.flag) ? token.error.flag : '';
  }
  return found;
}

export function rejectUnknown(found: Options, known: RegExp): void {
  const unknown = [...found.keys()].find((option) => option && !known.test(option));
  if (unknown) throw new Error(`the option ${unknown} is not supported here`);
}

const openError = (name: string) => new Error(`Can't open "${name}" for writing, No such file or directory`);

export async function write(
  name: string | undefined,
  content: string | Uint8Array,
  run: CommandContext,
): Promise<void> {
  if (name === undefined) out(run, content);
  else await fileWriter(run, openError)(name, content);
}

export async function bytesOf(name: string | undefined, run: CommandContext): Promise<Uint8Array> {
  if (name === undefined || name === '/dev/stdin' || name === '-') return await run.input.bytes();
  const content = await filesIn(run.state, run.io.files).read(name);
  if (content === undefined)
    throw new Error(`Could not open file or uri for loading from ${name}: No such file or directory`);
  return toBytes(content);
}

export const textOf = async (name: string | undefined, run: CommandContext): Promise<string> =>
  new TextDecoder().decode(await bytesOf(name, run));
