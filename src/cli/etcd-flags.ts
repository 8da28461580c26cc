// The flags of `drydock etcd`.

import { parseArgs } from 'node:util';
import { maxPort } from '../lib/integer-limits.ts';

export interface EtcdFlags {
  members: number;
  /** The first member's port; 0 picks free ports. */
  clientPort: number;
  /** undefined: in memory. */
  dataDir?: string;
  /** A snapshot file to restore. */
  restore?: string;
  /** Recover a damaged data directory instead of refusing to start. */
  recover?: boolean;
}

/** A failure to start, with a message for the user. */
export class StartError extends Error {}

/** An invalid command line. */
export class UsageError extends StartError {}

const maxMembers = 9;

function parseInteger(name: string, text: string, from: number, to: number): number {
  const value = /^\d{1,6}$/.test(text) ? Number(text) : Number.NaN;
  if (!(value >= from && value <= to))
    throw new UsageError(`--${name} must be a whole number from ${from} to ${to}, not "${text}"`);
  return value;
}

/** Parses the flags. Throws UsageError. */
export function readFlags(args: string[]): EtcdFlags {
  const options = {
    members: { type: 'string', default: '3' },
    'client-port': { type: 'string', default: '2379' },
    'data-dir': { type: 'string' },
    restore: { type: 'string' },
    recover: { type: 'boolean' },
  } as const;
  let values: ReturnType<typeof parseArgs<{ options: typeof options }>>['values'];
  try {
    ({ values } = parseArgs({ args, options }));
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message.split('. ')[0] : String(error));
  }
  const members = parseInteger('members', values.members, 1, maxMembers);
  const clientPort = parseInteger('client-port', values['client-port'], 0, maxPort);
  if (clientPort + members - 1 > maxPort)
    throw new UsageError(`--client-port=${clientPort} leaves no ports for ${members} members`);
  for (const name of ['data-dir', 'restore'] as const)
    if (values[name] === '') throw new UsageError(`--${name} needs a value`);
  const { 'data-dir': dataDir, restore, recover } = values;
  if (recover && !dataDir) throw new UsageError('--recover requires --data-dir');
  return {
    members,
    clientPort,
    ...(dataDir ? { dataDir } : {}),
    ...(restore ? { restore } : {}),
    ...(recover && { recover }),
  };
}
