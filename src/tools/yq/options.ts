// yq's command line.

import { bool, text } from '../../base/command/flags.ts';
import { scan } from '../../base/command/scan.ts';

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

const flagLines = flags.map(([name, short, help, placeholder = '']) => {
  const shortForm = short ? `-${short},` : '   ';
  const longForm = `--${name} ${placeholder}`.padEnd(24);
  return `  ${shortForm} ${longForm}${help}\n`;
});

export const usage = `Usage: yq [eval|eval-all] [flags] [expression] [file ...]

Examples:
  kubectl get pod web -o yaml | yq '.spec.containers[].image'
  yq -i '.spec.replicas = 3' web.yaml

Flags:
${flagLines.join('')}`;

export const yqFlags = flags.map(([name, short, help, placeholder]) =>
  placeholder ? text(name, help, { short }) : bool(name, help, { short }),
);

export function parseArguments(args: string[]): { options: Options; operands: string[] } {
  const options: Options = {};
  const operands: string[] = [];
  for (const token of scan(args, yqFlags)) {
    if (token.type === 'flag') {
      options[token.spec.name as keyof Options] = token.value === 'false' ? '' : token.value;
      continue;
    }
    const word = args[token.at]!;
    // An expression may start with a minus sign.
    const isExpression = /^-[^-a-z]/i.test(word);
    if (token.type === 'operand' || isExpression) {
      operands.push(word);
    } else if (token.type === 'error') {
      const problem = token.spec ? 'flag needs an argument' : 'unknown or unsupported flag';
      throw new Error(`${problem}: ${token.error.flag}`);
    }
  }
  return { options, operands };
}

/** Expands an abbreviation such as "j". Undefined means automatic. */
export function formatOf(given: string | undefined, supported: string[]): string | undefined {
  if (!given || /^a(uto)?$/.test(given)) return undefined;
  const wanted = given === 'yml' ? 'yaml' : given;
  const format = supported.find((name) => wanted === name || wanted === name[0]);
  if (!format) throw new Error(`unsupported format '${given}', please use [${supported.join('|')}]`);
  return format;
}
