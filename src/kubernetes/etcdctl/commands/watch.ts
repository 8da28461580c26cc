// watch. After a lost connection it resumes at the next revision, so it prints each event once.

import { PlainError } from '../../../base/command/errors.ts';
import { bool, Flags, int } from '../../../base/command/flags.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { quote } from '../../api/status.ts';
import type { WatchCreateRequest, WatchResponse } from '../../etcd/api/types.ts';
import { bytesToUtf8, prefixRangeEnd, utf8ToBytes } from '../../etcd/bytes.ts';
import { etcdError } from '../../etcd/errors.ts';
import { type Command, type Context, lineReader, splitWords } from '../command.ts';
import { badArgs, interrupted } from '../errors.ts';
import { fieldLines, headerFields, jsonOf, kvFields, type Printer, quoteBytes, type Result } from '../printer.ts';
import { prefixFlag, prevKvFlag } from './kv.ts';

const watchFlags = [
  prefixFlag,
  prevKvFlag,
  int('rev', 'Start at this revision'),
  bool('progress-notify', 'Request periodic progress notifications'),
];

interface Watch {
  request: WatchCreateRequest;
  /** Runs for each event. */
  command: string[];
}

/** `args` are byte strings. */
function parseWatch({ io, args, dashAt, flags }: Context): Watch {
  const keys = dashAt < 0 ? args : args.slice(0, dashAt);
  const { ETCDCTL_WATCH_KEY = '', ETCDCTL_WATCH_RANGE_END = '' } = io.env;
  const fromEnv = [ETCDCTL_WATCH_KEY, ETCDCTL_WATCH_RANGE_END].filter(Boolean).map(utf8ToBytes);
  if (keys.length > 0 && fromEnv.length > 0)
    throw badArgs('bad number of arguments (found conflicting environment key)');
  const [key, rangeEnd] = [...keys, ...fromEnv];
  if (key === undefined) throw badArgs('bad number of arguments');
  const prefix = flags.bool('prefix');
  if (prefix && rangeEnd !== undefined) throw badArgs('`range_end` and `--prefix` are mutually exclusive');
  // The empty prefix matches every key, and the lowest key is a zero byte.
  const range = prefix ? { key: key || '\0', rangeEnd: prefixRangeEnd(key) } : { key, rangeEnd: rangeEnd ?? '' };
  return {
    request: {
      ...range,
      startRevision: flags.int('rev'),
      prevKv: flags.bool('prev-kv'),
      progressNotify: flags.bool('progress-notify'),
    },
    command: args.slice(keys.length).map(bytesToUtf8),
  };
}

function resultOf(response: WatchResponse, printer: Printer): Result {
  const { events = [], compactRevision = 0, canceled = false } = response;
  return {
    simple: () =>
      events.flatMap(({ type = 'PUT', kv, prevKv }) => [type, ...printer.pair(prevKv), ...printer.pair(kv)]),
    json() {
      const { header: Header, events: Events = [] } = jsonOf('/v3/watch', response);
      return { Header, Events, CompactRevision: compactRevision, Canceled: canceled, Created: false };
    },
    fields: () => [
      ...headerFields(response),
      ...events.flatMap(({ type = 'PUT', kv, prevKv }) => [
        ...fieldLines({ Type: type }),
        ...kvFields(prevKv, 'Prev'),
        ...kvFields(kv),
      ]),
    ],
  };
}

function follow({ io, client, printer }: Context, { request, command }: Watch): Promise<never> {
  return client.reconnecting(io.signal, async () => {
    for await (const response of client.api.watch(request, io.signal)) {
      const { header: { revision = 0 } = {}, events = [] } = response;
      if (response.canceled) {
        io.stderr(
          `watch was canceled (${response.compactRevision ? etcdError('compacted').message : response.cancelReason})\n`,
        );
        await printer.print(resultOf(response, printer));
        throw interrupted('watch is canceled by the server');
      }
      if (response.created) {
        request.startRevision ||= revision + 1;
        continue;
      }
      request.startRevision = (events.at(-1)?.kv?.modRevision ?? revision) + 1;
      if (events.length === 0) await printer.text(`progress notify: ${revision}`);
      await printer.print(resultOf(response, printer));
      if (command.length === 0) continue;
      for (const { type = 'PUT', kv } of events) {
        const code = await io.exec(command, {
          ETCD_WATCH_REVISION: String(revision),
          ETCD_WATCH_EVENT_TYPE: quote(type),
          ETCD_WATCH_KEY: bytesToUtf8(quoteBytes(kv?.key)),
          ETCD_WATCH_VALUE: bytesToUtf8(quoteBytes(kv?.value)),
        });
        if (code !== 0) throw new PlainError(`command [${command.map(quote).join(' ')}] error (exit status ${code})`);
      }
    }
    throw etcdError('stopped');
  });
}

const maxWatches = 100;

async function interactive(context: Context): Promise<void> {
  const { io } = context;
  const readLine = lineReader(io);
  for (let count = 0; ;) {
    const line = await readLine();
    try {
      const [name, ...words] = splitWords(line);
      if (name !== 'watch') throw new Error('only "watch" is supported');
      if (count === maxWatches) throw new Error(`at most ${maxWatches} watches are supported`);
      const flags = new Flags(watchFlags);
      follow(context, parseWatch({ ...context, flags, ...flags.parse(words) })).catch((error) => {
        if (!io.signal.aborted) io.stderr(`Error: ${messageOf(error)}\n`);
      });
      count++;
    } catch (error) {
      io.stderr(`Invalid command ${line} (${messageOf(error)})\n`);
    }
  }
}

export const watch: Command = {
  name: 'watch',
  operands: '<key> [range_end] [-- command...]',
  short: 'Print changes to a key or a range of keys, and optionally run a command for each',
  flags: [...watchFlags, bool('interactive', 'Read "watch <key>" lines from standard input', { short: 'i' })],
  run: (context) =>
    context.flags.bool('interactive')
      ? interactive(context)
      : follow(context, parseWatch({ ...context, args: context.args.map(utf8ToBytes) })),
};
