// The lease subcommands.

import { bool } from '../../../base/command/flags.ts';
import { sleep } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { HeaderResponse, LeaseKeepAliveResponse } from '../../etcd/api/types.ts';
import { etcdError } from '../../etcd/errors.ts';
import type { Client } from '../client.ts';
import { type Command, type Context, onlyArgument, parseInteger } from '../command.ts';
import { badArgs, badConnection } from '../errors.ts';
import { fieldLines, headerFields, hex, jsonOf, quoteBytes, type Result } from '../printer.ts';

/** Timers overflow at 2^31 ms. */
const maxSleepMs = 2 ** 30;
const leaseIdDigits = 16;

const formatLeaseId = (id: string) => hex(id, leaseIdDigits);

const leaseId = (args: string[], message: string) =>
  parseInteger(onlyArgument(args, message), 'hex', (cause) =>
    badArgs(`bad lease ID arg (${cause}), expecting ID in Hex`),
  );

/** In JSON, the header's fields are at the top level. */
const resultOf = (response: HeaderResponse, simple: string[], json: object, fields: string[]): Result => ({
  simple: () => simple,
  json: () => ({ ...jsonOf('/v3/lease/revoke', response).header, ...json }),
  fields: () => [...headerFields(response), ...fields],
});

const failedTo = (action: string) => (error: unknown) => {
  throw new Error(`failed to ${action} lease (${messageOf(error)})`);
};

async function renew(client: Client, ID: string): Promise<LeaseKeepAliveResponse> {
  for await (const response of client.api.keepAlive({ ID })) return response;
  throw etcdError('stopped');
}

/** Renews a lease after each third of its TTL. Resolves when it no longer exists. */
export async function keepAlive(
  { io, client }: Context,
  ID: string,
  onRenewal?: (response: LeaseKeepAliveResponse) => Promise<void>,
): Promise<void> {
  for (;;) {
    const response = await client.reconnecting(io.signal, () => renew(client, ID));
    const { TTL = 0 } = response;
    if (TTL <= 0) return;
    await onRenewal?.(response);
    await sleep(io.clock, Math.min((TTL * 1000) / 3, maxSleepMs), io.signal);
  }
}

export const leaseCommands: Command[] = [
  {
    name: 'lease grant',
    operands: '<ttl>',
    short: 'Create a lease that expires after this many seconds',
    async run({ args, client, printer }) {
      const ttl = onlyArgument(args, 'lease grant command needs TTL argument');
      const request = { TTL: Number(parseInteger(ttl, 'decimal', (cause) => badArgs(`bad TTL (${cause})`))) };
      const response = await client.api.grant(request).catch(failedTo('grant'));
      const { ID = '0', TTL } = response;
      const line = `lease ${formatLeaseId(ID)} granted with TTL(${TTL}s)`;
      await printer.print(resultOf(response, [line], { ID: BigInt(ID), TTL, Error: '' }, fieldLines({ ID, TTL })));
    },
  },
  {
    name: 'lease revoke',
    operands: '<leaseID>',
    short: 'End a lease and delete its keys',
    async run({ args, client, printer }) {
      const ID = leaseId(args, 'lease revoke command needs 1 argument');
      const response = await client.api.revoke({ ID }).catch(failedTo('revoke'));
      await printer.print({
        simple: () => [`lease ${formatLeaseId(ID)} revoked`],
        json: () => jsonOf('/v3/lease/revoke', response),
        fields: () => headerFields(response),
      });
    },
  },
  {
    name: 'lease timetolive',
    operands: '<leaseID>',
    short: "Print a lease's remaining time",
    flags: [bool('keys', 'Also print its keys')],
    async run({ args, flags, client, printer }) {
      const ID = leaseId(args, 'lease timetolive command needs lease ID as argument');
      const response = await client.api.timeToLive({ ID, keys: flags.bool('keys') });
      const { TTL = 0, grantedTTL = 0, keys = [] } = response;
      const attached = flags.bool('keys') ? `, attached keys([${keys.join(' ')}])` : '';
      const state = grantedTTL ? `granted with TTL(${grantedTTL}s), remaining(${TTL}s)${attached}` : 'already expired';
      const json = {
        id: BigInt(ID),
        ttl: TTL,
        'granted-ttl': grantedTTL,
        keys: keys.length > 0 ? keys.map((key) => btoa(key)) : null,
      };
      const fields = [
        ...fieldLines({ ID, TTL, GrantedTTL: grantedTTL }),
        ...keys.flatMap((key) => fieldLines({ Key: quoteBytes(key) })),
      ];
      await printer.print(resultOf(response, [`lease ${formatLeaseId(ID)} ${state}`], json, fields));
    },
  },
  {
    name: 'lease list',
    short: 'List the leases',
    async run({ client, printer }) {
      const response = await client.api.leases({});
      const ids = response.leases?.map(({ ID = '0' }) => ID) ?? [];
      const lines = [`found ${ids.length} leases`, ...ids.map((id) => formatLeaseId(id))];
      const fields = ids.flatMap((ID) => fieldLines({ ID }));
      await printer.print(resultOf(response, lines, { leases: ids.map((id) => ({ id: BigInt(id) })) }, fields));
    },
  },
  {
    name: 'lease keep-alive',
    operands: '<leaseID>',
    short: 'Renew a lease until interrupted',
    flags: [bool('once', 'Renew it once and exit')],
    async run(context) {
      const { args, flags, client, printer } = context;
      const ID = leaseId(args, 'lease keep-alive command needs lease ID as argument');
      const print = ({ TTL = 0, ...response }: LeaseKeepAliveResponse) => {
        if (TTL <= 0) throw badConnection(etcdError('leaseNotFound').message);
        const line = `lease ${formatLeaseId(ID)} keepalived with TTL(${TTL})`;
        return printer.print(resultOf(response, [line], { ID: BigInt(ID), TTL }, fieldLines({ ID, TTL })));
      };
      if (flags.bool('once')) return print(await renew(client, ID));
      await keepAlive(context, ID, print);
      if (printer.format === 'simple') await printer.text(`lease ${formatLeaseId(ID)} expired or revoked.`);
    },
  },
];
