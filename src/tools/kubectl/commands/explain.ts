// kubectl explain: documents a kind's fields from the server's OpenAPI schemas.

import { CliError, PlainError } from '../../../base/command/errors.ts';
import { bool, text } from '../../../base/command/flags.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { wrap } from '../../../base/lib/word-wrap.ts';
import type { Command } from '../cli/command.ts';
import { match } from '../rest/discovery.ts';
import { type SchemaNode, schemaOf } from '../rest/openapi.ts';

const descriptionWidth = 76;
const maxEnumValues = 4;

/** The type as explain shows it: <string>, <[]Container>, <map[string]string>. */
function typeText(node: SchemaNode): string {
  const { schema, typeName } = node;
  if (schema.type === 'array') return `[]${elementTypeText(node.items())}`;
  if (node.values() !== undefined) return `map[string]${elementTypeText(node.values())}`;
  if (schema.properties) return typeName ?? 'Object';
  if (schema.type === 'object') return typeName || 'Object';
  if (typeName && !schema.type) return typeName;
  return schema.type ?? (schema['x-kubernetes-int-or-string'] ? 'IntOrString' : 'Object');
}

const elementTypeText = (node: SchemaNode | undefined): string => (node ? typeText(node) : 'Object');

/** The node whose fields are listed for `node`: the items of lists, the values of maps. */
function contentOf(node: SchemaNode): SchemaNode {
  if (node.schema.type === 'array') return contentOf(node.items() ?? node);
  const values = node.values();
  return values && !node.schema.properties ? contentOf(values) : node;
}

const enumValues = ({ schema }: SchemaNode): string[] =>
  (schema.enum ?? []).map((each) => (each === '' ? '""' : String(each)));

function abbreviate(values: string[]): string {
  const shown = values.slice(0, maxEnumValues).join(', ');
  return values.length > maxEnumValues ? `${shown}, ....` : shown;
}

function descriptionText(node: SchemaNode): string {
  const description = node.description() || '<empty>';
  const paragraphs = [description];
  const { typeDescription } = contentOf(node);
  if (typeDescription !== '' && typeDescription !== description) paragraphs.push(typeDescription);
  const wrapped = paragraphs.map((each) => wrap(each, descriptionWidth, '    '));
  const end = description === '<empty>' ? '' : '    \n';
  return `DESCRIPTION:\n${wrapped.join('\n')}\n${end}`;
}

function fieldLines(node: SchemaNode, recursive: boolean, level: number, ancestorTypes: Set<string>): string[] {
  const content = contentOf(node);
  const pad = '  '.repeat(level);
  const names = Object.keys(content.schema.properties ?? {}).sort();
  return names.flatMap((name) => {
    const field = content.property(name)!;
    const required = content.schema.required?.includes(name) ? ' -required-' : '';
    const lines = [`${pad}${name}\t<${typeText(field)}>${required}`];
    const values = enumValues(field);
    if (values.length > 0) lines.push(`${pad}enum: ${abbreviate(values)}`);
    if (!recursive) {
      const description = field.description() || '<no description>';
      return [...lines, wrap(description, descriptionWidth, `${pad}  `), ''];
    }
    const type = contentOf(field).typeName ?? '';
    // Only named types can be recursive. The objects in a CRD's schema have no name.
    if (type && ancestorTypes.has(type)) return lines;
    return [...lines, ...fieldLines(field, true, level + 1, new Set([...ancestorTypes, type]))];
  });
}

export const command: Command = {
  use: 'explain TYPE [--recursive=FALSE|TRUE] [--api-version=api-version-group] [-o|--output=plaintext|plaintext-openapiv2]',
  short: 'Get documentation for a resource',
  long: 'Describe the fields of a kind and what they mean. A path of fields may follow the type: pods.spec.containers.',
  arguments: 'type',
  flags: [
    bool('recursive', 'Print the names of all fields below, without their descriptions.', { short: 'R' }),
    text('api-version', 'Use this version of the API: group/version.'),
    text('output', 'Format in which to render the schema. Valid values are: (plaintext).', {
      short: 'o',
      default: 'plaintext',
    }),
  ],
  async run({ kube, flags, args }) {
    if (args.length === 0) {
      throw new CliError(
        'You must specify the type of resource to explain. Use "kubectl api-resources" for a complete list of supported resources.',
      );
    }
    if (args.length > 1) throw new CliError('We accept only this format: explain RESOURCE');
    if (!/^plaintext(-openapiv2)?$/.test(flags.string('output')))
      throw new CliError(`unrecognized format: ${flags.string('output')}`);
    const [type, ...path] = args[0]!.replace(/\.+$/, '').split('.') as [string, ...string[]];
    if (type === '' || path.some((name) => name.includes('[')))
      throw new CliError('invalid jsonpath syntax, first node must be field node');
    let resource = await kube.discovery.find(type).catch((error: unknown) => {
      throw new PlainError(messageOf(error));
    });
    // The type's API group may precede the fields: deployments.apps.spec.
    const known = await kube.discovery.resources();
    for (let length = path.length; length > 0; length--) {
      const group = path.slice(0, length).join('.');
      const qualified = match(known, `${type}.${group}`);
      if (!group || qualified?.group !== group) continue;
      resource = qualified;
      path.splice(0, length);
      break;
    }
    const version = flags.string('api-version');
    if (version) {
      const [group, name] = version.includes('/') ? (version.split('/') as [string, string]) : ['', version];
      const found = (await kube.discovery.resources()).find(
        (each) => each.group === group && each.version === name && each.kind === resource.kind,
      );
      if (!found) {
        const wanted = `${version}, Resource=${resource.name}`;
        throw new CliError(`couldn't find resource for ${JSON.stringify(wanted)}`);
      }
      resource = found;
    }
    const root = await schemaOf(kube.io, kube.client, resource);
    if (!root) {
      const wanted = `${resource.group}/${resource.version}, Kind=${resource.kind}`;
      throw new CliError(`couldn't find resource for ${JSON.stringify(wanted)}`);
    }

    const group = resource.group ? `GROUP:      ${resource.group}\n` : '';
    kube.out(`${group}KIND:       ${resource.kind}\nVERSION:    ${resource.version}\n\n`);
    let node = root;
    for (const name of path) {
      const content = contentOf(node);
      const next = content.schema.properties?.[name] ? content.property(name) : undefined;
      if (!next) throw new CliError(`field ${JSON.stringify(name)} does not exist`);
      node = next;
    }
    const content = contentOf(node);
    const values = enumValues(node);
    if (path.length > 0) kube.out(`FIELD: ${path.at(-1)} <${typeText(node)}>\n`);
    if (values.length > 0) {
      const list = values.map((each) => `    ${each}\n`).join('');
      kube.out(`ENUM:\n${list}\n`);
    } else if (path.length > 0) kube.out('\n\n');
    kube.out(descriptionText(node));
    const lines = fieldLines(node, flags.bool('recursive'), 1, new Set([content.typeName ?? '']));
    kube.out(lines.length > 0 ? `FIELDS:\n${lines.join('\n')}\n\n` : '\n');
    return 0;
  },
};
