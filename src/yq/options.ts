// yq's command line.

import { bool, text } from '../command/flags.ts';
import { scan } from '../command/scan.ts';

/** Long name, short name, description, and the placeholder of the value if it takes one. */
const flags = [
  ['colors', 'C', 'accepted, but output has no colors'],
  ['exit-status', 'e', 'fail if there are no matches, or only null or false'],
  ['from-file', '', 'read the expression from a file', 'FILE'],
  ['help', 'h', 'print this help'],
  ['indent', 'I', 'indentation of the output (default 2)', 'N'],
  ['inplace', 'i', 'update the first file in place'],
  ['input-format', 'p', 'yaml or json', 'FORMAT'],
  ['no-colors', 'M', 'print without colors'],
  ['no-doc', 'N', 'omit document separators'],
  ['null-input', 'n', 'evaluate the expression without input'],
  ['output-format', 'o', 'yaml, json, props, csv or tsv', 'FORMAT'],
  ['prettyPrint', 'P', 'print in block style, without needless quotes'],
  ['tojson', 'j', 'same as -o json'],
  ['unwrapScalar', 'r', 'print strings without quotes (default for yaml)'],
  ['version', 'V', 'print the version'],
] as const;

export type Options = Partial<Record<(typeof flags)[number][0], string>>;

export const usage = `Usage: yq [eval|eval-all] [flags] [expression] [file ...]

Examples:
  kubectl get pod web -o yaml | yq '.spec.containers[].image'
  yq -i '.spec.replicas = 3' web.yaml

Flags:
${flags.map(([name, short, text, value = '']) => `  ${short ? `-${short},` : '   '} --${`${name} ${value}`.padEnd(22)}${text}\n`).join('')}`;

export const yqFlags = flags.map(([name, short, help, value]) => (value ? text : bool)(name, help, { short }));

export function parseArguments(args: string[]): { options: Options; operands: string[] } {
  const options: Options = {};
  const operands: string[] = [];
  for (const token of scan(args, yqFlags)) {
    if (token.type === 'flag') options[token.spec.name as keyof Options] = token.value === 'false' ? '' : token.value;
    // An expression may start with a minus sign.
    else if (token.type === 'operand' || /^-[^-a-z]/i.test(args[token.at]!)) operands.push(args[token.at]!);
    else if (token.type === 'error')
      throw new Error(`${token.spec ? 'flag needs an argument' : 'unknown or unsupported flag'}: ${token.error.flag}`);
  }
  return { options, operands };
}

/** Expands an abbreviation such as "j". Undefined means automatic. */
export function formatOf(given: string | undefined, supported: string[]): string | undefined {
  if (!given || /^a(uto)?$/.test(given)) return undefined;
  const format = supported.find((name) => [name, name[0]].includes(given.replace(/^yml$/, 'yaml')));
  if (!format) throw new Error(`unsupported format '${given}', please use [${supported.join('|')}]`);
  return format;
}
