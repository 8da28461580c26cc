// The command lines of ssh and scp.

import { type FlagSpec, Flags } from '../../../base/command/flags.ts';
import type { FlagError } from '../../../base/command/scan.ts';
import { type CommandNode, nameOfCommand } from '../../../base/command/tree.ts';

const sshUrl = /^ssh:\/\/(?<address>[^:]+)(?::(?<port>\d+))?$/;

/** A failure to connect, as opposed to a usage error. */
export class SshError extends Error {
  constructor(problem: string) {
    super(`ssh: ${problem}`);
  }
}

export interface OptionSpec extends CommandNode {
  flags: FlagSpec[];
  /** The letters of the options that OpenSSH has and Drydock does not. */
  unsupported: string;
  usage: string;
}

/** Moves the leading options of `args` into `options`. Returns whether they ended with "--". */
export function takeOptions(args: string[], spec: OptionSpec, options: Map<string, string>): boolean {
  const flags = new Flags(spec.flags);
  function onError({ problem, flag }: FlagError): never {
    const program = nameOfCommand(spec);
    const letter = flag.charAt(1);
    if (problem === 'missing') throw new Error(`${program}: option requires an argument -- ${letter}`);
    const reason = spec.unsupported.includes(letter) ? `${flag} is not supported` : `unknown option -- ${letter}`;
    throw new Error(`${program}: ${reason}\n${spec.usage}`);
  }
  const parsed = flags.parse(args.splice(0), { style: 'getopt', passesArguments: true, onError });
  args.push(...parsed.args);
  for (const [letter, value] of flags.given) options.set(letter, value);
  return parsed.dashAt >= 0;
}

/** The host of [user@]host or ssh://[user@]host[:port]. Throws for a port other than 22. */
export function hostOf(destination: string, portOption = '22'): string {
  const { address = destination, port = portOption } = sshUrl.exec(destination)?.groups ?? {};
  const host = address.slice(address.lastIndexOf('@') + 1);
  if (port !== '22') throw new SshError(`connect to host ${host} port ${port}: Connection refused`);
  return host;
}
