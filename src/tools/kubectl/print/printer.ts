// -o for commands that print objects: json, yaml, name, templates, jsonpath; and the one-line form "deployment.apps/web
// created".

import { CliError } from '../../../base/command/errors.ts';
import { bool, type FlagSpec, type Flags, text } from '../../../base/command/flags.ts';
import type { Json } from '../../../base/env/env.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { klog } from '../../../kubernetes/api/util/klog.ts';
import type { Kube } from '../kube.ts';
import { asJson, clone, groupVersion, type KubeObject } from '../object.ts';
import { readText } from '../resource/files.ts';
import { nameOf } from '../rest/discovery.ts';
import { compileTemplate } from './go-template.ts';
import { sortKeys, toJson } from './json.ts';
import { compileJsonPath } from './jsonpath.ts';
import { toKyaml } from './kyaml.ts';
import { toTypedJson } from './typed-order.ts';

/** Includes "unchanged", the value of a bare --dry-run. */
const trueSpelling = /^(unchanged|1|t|T|true|True|TRUE)$/;

const falseSpelling = /^(0|f|F|false|False|FALSE)$/;

export const templateFormats = [
  'go-template',
  'go-template-file',
  'jsonpath',
  'jsonpath-as-json',
  'jsonpath-file',
  'template',
  'templatefile',
];
const formats = [
  'go-template',
  'go-template-file',
  'json',
  'jsonpath',
  'jsonpath-as-json',
  'jsonpath-file',
  'kyaml',
  'name',
  'template',
  'templatefile',
  'yaml',
];

export const printFlags: FlagSpec[] = [
  text('output', `Output format. One of: (json, yaml, kyaml, name, ${templateFormats.join(', ')}).`, { short: 'o' }),
  text('template', 'Template string or path to template file to use when -o=go-template, -o=go-template-file.'),
  bool('allow-missing-template-keys', 'Ignore errors in templates when a field or map key is missing.', {
    default: 'true',
  }),
  bool('show-managed-fields', 'Keep the managedFields when printing objects in JSON or YAML format.'),
];

/** The --dry-run flag of apply, create and others. */
export const dryRunFlag = text('dry-run', 'Must be "none", "server", or "client".', {
  default: 'none',
  bare: 'unchanged',
});
export type DryRun = 'none' | 'client' | 'server';
export const dryRunSuffix = { none: '', client: ' (dry run)', server: ' (server dry run)' };

const warned = new WeakSet<Flags>();

export function dryRunOf(kube: Kube, flags: Flags): DryRun {
  const value = flags.string('dry-run');
  if (value === 'none' || value === 'client' || value === 'server') return value;
  const isFalse = falseSpelling.test(value);
  if (!isFalse && !trueSpelling.test(value))
    throw new CliError(`Invalid dry-run value (${value}). Must be "none", "server", or "client".`);
  const strategy = isFalse ? 'none' : 'client';
  if (!warned.has(flags)) {
    warned.add(flags);
    const warn = (source: string, problem: string) => {
      const line = klog(kube.io.clock, 'W', source, `${problem} and can be replaced with --dry-run=${strategy}.`);
      kube.err(`${line}\n`);
    };
    if (value === 'unchanged') warn('helpers.go:731', '--dry-run is deprecated');
    else if (isFalse) warn('helpers.go:748', '--dry-run=false is deprecated (boolean value)');
    else warn('helpers.go:745', '--dry-run=true is deprecated (boolean value)');
  }
  return strategy;
}

/** Splits "-o jsonpath={.a}" into the format and its argument. */
export function outputOf(flags: Flags): { format: string; argument: string } {
  const output = flags.string('output').replace(/^(json|k?yaml|name)$/i, (format) => format.toLowerCase());
  const at = output.indexOf('=');
  if (at < 0) {
    return {
      format: output === '' && flags.changed('template') ? 'go-template' : output,
      argument: flags.has('template') ? flags.string('template') : '',
    };
  }
  return { format: output.slice(0, at), argument: output.slice(at + 1) };
}

/** Omits managedFields from JSON and YAML unless requested. Templates and columns see all fields. */
export function withoutManagedFields<T>(object: T, flags: Flags): T {
  if (!['', 'json', 'yaml', 'kyaml'].includes(outputOf(flags).format)) return object;
  if (flags.has('show-managed-fields') && flags.bool('show-managed-fields')) return object;
  const copy = clone(object) as T & { metadata?: { managedFields?: unknown }; items?: unknown[] };
  delete copy.metadata?.managedFields;
  if (Array.isArray(copy.items)) {
    for (const item of copy.items) delete (item as KubeObject).metadata?.managedFields;
  }
  return copy;
}

/** The renderer for the requested machine-readable format, if any. */
export async function machineFormat(
  kube: Kube,
  flags: Flags,
  allowed: string[] = formats,
): Promise<((object: Json) => string) | undefined> {
  const { format, argument } = outputOf(flags);
  const strict = flags.has('allow-missing-template-keys') && !flags.bool('allow-missing-template-keys');
  if (!allowed.includes(format)) {
    throw new CliError(
      `unable to match a printer suitable for the output format ${JSON.stringify(format)}, allowed formats are: ${allowed.join(',')}`,
    );
  }
  const requiredArgument = () => {
    if (argument === '') throw new CliError('template format specified but no template given');
    return argument;
  };
  switch (format) {
    case 'json':
      return (object) => toJson(object);
    case 'yaml':
      return toYaml;
    case 'kyaml':
      return toKyaml;
    case 'name':
      return (object) => namesOf(object as unknown as KubeObject);
    case 'jsonpath':
    case 'jsonpath-file': {
      const template = format === 'jsonpath' ? requiredArgument() : await readText(kube.io, requiredArgument());
      return withDebugInfo('jsonpath', template, compileJsonPath(template, strict));
    }
    case 'jsonpath-as-json': {
      const render = compileJsonPathValues(requiredArgument());
      return (object) => toJson(render(object));
    }
    case 'go-template':
    case 'template':
      return withDebugInfo('template', requiredArgument(), compileTemplate(argument, strict));
    default: {
      const template = await readText(kube.io, requiredArgument());
      return withDebugInfo('template', template, compileTemplate(template, strict));
    }
  }
}

/** A value as Go's %#v prints it. */
function toGoSyntax(value: Json): string {
  if (value === null) return 'interface {}(nil)';
  if (Array.isArray(value)) return `[]interface {}{${value.map(toGoSyntax).join(', ')}}`;
  if (typeof value !== 'object') return JSON.stringify(value);
  const fields = Object.entries(value).map(([key, each]) => `${JSON.stringify(key)}:${toGoSyntax(each!)}`);
  return `map[string]interface {}{${fields.join(', ')}}`;
}

function withDebugInfo(kind: string, template: string, render: (value: Json) => string): (value: Json) => string {
  return (value) => {
    try {
      return render(value);
    } catch (error) {
      const detail = messageOf(error);
      throw new CliError(
        `error executing ${kind} ${JSON.stringify(template)}: Error executing template: ${detail}. ` +
          'Printing more information for debugging the template:\n' +
          `\ttemplate was:\n\t\t${template}\n` +
          `\tobject given to ${kind} engine was:\n\t\t${toGoSyntax(sortKeys(value))}\n\n\n`,
      );
    }
  };
}

function compileJsonPathValues(template: string): (value: Json) => Json {
  const match = /^\{(.*)\}$/s.exec(template.trim());
  if (!match) throw new CliError(`unexpected path string ${template}`);
  // Each result is printed with a NUL after it, at which the output is split again.
  const wrapped = compileJsonPath(`{range ${match[1]}}{@}\u0000{end}`);
  return (value) =>
    wrapped(value)
      .split('\u0000')
      .slice(0, -1)
      .map((text) => {
        try {
          return JSON.parse(text) as Json;
        } catch {
          return text;
        }
      });
}

function namesOf(object: KubeObject): string {
  const items = object['items'];
  if (Array.isArray(items) && object.kind.endsWith('List'))
    return items.map((item) => namesOf(item as KubeObject)).join('');
  const { group } = groupVersion(object.apiVersion);
  return `${nameOf({ kind: object.kind, group }, object.metadata.name ?? '')}\n`;
}

export type ResultPrinter = (object: KubeObject, operation: string) => void;

/** Prints each object a command has changed: one line with what was done, or the object in the format of -o. */
export async function resultPrinter(
  kube: Kube,
  flags: Flags,
  dryRun: DryRun = 'none',
  typed = false,
): Promise<ResultPrinter> {
  const { format } = outputOf(flags);
  if (format === '') {
    const suffix = dryRunSuffix[dryRun];
    return (object, operation) => {
      const { group } = groupVersion(object.apiVersion);
      kube.out(`${nameOf({ kind: object.kind, group }, object.metadata.name ?? '')} ${operation}${suffix}\n`);
    };
  }
  const render = typed && format === 'json' ? toTypedJson : (await machineFormat(kube, flags))!;
  let isFirst = true;
  return (object) => {
    if (format === 'yaml' && !isFirst) kube.out('---\n');
    isFirst = false;
    kube.out(render(asJson(withoutManagedFields(object, flags))));
  };
}
