// ssh-keygen, for RSA keys without a passphrase. Logins need no key, but set-up scripts and Secrets do.

import { flagList } from '../../../base/command/flags.ts';
import { withCrypto } from '../../../base/env/crypto.ts';
import { dirname } from '../../../base/files/path.ts';
import { base64OfBytes, bytesOfBase64Url } from '../../../base/lib/encoding/base64.ts';
import { concat, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { out, type ShellCommand } from '../../command.ts';
import { filesIn, fileWriter } from '../../filesystem.ts';
import { makeKeys, rsa } from '../openssl/keys.ts';
import { type OptionSpec, takeOptions } from './options.ts';

const spec: OptionSpec = {
  use: 'ssh-keygen',
  style: 'getopt',
  flags: flagList('q b= C= f= N= P= t='),
  unsupported: 'AaeFHilmpRsYy',
  usage: `usage: ssh-keygen [-q] [-t rsa] [-b 2048|3072|4096] [-C comment] [-f file] [-N '']
Drydock generates only RSA keys without a passphrase. ssh NODE needs no key.`,
};

/** A string or a positive integer in SSH's wire format (RFC 4251, section 5). */
function field(bytes: Uint8Array): Uint8Array {
  // A leading zero byte keeps an integer whose top bit is set from being negative.
  const sign = bytes[0]! & 0x80 ? [0] : [];
  const length = sign.length + bytes.length;
  const bigEndianLength = [0, 0, length >> 8, length];
  return Uint8Array.of(...bigEndianLength, ...sign, ...bytes);
}

export const sshKeygen: ShellCommand = async ([...args], run) => {
  const options = new Map<string, string>();
  takeOptions(args, spec, options);
  const { t: type = 'rsa', b: bits = '3072', f: path = `${run.state.home}/.ssh/id_rsa` } = Object.fromEntries(options);
  const isSupportedKey = type === 'rsa' && /^(2048|3072|4096)$/.test(bits);
  const passphrase = options.get('N') || options.get('P');
  if (args.length > 0 || !isSupportedKey || passphrase) throw new Error(spec.usage);
  const files = filesIn(run.state, run.io.files);
  if ((await files.read(path)) !== undefined) throw new Error(`${path} already exists.`);
  const { keys, pem } = await makeKeys(rsa(Number(bits)));
  const { e = '', n = '' } = await withCrypto((subtle) => subtle.exportKey('jwk', keys.publicKey));
  const blob = concat([toBytes('ssh-rsa'), bytesOfBase64Url(e), bytesOfBase64Url(n)].map(field));
  const comment = options.get('C') ?? `${run.state.get('USER')}@${run.state.get('HOSTNAME')}`;
  const write = fileWriter(run, () => new Error(`Saving key "${path}" failed: No such file or directory`));
  await write(path, pem, { mode: 0o600, parents: dirname(path) === `${run.state.home}/.ssh` });
  await write(`${path}.pub`, `ssh-rsa ${base64OfBytes(blob)} ${comment}\n`);
  if (!options.has('q'))
    out(run, `Your identification has been saved in ${path}\nYour public key has been saved in ${path}.pub\n`);
  return 0;
};
sshKeygen.tree = spec;
