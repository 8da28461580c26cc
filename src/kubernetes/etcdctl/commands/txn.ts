// txn reads three lists from standard input, each ended by an empty line: comparisons, success and failure requests.

import { bool, Flags } from '../../../base/command/flags.ts';
import type { Compare, RequestOp, ResponseOp } from '../../etcd/api/types.ts';
import { type Command, lineReader, parseInteger, splitWords, unquote } from '../command.ts';
import { badArgs, invalidInput } from '../errors.ts';
import { fieldLines, headerFields, jsonOf, type Printer } from '../printer.ts';
import { del, delRequest, delResult, get, getRequest, getResult, put, putRequest, putResult } from './kv.ts';

/** Such as `mod("key") = "1"`. The key and the literal are double-quoted strings with backslash escapes. */
const comparison = /^(?<target>\w+)\((?<key>"(?:[^"\\]|\\.)*")\) +(?<operator>\S+) +(?<literal>"(?:[^"\\]|\\.)*")/;
/** The comparison operators, in the order of etcd's CompareResult enum. */
const operators = ['=', '>', '<', '!='];

function parseCompare(line: string): Compare {
  const { target, key, operator = '', literal } = comparison.exec(line)?.groups ?? {};
  const result = operators.indexOf(operator);
  if (!key || !literal || result < 0) {
    const hint = line.includes('(') ? ' (expected the form mod("key") = "1")' : '';
    throw invalidInput(`malformed comparison: ${line}${hint}`);
  }
  const common = { key: unquote(key), result };
  const value = unquote(literal);
  const invalid = () => invalidInput(`invalid txn compare request: ${line}`);
  const number = () => Number(parseInteger(value, 'decimal', invalid));
  switch (target) {
    case 'ver':
    case 'version':
      return { ...common, target: 'VERSION', version: number() };
    case 'c':
    case 'create':
      return { ...common, target: 'CREATE', createRevision: number() };
    case 'm':
    case 'mod':
      return { ...common, target: 'MOD', modRevision: number() };
    case 'val':
    case 'value':
      return { ...common, target: 'VALUE', value };
    case 'lease':
      return { ...common, target: 'LEASE', lease: parseInteger(value, 'hex', invalid) };
    default:
      throw invalidInput(`malformed comparison: ${line} (unknown target ${target})`);
  }
}

function parseRequest(line: string): RequestOp {
  const [name, ...words] = splitWords(line);
  const command = [get, put, del].find((each) => each.name === name);
  if (!command || words.length === 0) throw invalidInput(`invalid txn request: ${line}`);
  const flags = new Flags(command.flags ?? []);
  const { args } = flags.parse(words);
  if (command === get) return { requestRange: getRequest(args, flags) };
  return command === put ? { requestPut: putRequest(args, flags) } : { requestDeleteRange: delRequest(args, flags) };
}

function resultOf({ responseRange, responsePut, responseDeleteRange = {} }: ResponseOp, printer: Printer) {
  if (responseRange) return { name: 'ResponseRange', ...getResult(responseRange, printer) };
  if (responsePut) return { name: 'ResponsePut', ...putResult(responsePut, printer) };
  return { name: 'ResponseDeleteRange', ...delResult(responseDeleteRange, printer) };
}

export const txn: Command = {
  name: 'txn',
  short: 'Run the comparisons and requests on standard input as one transaction',
  flags: [bool('interactive', 'Prompt for each list', { short: 'i' })],
  async run({ io, args, flags, client, printer }) {
    if (args.length > 0) throw badArgs('txn command does not accept argument');
    const readLine = lineReader(io);
    async function readList<T>(prompt: string, parse: (line: string) => T): Promise<T[]> {
      if (flags.bool('interactive')) await printer.text(prompt);
      const list: T[] = [];
      for (let line = await readLine(); line; line = await readLine()) list.push(parse(line));
      return list;
    }
    const { responses = [], ...response } = await client.api.txn({
      compare: await readList('compares:', parseCompare),
      success: await readList('success requests (get, put, del):', parseRequest),
      failure: await readList('failure requests (get, put, del):', parseRequest),
    });
    const { succeeded = false } = response;
    const results = responses.map((each) => resultOf(each, printer));
    await printer.print({
      simple: () => [succeeded ? 'SUCCESS' : 'FAILURE', ...results.flatMap(({ simple }) => ['', ...simple()])],
      json: () => ({
        ...jsonOf('/v3/kv/txn', response),
        responses: results.length > 0 ? results.map(({ name, json }) => ({ Response: { [name]: json() } })) : undefined,
      }),
      fields: () => [
        ...headerFields(response),
        ...fieldLines({ Succeeded: succeeded }),
        ...results.flatMap(({ fields }) => fields()),
      ],
    });
  },
};
