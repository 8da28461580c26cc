// Commands that address every endpoint separately.

import { PlainError } from '../../../base/command/errors.ts';
import { bool, int } from '../../../base/command/flags.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { MemberApi } from '../../etcd/client/member-api.ts';
import { type Command, type Context, onlyArgument, parseInteger } from '../command.ts';
import { badArgs } from '../errors.ts';
import { fieldLines, headerFields, hex, humanBytes, jsonOf, quoteBytes } from '../printer.ts';
import { loadCredentials } from '../tls.ts';

const clusterFlag = bool('cluster', "Use the client URLs of all the cluster's members");

/** Calls all endpoints at once, and prints an error for each that fails. `failure` describes the failed action. */
async function callEach<T>(
  { io, flags, client }: Context,
  call: (api: MemberApi) => Promise<T>,
  failure = (endpoint: string) => `get the status of endpoint ${endpoint}`,
) {
  // Validate the TLS flags first, so that a bad one is not reported as the failure of each endpoint.
  await loadCredentials(flags, io);
  const members = flags.bool('cluster') ? (await client.api.members({})).members : undefined;
  const endpoints = members?.flatMap(({ clientURLs = [] }) => clientURLs) ?? client.endpoints;
  const outcomes = await Promise.allSettled(endpoints.map((endpoint) => call(client.at(endpoint).api)));
  io.signal.throwIfAborted();
  const results = outcomes.flatMap((outcome, i) => {
    const endpoint = endpoints[i]!;
    if (outcome.status === 'fulfilled') return [{ endpoint, ...outcome.value }];
    io.stderr(`Failed to ${failure(endpoint)} (${messageOf(outcome.reason)})\n`);
    return [];
  });
  return { results, failed: results.length < endpoints.length };
}

const status: Command = {
  name: 'endpoint status',
  short: "Print each endpoint's role, Raft term and index, and database size",
  flags: [clusterFlag],
  async run(context) {
    const { results, failed } = await callEach(context, (api) => api.status({}));
    await context.printer.print({
      table: {
        columns: [
          'ENDPOINT',
          'ID',
          'VERSION',
          'DB SIZE',
          'IS LEADER',
          'IS LEARNER',
          'RAFT TERM',
          'RAFT INDEX',
          'RAFT APPLIED INDEX',
          'ERRORS',
        ],
        rows: results.map((each) => [
          each.endpoint,
          hex(each.header?.memberId),
          each.version ?? '',
          humanBytes(each.dbSize),
          each.leader === each.header?.memberId,
          each.isLearner ?? false,
          each.raftTerm ?? 0,
          each.raftIndex ?? 0,
          each.raftAppliedIndex ?? 0,
          each.errors?.join(', ') ?? '',
        ]),
      },
      json: () => results.map((each) => ({ Endpoint: each.endpoint, Status: jsonOf('/v3/maintenance/status', each) })),
      fields: () =>
        results.flatMap((each) => [
          ...headerFields(each),
          ...fieldLines({
            Version: quoteBytes(each.version),
            DBSize: each.dbSize,
            Leader: each.leader,
            IsLearner: each.isLearner ?? false,
            RaftIndex: each.raftIndex,
            RaftTerm: each.raftTerm,
            RaftAppliedIndex: each.raftAppliedIndex,
            Errors: `[${each.errors?.join(' ') ?? ''}]`,
            Endpoint: quoteBytes(each.endpoint),
          }),
          '',
        ]),
    });
    if (failed) throw new PlainError('');
  },
};

const health: Command = {
  name: 'endpoint health',
  short: 'Check that each endpoint can serve a linearizable read',
  flags: [clusterFlag],
  async run(context) {
    const { io, printer } = context;
    const now = () => io.clock.timerNow?.() ?? monotonic(io.clock);
    const { results } = await callEach(context, async (api) => {
      const start = now();
      const error = await api.range({ key: 'health' }).then(() => undefined, messageOf);
      const elapsedMs = Number((now() - start).toFixed(3));
      return { health: error === undefined, took: `${elapsedMs}ms`, error };
    });
    await printer.print({
      simple: () =>
        results
          .filter(({ health }) => health)
          .map(({ endpoint, took }) => `${endpoint} is healthy: successfully committed proposal: took = ${took}`),
      table: {
        columns: ['ENDPOINT', 'HEALTH', 'TOOK', 'ERROR'],
        rows: results.map(({ endpoint, health, took, error = '' }) => [endpoint, health, took, error]),
      },
      json: () => results,
      fields: () =>
        results.flatMap(({ endpoint, health, took, error = '' }) => [
          ...fieldLines({ Endpoint: quoteBytes(endpoint), Health: health, Took: took, Error: error }),
          '',
        ]),
    });
    const unhealthy = results.filter(({ health }) => !health);
    if (printer.format === 'simple')
      for (const { endpoint, error } of unhealthy)
        io.stderr(`${endpoint} is unhealthy: failed to commit proposal: ${error}\n`);
    if (unhealthy.length > 0) throw new Error('unhealthy cluster');
  },
};

const hashKv: Command = {
  name: 'endpoint hashkv',
  short: "Print a hash of each endpoint's key history",
  flags: [clusterFlag, int('rev', 'Hash up to this revision')],
  async run(context) {
    const revision = context.flags.int('rev');
    const { results, failed } = await callEach(
      context,
      (api) => api.hashKv({ revision }),
      (endpoint) => `get the hash of endpoint ${endpoint}`,
    );
    await context.printer.print({
      table: { columns: ['ENDPOINT', 'HASH'], rows: results.map(({ endpoint, hash = 0 }) => [endpoint, hash]) },
      json: () => results.map((each) => ({ Endpoint: each.endpoint, HashKV: jsonOf('/v3/maintenance/hashkv', each) })),
      fields: () =>
        results.flatMap((each) => [
          ...headerFields(each),
          ...fieldLines({ Endpoint: quoteBytes(each.endpoint), Hash: each.hash }),
          '',
        ]),
    });
    if (failed) throw new PlainError('');
  },
};

const defrag: Command = {
  name: 'defrag',
  short: 'Release the space that compaction has freed on each endpoint',
  flags: [clusterFlag],
  async run(context) {
    const { results, failed } = await callEach(
      context,
      (api) => api.defragment({}),
      (endpoint) => `defragment etcd member[${endpoint}]`,
    );
    for (const { endpoint } of results) await context.printer.text(`Finished defragmenting etcd member[${endpoint}]`);
    if (failed) throw new PlainError('');
  },
};

const moveLeader: Command = {
  name: 'move-leader',
  operands: '<member-id>',
  short: 'Transfer leadership to another member. The endpoints must include the leader',
  async run(context) {
    const { args, client, printer } = context;
    const targetID = parseInteger(onlyArgument(args, 'move-leader command needs 1 argument'), 'unsignedHex', badArgs);
    const { results } = await callEach(context, (api) => api.status({}));
    const current = results.find(({ leader, header }) => leader === header?.memberId);
    if (!current) throw badArgs(`no leader endpoint given at [${client.endpoints.join(' ')}]`);
    await client.at(current.endpoint).api.moveLeader({ targetID });
    await printer.print({
      simple: () => [`Leadership transferred from ${hex(current.leader)} to ${hex(targetID)}`],
      json: () => ({}),
      fields: () => [],
    });
  },
};

export const endpointCommands = [status, health, hashKv, defrag, moveLeader];
