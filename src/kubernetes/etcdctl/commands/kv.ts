// get, put, del and compaction. `txn` shares the requests, which take their arguments as byte strings, and the results.

import { bool, type Flags, int, text } from '../../../base/command/flags.ts';
import { quote } from '../../api/status.ts';
import type * as wire from '../../etcd/api/types.ts';
import { prefixRangeEnd, utf8ToBytes } from '../../etcd/bytes.ts';
import { type Command, inputChunks, onlyArgument, parseInteger } from '../command.ts';
import { badArgs, badFeature } from '../errors.ts';
import { fieldLines, headerFields, jsonOf, kvFields, type Printer } from '../printer.ts';

/** The position of each value is its number in the API's enum. */
const sortOrders = ['', 'ASCEND', 'DESCEND'];
const sortTargets = ['KEY', 'VERSION', 'CREATE', 'MODIFY', 'VALUE'];

function keyRange(command: string, [key, rangeEnd]: string[], flags: Flags) {
  if (key === undefined)
    throw badArgs(`${command} command needs one argument as key and an optional argument as range_end`);
  const prefix = flags.bool('prefix');
  const fromKey = flags.bool('from-key');
  if (prefix && fromKey) throw badArgs('`--prefix` and `--from-key` cannot be set at the same time, choose one');
  if (!prefix && !fromKey) return { key, rangeEnd: rangeEnd ?? '' };
  if (rangeEnd !== undefined)
    throw badArgs('too many arguments, only accept one argument when `--prefix` or `--from-key` is set');
  // As a key, '\0' is the smallest one. As a range end, it means that the range has no end.
  return { key: key || '\0', rangeEnd: prefix ? prefixRangeEnd(key) : '\0' };
}

export function getRequest(args: string[], flags: Flags): wire.RangeRequest {
  const range = keyRange('get', args, flags);
  const consistency = flags.string('consistency');
  if (consistency !== 'l' && consistency !== 's') throw badFeature(`unknown consistency flag ${quote(consistency)}`);
  const sortOrder = sortOrders.indexOf(flags.string('order').toUpperCase());
  if (sortOrder < 0) throw badFeature(`bad sort order ${flags.string('order')}`);
  const sortTarget = sortTargets.indexOf(flags.string('sort-by').toUpperCase() || 'KEY');
  if (sortTarget < 0) throw badFeature(`bad sort target ${flags.string('sort-by')}`);
  return {
    ...range,
    sortOrder,
    sortTarget,
    serializable: consistency === 's',
    limit: flags.int('limit'),
    revision: flags.int('rev'),
    keysOnly: flags.bool('keys-only'),
    countOnly: flags.bool('count-only'),
  };
}

export function putRequest([key, value]: string[], flags: Flags): wire.PutRequest {
  const ignoreValue = flags.bool('ignore-value');
  if (key === undefined || (value === undefined && !ignoreValue))
    throw badArgs('put command needs 1 argument and input from stdin or 2 arguments');
  if (ignoreValue && value !== undefined) throw badArgs("put command needs only 1 argument when 'ignore-value' is set");
  const lease = parseInteger(flags.string('lease'), 'hex', (cause) =>
    badArgs(`bad lease ID (${cause}), expecting ID in Hex`),
  );
  return {
    key,
    value: value ?? '',
    lease,
    ignoreValue,
    ignoreLease: flags.bool('ignore-lease'),
    prevKv: flags.bool('prev-kv'),
  };
}

export const delRequest = (args: string[], flags: Flags): wire.DeleteRangeRequest => ({
  ...keyRange('del', args, flags),
  prevKv: flags.bool('prev-kv'),
});

export function getResult(response: wire.RangeResponse, printer: Printer, valueOnly = false) {
  const { kvs = [], more = false, count } = response;
  return {
    simple: () => kvs.flatMap((kv) => printer.pair(kv).slice(valueOnly ? 1 : 0)),
    json: () => jsonOf('/v3/kv/range', response),
    fields: () => [
      ...headerFields(response),
      ...kvs.flatMap((kv) => kvFields(kv)),
      ...fieldLines({ More: more, Count: count }),
    ],
  };
}

export const putResult = (response: wire.PutResponse, printer: Printer) => ({
  simple: () => ['OK', ...printer.pair(response.prevKv)],
  json: () => jsonOf('/v3/kv/put', response),
  fields: () => [...headerFields(response), ...kvFields(response.prevKv, 'Prev')],
});

export function delResult(response: wire.DeleteRangeResponse, printer: Printer) {
  const { deleted = 0, prevKvs = [] } = response;
  return {
    simple: () => [String(deleted), ...prevKvs.flatMap(printer.pair)],
    json: () => jsonOf('/v3/kv/deleterange', response),
    fields: () => [
      ...headerFields(response),
      ...fieldLines({ Deleted: deleted }),
      ...prevKvs.flatMap((kv) => kvFields(kv, 'Prev')),
    ],
  };
}

export const prefixFlag = bool('prefix', 'Select all keys that start with the key');
export const prevKvFlag = bool('prev-kv', 'Also print the previous keys and values');
const fromKeyFlag = bool('from-key', 'Select the key and all that sort after it');

export const get: Command = {
  name: 'get',
  operands: '<key> [range_end]',
  short: 'Read a key or a range of keys',
  flags: [
    prefixFlag,
    fromKeyFlag,
    text('consistency', 'l for a linearizable read, s for a serializable one, which can be stale', { default: 'l' }),
    bool('count-only', 'Read only the number of keys; needs -w fields'),
    bool('keys-only', 'Omit the values'),
    bool('print-value-only', 'Omit the keys'),
    int('limit', 'Read at most this many keys'),
    int('rev', 'Read at this revision'),
    text('order', 'ASCEND or DESCEND'),
    text('sort-by', 'CREATE, KEY, MODIFY, VALUE or VERSION'),
  ],
  async run({ args, flags, client, printer }) {
    const request = getRequest(args.map(utf8ToBytes), flags);
    const valueOnly = flags.bool('print-value-only');
    if (valueOnly && printer.format !== 'simple') throw badArgs('print-value-only is only for `--write-out=simple`');
    if (request.countOnly && printer.format !== 'fields')
      throw badArgs('--count-only is only for `--write-out=fields`');
    await printer.print(getResult(await client.api.range(request), printer, valueOnly));
  },
};

export const put: Command = {
  name: 'put',
  operands: '<key> [value]',
  short: 'Write a key. Without a value, read it from standard input',
  flags: [
    prevKvFlag,
    text('lease', 'Attach the key to this lease (hexadecimal ID)', { default: '0' }),
    bool('ignore-lease', "Keep the key's lease"),
    bool('ignore-value', "Keep the key's value"),
  ],
  async run({ io, args, flags, client, printer }) {
    const words = args.map(utf8ToBytes);
    if (words.length === 1 && !flags.bool('ignore-value')) {
      let value = '';
      for await (const chunk of inputChunks(io)) value += chunk;
      if (value) words.push(value);
    }
    const response = await client.api.put(putRequest(words, flags));
    await printer.print(putResult(response, printer));
    if (args[0]?.startsWith('/registry/'))
      io.hint?.(
        "This write bypassed the API server's validation. If the value is not a valid object, remove it with etcdctl del.",
      );
  },
};

export const del: Command = {
  name: 'del',
  operands: '<key> [range_end]',
  short: 'Delete a key or a range of keys',
  flags: [prefixFlag, fromKeyFlag, prevKvFlag],
  async run({ args, flags, client, printer }) {
    const request = delRequest(args.map(utf8ToBytes), flags);
    const response = await client.api.deleteRange(request);
    await printer.print(delResult(response, printer));
  },
};

export const compaction: Command = {
  name: 'compaction',
  operands: '<revision>',
  short: 'Discard the history before a revision',
  flags: [bool('physical', 'Wait until the old revisions are removed')],
  async run({ args, flags, client, printer }) {
    const argument = onlyArgument(args, 'compaction command needs 1 argument');
    const revision = Number(parseInteger(argument, 'decimal', (cause) => new Error(cause)));
    await client.api.compact({ revision, physical: flags.bool('physical') });
    await printer.text(`compacted revision ${revision}`);
  },
};
