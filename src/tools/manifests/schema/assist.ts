// Completion and hover from a schema. All results are plain text, except for the snippets of skeletons.

import type { CustomResourceDefinition } from '../../../kubernetes/api/generated/types.ts';
import { groupVersion, resources } from '../../../kubernetes/api/resources.ts';
import type { SchemaNode } from '../../kubectl/rest/openapi.ts';
import { yamlScalar } from '../scalar.ts';
import { isComposeFile, isHelmSettings } from '../tool-hint.ts';
import type { SchemaCatalog } from './catalog.ts';
import { requiredFields, typesOf } from './check.ts';
import { documentAt, type Field, fieldAt } from './cursor.ts';
import { manifestSkeletons, toolSkeletons } from './skeletons.ts';
import { toolOf, toolSchemas } from './tool-schemas.ts';

export interface AssistRequest {
  name: string;
  text: string;
  offset: number;
  catalog: SchemaCatalog;
  definitions: readonly CustomResourceDefinition[];
}

export interface Suggestion {
  type: 'field' | 'value' | 'skeleton';
  label: string;
  text: string;
  detail?: string;
  documentation?: string;
  /** The cursor ends up at a value that can be completed. */
  hasValues?: boolean;
}

/** Stands for the word being typed, so that the document parses. */
const placeholder = '__cursor__';
const maxWordLength = 300;
const maxDescriptionLength = 10_000;
const maxListedValues = 50;

/** The parts of the word before and after an offset. */
export function wordAt(text: string, offset: number): [before: string, after: string] {
  const preceding = text.slice(Math.max(0, offset - maxWordLength), offset);
  const before = /[\w./-]*$/.exec(preceding)?.[0] ?? '';
  const after = /^[\w./-]*/.exec(text.slice(offset))?.[0] ?? '';
  return [before, after];
}

async function schemaAt({ name, catalog }: AssistRequest, { apiVersion, kind }: Field, path: Field['path']) {
  const tool = toolOf(name, apiVersion);
  let node = tool ? toolSchemas[tool] : await catalog.schemaOf(apiVersion, kind);
  for (const step of path) node = typeof step === 'number' ? node?.items() : node?.property(step);
  return node;
}

function typeLabel(node: SchemaNode | undefined): string {
  if (!node) return 'any';
  if (node.schema.type === 'array') return `[]${typeLabel(node.items())}`;
  if (node.values()) return `map[string]${typeLabel(node.values())}`;
  return node.typeName ?? node.schema.type ?? (typesOf(node.schema).join(' or ') || 'any');
}

const descriptionOf = (node: SchemaNode | undefined) =>
  (node?.description() || node?.items()?.description() || '').slice(0, maxDescriptionLength);

/**
 * The kinds of the object's apiVersion, or the apiVersions of its kind. All of them if the other field matches none.
 */
function typeValues(key: 'apiVersion' | 'kind', field: Field, { definitions }: AssistRequest): string[] {
  const creatable = resources.filter(({ verbs }) => verbs.includes('create'));
  const all = creatable.map((each) => ({ apiVersion: groupVersion(each), kind: each.kind }));
  for (const { spec } of definitions) {
    for (const { name, served } of spec.versions) {
      if (served) all.push({ apiVersion: `${spec.group}/${name}`, kind: spec.names.kind });
    }
  }

  const other = key === 'kind' ? 'apiVersion' : 'kind';
  const matching = all.filter((each) => each[other] === field[other]);
  const offered = matching.length > 0 ? matching : all;
  return [...new Set(offered.map((each) => each[key]))];
}

function valuesOf(node: SchemaNode | undefined): unknown[] {
  if (node?.schema.enum) return node.schema.enum.filter((value) => value !== '');
  return node?.schema.type === 'boolean' ? [true, false] : [];
}

function punctuationAfterKey(node: SchemaNode | undefined, column: number): string {
  const indent = ' '.repeat(column + 2);
  if (node?.schema.type === 'object') return `:\n${indent}`;
  if (node?.schema.type === 'array') return `:\n${indent}- `;
  return ': ';
}

/** `column` is where the key starts. Without it, the line already has its punctuation and only the name is inserted. */
function fieldSuggestions(parent: SchemaNode, siblings: string[], column: number | undefined): Suggestion[] {
  const required = requiredFields(parent);
  const names = new Set([...required, ...Object.keys(parent.schema.properties ?? {}).sort()]);
  return [...names]
    .filter((name) => !siblings.includes(name))
    .map((name) => {
      const node = parent.property(name);
      return {
        type: 'field',
        label: name,
        text: column === undefined ? name : yamlScalar(name) + punctuationAfterKey(node, column),
        detail: typeLabel(node) + (required.includes(name) ? ', required' : ''),
        documentation: descriptionOf(node),
        hasValues: column !== undefined && valuesOf(node).length > 0,
      };
    });
}

function skeletonSuggestions(name: string): Suggestion[] {
  const tool = toolOf(name);
  const skeletons = tool ? [toolSkeletons[tool]] : manifestSkeletons;
  return skeletons.map(({ kind, snippet }) => ({ type: 'skeleton', label: kind, text: snippet, detail: 'skeleton' }));
}

export const hasSkeletons = (name: string): boolean =>
  toolOf(name) !== undefined || (/\.ya?ml$/.test(name) && !isHelmSettings(name) && !isComposeFile({ name, text: '' }));

/** Replacements for the word at the offset, most relevant first. */
export async function complete(request: AssistRequest): Promise<Suggestion[]> {
  const document = documentAt(request.text, request.offset);
  if (!document) return [];
  const [typed, rest] = wordAt(document.source, document.at);
  if (typed.startsWith('-')) return [];
  const before = document.source.slice(0, document.at - typed.length);
  const after = document.source.slice(document.at + rest.length);
  const linePrefix = before.slice(before.lastIndexOf('\n') + 1);
  const startsLine = /^[ -]*$/.test(linePrefix);
  const endsLine = /^ *(#|\r?\n|$)/.test(after);
  const isNewKey = startsLine && endsLine;
  const inserted = isNewKey ? `${placeholder}: ` : placeholder;
  const field = fieldAt(before + inserted + after, before.length);
  if (field?.scalar.value !== placeholder) return [];
  const { path, siblings, scalar } = field;
  const toValue = (value: unknown): Suggestion => {
    const label = typeof value === 'string' ? value : JSON.stringify(value);
    return { type: 'value', label, text: scalar.type === 'PLAIN' ? yamlScalar(value) : label };
  };

  if (!siblings) {
    const [key] = path;
    const isType = (key === 'apiVersion' || key === 'kind') && !toolOf(request.name, field.apiVersion);
    if (isType) return typeValues(key, field, request).map(toValue);
    return valuesOf(await schemaAt(request, field, path)).map(toValue);
  }

  const parent = await schemaAt(request, field, path.slice(0, -1));
  const items = parent?.items();
  if (items && isNewKey && siblings.length === 0) {
    const suggestions = [
      ...fieldSuggestions(items, [], linePrefix.length + '- '.length),
      ...valuesOf(items).map(toValue),
    ];
    return suggestions.map((each) => ({ ...each, text: `- ${each.text}` }));
  }
  const isTopLevel = isNewKey && path.length === 1 && hasSkeletons(request.name);
  const skeletons = isTopLevel && linePrefix === '' && siblings.length === 0 ? skeletonSuggestions(request.name) : [];
  if (parent) {
    return [
      ...skeletons,
      ...fieldSuggestions(parent, siblings, isNewKey ? linePrefix.length : undefined),
      ...valuesOf(parent).map(toValue),
    ];
  }
  const header = isTopLevel ? ['apiVersion', 'kind'].filter((key) => !siblings.includes(key)) : [];
  return [...skeletons, ...header.map((label): Suggestion => ({ type: 'field', label, text: `${label}: ` }))];
}

/** Paragraphs that describe the field at the offset, starting with its name and type. */
export async function describeField(request: AssistRequest): Promise<string[]> {
  const document = documentAt(request.text, request.offset);
  const field = document && fieldAt(document.source, document.at);
  if (!field || field.scalar.type?.startsWith('BLOCK')) return [];
  const isKind = field.path[0] === 'kind' && !field.siblings && !toolOf(request.name, field.apiVersion);
  const lastKeyIndex = field.path.findLastIndex((step) => typeof step === 'string');
  const path = isKind ? [] : field.path.slice(0, lastKeyIndex + 1);
  const node = await schemaAt(request, field, path);
  if (!node) return [];
  const { enum: values, default: defaultValue } = node.schema;
  const title = isKind ? typeLabel(node) : `${path.at(-1) ?? ''} <${typeLabel(node)}>`;
  const paragraphs = [title, descriptionOf(node)].filter((text) => text !== '');
  if (values) {
    const listed = valuesOf(node).slice(0, maxListedValues).map(yamlScalar);
    paragraphs.push(`Valid values: ${listed.join(', ')}`);
  }
  if (defaultValue && typeof defaultValue !== 'object') paragraphs.push(`Default: ${yamlScalar(defaultValue)}`);
  return paragraphs;
}
