// lock and elect. Each holds a key under a lease, its session, which is revoked when the command ends.

import { bool, int } from '../../../base/command/flags.ts';
import { timeoutSignal } from '../../../base/env/clock.ts';
import { bytesToUtf8, utf8ToBytes } from '../../etcd/bytes.ts';
import { etcdError } from '../../etcd/errors.ts';
import type { Command, Context } from '../command.ts';
import { badArgs } from '../errors.ts';
import { getResult } from './kv.ts';
import { keepAlive } from './lease.ts';

const defaultTtl = 60;
/** Without a quorum, Ctrl-C waits this many ms and then leaves the lease to expire. */
const revokeTimeout = 2000;

async function withSession(
  context: Context,
  TTL: number,
  use: (lease: string, ended: Promise<void>) => Promise<void>,
): Promise<void> {
  const { io, client } = context;
  const { ID = '0' } = await client.api.grant({ TTL: TTL > 0 ? TTL : defaultTtl });
  const ended = keepAlive(context, ID).catch(() => {}); // `hold` reports the end of the session
  try {
    await use(ID, ended);
  } finally {
    const { signal, cancel } = timeoutSignal(io.clock, revokeTimeout);
    await client.reconnecting(signal, () => client.api.revoke({ ID }, signal)).catch(() => {});
    cancel();
  }
}

/** Prints the key, and holds it until Ctrl-C. */
async function hold(
  { io, client, printer }: Context,
  key: string,
  ended: Promise<void>,
  expired: string,
): Promise<void> {
  await printer.print(getResult(await client.api.range({ key }), printer));
  await ended;
  if (!io.signal.aborted) throw new Error(expired);
}

export const lock: Command = {
  name: 'lock',
  operands: '<lockname> [-- command...]',
  short: 'Hold a lock until interrupted, or while a command runs',
  flags: [int('ttl', "The TTL of the session's lease, in seconds", { default: '10' })],
  async run(context) {
    const { io, args, flags, client } = context;
    const [name, ...command] = args;
    if (name === undefined) throw badArgs('lock takes a lock name argument and an optional command to execute');
    await withSession(context, flags.int('ttl'), async (lease, ended) => {
      const request = { name: utf8ToBytes(name), lease };
      const { key, header } = await client.reconnecting(io.signal, () => client.api.lock(request, io.signal));
      if (command.length === 0) return hold(context, key, ended, 'session expired');
      const code = await io.exec(command, { ETCD_LOCK_KEY: bytesToUtf8(key), ETCD_LOCK_REV: String(header?.revision) });
      if (code !== 0) throw new Error(`exit status ${code}`);
    });
  },
};

export const elect: Command = {
  name: 'elect',
  operands: '<election-name> [proposal]',
  short: 'Campaign in a leader election, or observe it',
  flags: [bool('listen', 'Print each new leader', { short: 'l' })],
  async run(context) {
    const { io, args, flags, client, printer } = context;
    const [name, value] = args.map(utf8ToBytes);
    if (name === undefined || args.length > 2)
      throw badArgs('elect takes one election name argument and an optional proposal argument');
    if (flags.bool('listen')) {
      if (value !== undefined) throw badArgs('proposal given but -l is set');
      return client.reconnecting(io.signal, async () => {
        for await (const { kv, ...response } of client.api.observe(name, io.signal))
          await printer.print(getResult({ ...response, kvs: [kv] }, printer));
        throw etcdError('stopped');
      });
    }
    if (value === undefined) throw badArgs('no proposal argument but -l not set');
    await withSession(context, defaultTtl, async (lease, ended) => {
      const { leader } = await client.reconnecting(io.signal, () =>
        client.api.campaign({ name, lease, value }, io.signal),
      );
      await hold(context, leader.key, ended, 'elect: session expired');
    });
  },
};
