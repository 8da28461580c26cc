// The formats of --write-out. Lines are byte strings, so that binary values are printed unchanged.

import type { Flags } from '../../base/command/flags.ts';
import { bytesOfBinary } from '../../base/lib/encoding/bytes.ts';
import { methods, type Path } from '../etcd/api/messages.ts';
import type { Field, Message } from '../etcd/api/schema.ts';
import type { HeaderResponse, KeyValue } from '../etcd/api/types.ts';
import { bytesToUtf8, utf8ToBytes } from '../etcd/bytes.ts';
import { badFeature } from './errors.ts';
import type { EtcdctlIo } from './io.ts';

type Data = Record<string, unknown>;
type Cell = string | number | boolean;

/** A result in each format. `simple` defaults to the table's rows. */
export interface Result {
  simple?(): string[];
  json(): unknown;
  fields?(): string[];
  table?: { columns: string[]; rows: Cell[][] };
}

export class Printer {
  readonly format: string;
  readonly #hex: boolean;
  readonly #io: EtcdctlIo;

  constructor(io: EtcdctlIo, flags: Flags) {
    this.#io = io;
    this.#hex = flags.bool('hex');
    this.format = flags.string('write-out');
    if (this.format === 'protobuf') throw badFeature('protobuf output is not supported in Drydock: use -w json');
    if (!['simple', 'json', 'fields', 'table'].includes(this.format)) throw badFeature('unsupported output format');
  }

  text(text: string): Promise<void> {
    return this.#write([utf8ToBytes(text)]);
  }

  print({ simple, json, fields, table }: Result): Promise<void> {
    if (this.format === 'json') return this.text(stringify(json()));
    if (this.format === 'fields' && fields) return this.#write(fields());
    if (this.format === 'simple') return this.#write(simple?.() ?? table?.rows.map((row) => row.join(', ')) ?? []);
    if (!table || this.format === 'fields') throw badFeature(`${this.format} not supported as output format`);
    return this.#write(drawTable(table));
  }

  /** The lines of a key and its value in the simple format. */
  readonly pair = (kv: KeyValue | undefined): string[] => {
    if (!kv) return [];
    const lines = [kv.key, kv.value ?? ''];
    return this.#hex ? lines.map((bytes) => bytes.replace(/./gs, escapeByte)) : lines;
  };

  async #write(lines: string[]): Promise<void> {
    if (lines.length > 0) await this.#io.stdout(bytesOfBinary(`${lines.join('\n')}\n`));
  }
}

export function log(io: EtcdctlIo, level: 'info' | 'warn', msg: string, details: object): void {
  io.stderr(`${JSON.stringify({ level, ts: new Date(io.clock.now()).toISOString(), msg, ...details })}\n`);
}

function drawTable({ columns, rows }: NonNullable<Result['table']>): string[] {
  const widths = columns.map((name, i) => Math.max(name.length, ...rows.map((row) => String(row[i]).length)));
  const rule = `+${widths.map((width) => '-'.repeat(width + 2)).join('+')}+`;
  const line = (cells: Cell[]) => `| ${cells.map((cell, i) => String(cell).padStart(widths[i]!)).join(' | ')} |`;
  const centered = columns.map((name, i) => name.padEnd(Math.ceil((widths[i]! + name.length) / 2)));
  return [rule, line(centered), rule, ...rows.map(line), rule];
}

/** JSON in which a bigint is a number. */
function stringify(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  if (Array.isArray(value)) return `[${value.map(stringify).join(',')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const members = Object.entries(value).filter(([, member]) => member !== undefined);
  const pairs = members.map(([name, member]) => `"${name}":${stringify(member)}`);
  return `{${pairs.join(',')}}`;
}

function goValue(type: Field['type'], value: unknown): unknown {
  if (typeof type === 'object')
    return 'values' in type ? type.values.indexOf(String(value)) : goStruct(type, value as Data);
  if (type === 'id' || type === 'uid') return BigInt(String(value));
  return type === 'bytes' ? btoa(String(value)) : value;
}

function goStruct({ fields }: Message, data: Data): Data {
  const struct: Data = {};
  for (const { name, wire, type } of fields) {
    const value = data[name];
    if (!Array.isArray(value)) struct[wire] = (value && goValue(type, value)) || undefined;
    else if (value.length > 0) struct[wire] = value.map((item) => goValue(type, item));
  }
  return struct;
}

/** A response as Go's encoding/json writes it: unlike in the gateway's JSON, integers and enums are numbers. */
export const jsonOf = (path: Path, response: object) =>
  goStruct(methods[path].response, { ...response }) as Data & { header?: Data };

export const hex = (id: string | number = 0, width = 0): string => BigInt(id).toString(16).padStart(width, '0');

const escapeByte = (byte: string) => `\\x${hex(byte.charCodeAt(0), 2)}`;

const namedEscapes = new Map([
  ['\x07', '\\a'],
  ['\b', '\\b'],
  ['\t', '\\t'],
  ['\n', '\\n'],
  ['\v', '\\v'],
  ['\f', '\\f'],
  ['\r', '\\r'],
  ['"', '\\"'],
  ['\\', '\\\\'],
]);

/** A UTF-8 sequence of two, three or four bytes, any other byte that is not printable ASCII, a quote or a backslash. */
const sequenceToCheck = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[^ -~]|["\\]/g;
/** Unicode's control and separator categories. */
const unprintable = /[\p{C}\p{Z}]/u;

/** Go's %q of a byte string. */
export function quoteBytes(bytes = ''): string {
  const escaped = bytes.replace(sequenceToCheck, (sequence) => {
    const named = namedEscapes.get(sequence);
    if (named) return named;
    const character = bytesToUtf8(sequence);
    if (sequence.length === 1 || utf8ToBytes(character) !== sequence) return sequence.replace(/./gs, escapeByte);
    const code = character.codePointAt(0)!;
    if (!unprintable.test(character)) return sequence;
    return code > 0xffff ? `\\U${hex(code, 8)}` : `\\u${hex(code, 4)}`;
  });
  return `"${escaped}"`;
}

/** Lines of the fields format. A missing value is 0. */
export const fieldLines = (values: Record<string, Cell | undefined>, prefix = ''): string[] =>
  Object.entries(values).map(([name, value = 0]) => `"${prefix}${name}" : ${value}`);

export const headerFields = ({ header = {} }: HeaderResponse): string[] =>
  fieldLines({
    ClusterID: header.clusterId,
    MemberID: header.memberId,
    Revision: header.revision,
    RaftTerm: header.raftTerm,
  });

export function kvFields(kv: KeyValue | undefined, prefix = ''): string[] {
  if (!kv) return [];
  const revisions = { CreateRevision: kv.createRevision, ModRevision: kv.modRevision, Version: kv.version };
  return fieldLines({ Key: quoteBytes(kv.key), ...revisions, Value: quoteBytes(kv.value), Lease: kv.lease }, prefix);
}

/** "20 kB", "1.5 MB" */
export function humanBytes(bytes = 0): string {
  const units = ['B', 'kB', 'MB', 'GB'];
  const digitsPerUnit = 3;
  const power = Math.min(units.length - 1, Math.floor((String(bytes).length - 1) / digitsPerUnit));
  const value = Math.round((bytes / 1000 ** power) * 10) / 10;
  const decimals = power > 0 && value < 10 ? 1 : 0;
  return `${value.toFixed(decimals)} ${units[power]}`;
}
