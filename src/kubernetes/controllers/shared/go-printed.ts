// Prints a pod template as go-spew does with "%#v" (util/dump ForHash), which is the input to upstream's hashes.
// Invariants: fields appear in Go's order with their types; empty lists and maps are nil, as after a round trip through
// etcd; a quantity keeps its source string. Quantities of 1Pi or more, which Go stores differently, do not match.

import { goStructs } from './go-structs.ts';

interface Field {
  name: string;
  /** Empty for an embedded struct, whose fields are inlined in JSON. */
  json: string;
  type: string;
}
type Structs = ReadonlyMap<string, readonly Field[]>;
type Fields = Record<string, unknown>;

const fieldSyntax = /^(?<name>\w+)(?:\/(?<json>\w*))?:(?<type>.+)$/;
const typeSyntax = /^(?<prefix>(?:\*|\[\])*)(?<rest>.*)$/;
const mapType = /^map\[\w+\](?<valueType>.+)$/;
const numericType = /^(u?int|float)/;
const quantitySyntax = /^(?<sign>[+-]?)(?<whole>\d*)(?:\.(?<fraction>\d*))?(?<suffix>.*)$/;

function parseField(text: string): Field {
  const { name = '', json, type = '' } = fieldSyntax.exec(text)?.groups ?? {};
  const camelCase = name.charAt(0).toLowerCase() + name.slice(1);
  return { name, json: json ?? camelCase, type };
}

export function parseStructs(text: string): Structs {
  const structs = new Map<string, Field[]>();
  for (const line of text.trim().split('\n')) {
    const [name = '', ...fields] = line.split(' ');
    structs.set(name, fields.map(parseField));
  }
  return structs;
}

let defaultStructs: Structs | undefined;

export function printTemplate(template: unknown, structs?: Structs): string {
  defaultStructs ??= parseStructs(goStructs);
  return new Printer(structs ?? defaultStructs).print('PodTemplateSpec', template, true);
}

const primitiveType = /^(string|bool|u?int\d*|float64)$/;
const zeroTime = '{Time:(time.Time){wall:(uint64)0 ext:(int64)0 loc:(*time.Location)<nil>}}';
const resourceList = 'map[ResourceName]resource.Quantity';

/** The type as reflection names it. */
function goName(type: string): string {
  const { prefix = '', rest = '' } = typeSyntax.exec(type)?.groups ?? {};
  if (primitiveType.test(rest) || rest.startsWith('map[')) return prefix + rest;
  return prefix + (rest.includes('.') ? rest.replace(/^meta\./, 'v1.') : `v1.${rest}`);
}

class Printer {
  readonly #structs: Structs;

  constructor(structs: Structs) {
    this.#structs = structs;
  }

  /** @param typed whether to prefix the value with its type in parentheses */
  print(type: string, value: unknown, typed: boolean): string {
    const absent = value === undefined || value === null;
    const head = typed ? `(${goName(type)})` : '';
    if (type.startsWith('*')) return head + (absent ? '<nil>' : this.print(type.slice(1), value, false));
    if (type.startsWith('[]')) {
      const items = (value ?? []) as unknown[];
      if (items.length === 0) return `${head}<nil>`;
      const shown = items.map((item) => this.print(type.slice(2), item, false));
      return `${head}[${shown.join(' ')}]`;
    }
    const underlying = type === 'ResourceList' ? resourceList : type;
    const valueType = mapType.exec(underlying)?.groups?.['valueType'];
    if (valueType) {
      const entries = (value ?? {}) as Fields;
      const keys = Object.keys(entries).sort();
      if (keys.length === 0) return `${head}<nil>`;
      const shown = keys.map((key) => `${key}:${this.print(valueType, entries[key], false)}`);
      return `${head}map[${shown.join(' ')}]`;
    }
    if (type === 'meta.Time') return head + zeroTime;
    if (type === 'resource.Quantity') return head + quantity(String(value ?? ''));
    if (type === 'intstr.IntOrString') return head + intOrString(value);
    const fields = this.#structs.get(type);
    if (fields) {
      const members = (value ?? {}) as Fields;
      const shown = fields.map(({ name, json, type: inner }) => {
        const member = json === '' ? members : members[json];
        return `${name}:${this.print(inner, member, true)}`;
      });
      return `${head}{${shown.join(' ')}}`;
    }
    if (!absent) return head + String(value);
    if (type === 'bool') return `${head}false`;
    return numericType.test(type) ? `${head}0` : head;
  }
}

const intOrString = (value: unknown): string =>
  typeof value === 'string'
    ? `{Type:(intstr.Type)1 IntVal:(int32)0 StrVal:(string)${value}}`
    : `{Type:(intstr.Type)0 IntVal:(int32)${Number(value ?? 0)} StrVal:(string)}`;

const binarySuffix = /^(?<letter>[KMGTPE])i$/;
const exponentSuffix = /^[eE](?<exponent>[+-]?\d+)$/;
const decimalSuffixes: Record<string, number> = { n: -9, u: -6, m: -3, '': 0, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 };

/** Prints the result of Go's ParseQuantity, for up to 18 digits. */
function quantity(text: string): string {
  const { sign = '', whole = '', fraction = '', suffix = '' } = quantitySyntax.exec(text)?.groups ?? {};
  let value = BigInt(`${whole}${fraction}` || '0');
  let scale = -fraction.length;
  let format = 'DecimalSI';
  const binary = binarySuffix.exec(suffix)?.groups?.['letter'];
  const exponent = exponentSuffix.exec(suffix)?.groups?.['exponent'];
  if (binary) {
    const power = 'KMGTPE'.indexOf(binary) + 1;
    value *= 1024n ** BigInt(power);
    format = 'BinarySI';
  } else if (exponent) {
    scale += Number(exponent);
    format = 'DecimalExponent';
  } else scale += decimalSuffixes[suffix] ?? 0;
  if (text === '0' || text === '') {
    scale = 0;
    format = '';
  }
  const shown = sign === '-' ? -value : value;
  return `{i:(resource.int64Amount){value:(int64)${shown} scale:(resource.Scale)${scale}} d:(resource.infDecAmount){Dec:(*inf.Dec)<nil>} s:(string)${text} Format:(resource.Format)${format}}`;
}
