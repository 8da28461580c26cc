// Validates the values of flags that several subcommands share.

import { findAddon } from '../addons/registry.ts';
import { CliError } from '../base/command/errors.ts';
import type { Flags } from '../base/command/flags.ts';
import { maxPort } from '../base/lib/integer-limits.ts';
import { agentAddress, isAgent } from './bridge/docker/agent/agents.ts';

/** Undefined unless the flag is on the command line. */
export const optional = (flags: Flags, name: string) => (flags.changed(name) ? flags.string(name) : undefined);

export function wholeNumber(flags: Flags, name: string, min: number, max: number): number {
  const value = Number(flags.string(name));
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw new CliError(`--${name} must be a whole number from ${min} to ${max}, not "${flags.string(name)}"`);
}

export const portFlag = (flags: Flags, name = 'port') => wholeNumber(flags, name, 0, maxPort);

/** `value` is for a flag that is repeatable. */
export function oneOf<T extends string>(
  flags: Flags,
  name: string,
  choices: readonly T[],
  value = flags.string(name),
): T {
  const choice = choices.find((each) => each === value);
  if (choice !== undefined) return choice;
  throw new CliError(`--${name} must be one of ${[...new Set(choices)].join(', ')}, not ${JSON.stringify(value)}`);
}

/** The add-ons' own names. Throws if one is unknown. */
export function addonsFlag(flags: Flags): string[] {
  const names = flags.list('addons').filter(Boolean);
  return [...new Set(names.map((name) => findAddon(name).name))];
}

const reasons: Record<string, string> = {
  EADDRINUSE: 'is in use: choose another with --port',
  EACCES: 'requires more privileges: choose another with --port',
};

/** Converts a failure to listen into a message for the user. */
export function listenError(error: NodeJS.ErrnoException, host: string, port: number): Error {
  const reason = reasons[error.code ?? ''];
  if (reason) return new Error(`port ${port} ${reason}`);
  if (error.code === 'EADDRNOTAVAIL' || error.code === 'ENOTFOUND')
    return new Error(`--host=${host} is not an address or a name of this machine`);
  return error;
}

const unixSocket = /^(?:unix:\/\/)?(?<path>\/.+)$/;

function socketPath(address: string): string {
  const path = unixSocket.exec(address)?.groups?.['path'];
  if (path) return path;
  throw new Error(`--docker must be a unix socket like unix:///var/run/docker.sock, not ${JSON.stringify(address)}`);
}

/** Parses --docker into unix sockets and, with `agents`, agent addresses. Throws for any other value. */
export function dockerSockets(addresses: string[], agents = false): string[] {
  const sockets = addresses
    .flatMap((each) => each.split(','))
    .map((each) => (agents && isAgent(each) ? agentAddress(each) : socketPath(each)));
  const twice = sockets.find((path, i) => sockets.indexOf(path) !== i);
  if (twice) throw new Error(`--docker names ${twice} twice`);
  return sockets;
}
