// The flags of `drydock etcd`.

import { CliError } from '../base/command/errors.ts';
import type { Flags } from '../base/command/flags.ts';
import { maxPort } from '../base/lib/integer-limits.ts';
import { optional, portFlag, wholeNumber } from './flags.ts';

export interface EtcdFlags {
  members: number;
  /** The first member's port; 0 picks free ports. */
  clientPort: number;
  /** undefined: in memory. */
  dataDir: string | undefined;
  /** A snapshot file to restore. */
  restore: string | undefined;
  /** Recover a damaged data directory instead of refusing to start. */
  recover: boolean;
}

/** A failure to start, with a message for the user. */
export class StartError extends Error {}

const maxMembers = 9;

/** Throws CliError. */
export function readFlags(flags: Flags): EtcdFlags {
  const members = wholeNumber(flags, 'members', 1, maxMembers);
  const clientPort = portFlag(flags, 'client-port');
  if (clientPort + members - 1 > maxPort)
    throw new CliError(`--client-port=${clientPort} leaves no ports for ${members} members`);
  for (const name of ['data-dir', 'restore'])
    if (optional(flags, name) === '') throw new CliError(`--${name} needs a value`);
  const dataDir = optional(flags, 'data-dir');
  const recover = flags.bool('recover');
  if (recover && !dataDir) throw new CliError('--recover requires --data-dir');
  return { members, clientPort, dataDir, restore: optional(flags, 'restore'), recover };
}
