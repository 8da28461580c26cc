// Builds /openapi/v2, one Swagger document for all groups, from the OpenAPI v3 documents. Served as JSON, or as
// protobuf for older kubectl (gnostic's openapi.v2.Document).

import { isObject } from '../../../base/lib/is-object.ts';
import type { JsonSchema } from '../../api/openapi/openapi-v3.ts';
import { ProtobufWriter } from '../request/protobuf/writer.ts';

type Fields = Record<string, unknown>;

interface Constraints {
  type?: string;
  nullable?: boolean;
  required?: string[];
  properties?: Record<string, Constraints>;
  additionalProperties?: Constraints;
}

const gvks = 'x-kubernetes-group-version-kind';

/** Converts a schema to v2, which has no allOf wrapper around references, no nullable, oneOf or defaults. */
function schemaV2(schema: unknown): Fields {
  if (!isObject(schema)) return {};
  const { type, nullable, required, properties, additionalProperties } = schema as Constraints;
  const out: Fields = {};
  for (const [key, value] of Object.entries(schema)) {
    const onlyItem = Array.isArray(value) && value.length === 1 ? value[0] : undefined;
    if (key === 'allOf' && isObject(onlyItem) && '$ref' in onlyItem)
      out['$ref'] = referenceV2(String(onlyItem['$ref']));
    else if (key === '$ref') out['$ref'] = referenceV2(String(value));
    else if (key === 'properties' && isObject(value))
      out[key] = Object.fromEntries(Object.entries(value).map(([name, property]) => [name, schemaV2(property)]));
    else if (key === 'items' || (key === 'additionalProperties' && isObject(value))) out[key] = schemaV2(value);
    else if (!['default', 'nullable', 'oneOf', 'anyOf', 'not', 'allOf'].includes(key)) out[key] = value;
  }
  // kubectl validates against this document, so whatever it would wrongly reject is left out (ToStructuralOpenAPIV2).
  const preservesUnknown = schema['x-kubernetes-preserve-unknown-fields'];
  if (preservesUnknown && schema[gvks]) return { type: 'object', [gvks]: schema[gvks] };
  if (preservesUnknown || nullable) {
    delete out['properties'];
    delete out['items'];
  }
  if (nullable || (preservesUnknown && (type === 'object' || type === 'array'))) delete out['type'];
  const isOptional = (name: string) => {
    if (preservesUnknown) return schema['x-kubernetes-embedded-resource'];
    const property = properties?.[name] ?? additionalProperties;
    return property?.nullable;
  };
  const kept = required?.filter((name) => !isOptional(name));
  out['required'] = kept?.length ? kept : undefined;
  return out;
}

const referenceV2 = (text: string) => text.replace('#/components/schemas/', '#/definitions/');

interface Content {
  content?: Record<string, { schema: Fields }>;
  description?: string;
  required?: boolean;
}

interface Parameter {
  name: string;
  in: string;
  schema?: Fields;
}

/** Deduplicates the parameters that operations and paths share. */
class SharedParameters {
  readonly all: Fields = {};
  readonly #names = new Map<string, string>();

  reference(parameter: Fields): Fields {
    const text = JSON.stringify(parameter);
    let name = this.#names.get(text);
    if (name === undefined) {
      const base = String(parameter['name']);
      name = base;
      for (let i = 2; name in this.all; i++) name = `${base}-${i}`;
      this.#names.set(text, name);
      this.all[name] = parameter;
    }
    return { $ref: `#/parameters/${name}` };
  }
}

const inlineSchema = ({ schema, ...parameter }: Parameter): Fields => ({ ...schema, ...parameter });
const mediaTypesOf = ({ content }: Content) => Object.keys(content ?? {});

function bodySchemaOf({ content }: Content): Fields {
  const [first] = Object.values(content ?? {});
  return schemaV2(first?.schema);
}

function operationV2(method: string, operation: Fields, shared: SharedParameters): Fields {
  const {
    parameters = [],
    requestBody,
    responses = {},
    ...rest
  } = operation as {
    parameters?: Parameter[];
    requestBody?: Content;
    responses?: Record<string, Content>;
  };
  const given = parameters.map(inlineSchema);
  if (requestBody) {
    const { required } = requestBody;
    given.unshift({ name: 'body', in: 'body', ...(required && { required }), schema: bodySchemaOf(requestBody) });
  }
  // kubectl before 1.27 looks for dryRun in PATCH and follows no references.
  const listed = method === 'patch' ? given : given.map((parameter) => shared.reference(parameter));
  const consumes = requestBody ? mediaTypesOf(requestBody) : ['*/*'];
  return {
    ...rest,
    consumes,
    produces: responses['200'] ? mediaTypesOf(responses['200']) : ['*/*'],
    schemes: ['https'],
    ...(listed.length > 0 && { parameters: listed }),
    responses: Object.fromEntries(
      Object.entries(responses).map(([code, response]) => [
        code,
        { description: response.description ?? '', ...(response.content && { schema: bodySchemaOf(response) }) },
      ]),
    ),
  };
}

function pathV2({ parameters, ...operations }: Fields, shared: SharedParameters): Fields {
  const out: Fields = {};
  for (const [method, operation] of Object.entries(operations))
    out[method] = operationV2(method, operation as Fields, shared);
  if (Array.isArray(parameters))
    out['parameters'] = parameters.map((parameter) => shared.reference(inlineSchema(parameter)));
  return out;
}

/** Merges the v3 documents of all group versions. */
export function openApiV2(documents: readonly JsonSchema[], version: string): JsonSchema {
  const definitions: Fields = {};
  const paths: Fields = {};
  const shared = new SharedParameters();
  for (const document of documents) {
    const { schemas } = document['components'] as { schemas: Record<string, JsonSchema> };
    for (const [name, schema] of Object.entries(schemas)) {
      // Shared types such as DeleteOptions appear in every document.
      definitions[name] ??= schemaV2(schema);
    }
    for (const [path, item] of Object.entries((document['paths'] ?? {}) as Record<string, Fields>))
      paths[path] = pathV2(item, shared);
  }
  const sorted = (fields: Fields) => Object.fromEntries(Object.entries(fields).sort(([a], [b]) => (a < b ? -1 : 1)));
  return {
    swagger: '2.0',
    info: { title: 'Kubernetes', version },
    paths: sorted(paths),
    definitions: sorted(definitions),
    parameters: sorted(shared.all),
    securityDefinitions: {
      BearerToken: { description: 'Bearer Token authentication', type: 'apiKey', name: 'authorization', in: 'header' },
    },
    security: [{ BearerToken: [] }],
  };
}

// The numbers below are the field numbers of gnostic's openapi.v2 messages.

/** gnostic's Any holds YAML, of which JSON is a subset. */
const writeAny = (writer: ProtobufWriter, field: number, value: unknown) =>
  writer.message(field, (inner) => inner.string(2, JSON.stringify(value)));

function writeExtensions(writer: ProtobufWriter, field: number, source: Fields): void {
  for (const [name, value] of Object.entries(source)) {
    if (!name.startsWith('x-')) continue;
    writer.message(field, (named) => {
      named.string(1, name);
      writeAny(named, 2, value);
    });
  }
}

function writeStrings(writer: ProtobufWriter, field: number, values: unknown): void {
  if (Array.isArray(values)) for (const value of values) writer.string(field, String(value));
}

// Field numbers of gnostic's Schema, grouped by type.
const schemaTexts = [
  { name: '$ref', field: 1 },
  { name: 'format', field: 2 },
  { name: 'title', field: 3 },
  { name: 'description', field: 4 },
  { name: 'pattern', field: 13 },
];
const schemaDoubles = [
  { name: 'multipleOf', field: 6 },
  { name: 'maximum', field: 7 },
  { name: 'minimum', field: 9 },
];
const schemaIntegers = [
  { name: 'maxLength', field: 11 },
  { name: 'minLength', field: 12 },
  { name: 'maxItems', field: 14 },
  { name: 'minItems', field: 15 },
  { name: 'maxProperties', field: 17 },
  { name: 'minProperties', field: 18 },
];
const schemaBooleans = [
  { name: 'exclusiveMaximum', field: 8 },
  { name: 'exclusiveMinimum', field: 10 },
  { name: 'uniqueItems', field: 16 },
];

function writeSchema(writer: ProtobufWriter, source: Fields): void {
  for (const { name, field } of schemaTexts) {
    if (typeof source[name] === 'string') writer.string(field, source[name]);
  }
  for (const { name, field } of schemaDoubles) {
    if (typeof source[name] === 'number') writer.double(field, source[name]);
  }
  for (const { name, field } of schemaBooleans) {
    if (source[name] === true) writer.boolean(field, true);
  }
  for (const { name, field } of schemaIntegers) {
    if (typeof source[name] === 'number') writer.integer(field, source[name]);
  }
  writeStrings(writer, 19, source['required']);
  if (Array.isArray(source['enum'])) for (const value of source['enum']) writeAny(writer, 20, value);
  const rest = source['additionalProperties'];
  if (isObject(rest)) writer.message(21, (item) => item.message(1, (inner) => writeSchema(inner, rest)));
  else if (typeof rest === 'boolean') writer.message(21, (item) => item.boolean(2, rest));
  if (typeof source['type'] === 'string') writer.message(22, (type) => type.string(1, source['type'] as string));
  const { items, properties } = source;
  if (isObject(items)) writer.message(23, (item) => item.message(1, (inner) => writeSchema(inner, items)));
  if (isObject(properties)) writer.message(25, (all) => writeNamedSchemas(all, 1, properties));
  writeExtensions(writer, 31, source);
}

function writeNamedSchemas(writer: ProtobufWriter, field: number, schemas: Fields): void {
  for (const [name, source] of Object.entries(schemas)) {
    writer.message(field, (entry) => {
      entry.string(1, name);
      entry.message(2, (inner) => writeSchema(inner, source as Fields));
    });
  }
}

const queryParameterFields = { subSchema: 3, type: 6, uniqueItems: 20 };
const pathParameterFields = { subSchema: 4, type: 5, uniqueItems: 19 };

/** gnostic's Parameter: one in the body, or in the query or path. */
function writeParameter(writer: ProtobufWriter, source: Fields): void {
  const { required, schema: type } = source;
  const text = (name: string) => String(source[name] ?? '');
  if (text('in') === 'body') {
    writer.message(1, (body) => {
      body.string(2, text('name'));
      body.string(3, 'body');
      if (required === true) body.boolean(4, true);
      if (isObject(type)) body.message(5, (inner) => writeSchema(inner, type));
    });
    return;
  }
  const field = text('in') === 'query' ? queryParameterFields : pathParameterFields;
  writer.message(2, (nonBody) =>
    nonBody.message(field.subSchema, (inner) => {
      if (required === true) inner.boolean(1, true);
      inner.string(2, text('in'));
      inner.string(3, text('description'));
      inner.string(4, text('name'));
      inner.string(field.type, text('type'));
      if (source['uniqueItems'] === true) inner.boolean(field.uniqueItems, true);
    }),
  );
}

/** gnostic's ParametersItem: a parameter, or a reference to one. */
function writeParameters(writer: ProtobufWriter, field: number, sources: unknown): void {
  for (const source of (sources ?? []) as Fields[]) {
    writer.message(field, (item) => {
      if (typeof source['$ref'] === 'string') item.message(2, (inner) => inner.string(1, source['$ref'] as string));
      else item.message(1, (inner) => writeParameter(inner, source));
    });
  }
}

function writeResponse(writer: ProtobufWriter, response: Fields): void {
  writer.string(1, String(response['description'] ?? ''));
  const { schema } = response;
  if (isObject(schema)) writer.message(2, (item) => item.message(1, (inner) => writeSchema(inner, schema)));
}

function writeOperation(writer: ProtobufWriter, source: Fields): void {
  writeStrings(writer, 1, source['tags']);
  if (source['description']) writer.string(3, String(source['description']));
  if (source['operationId']) writer.string(5, String(source['operationId']));
  writeStrings(writer, 6, source['produces']);
  writeStrings(writer, 7, source['consumes']);
  writeParameters(writer, 8, source['parameters']);
  writer.message(9, (responses) => {
    for (const [code, response] of Object.entries((source['responses'] ?? {}) as Record<string, Fields>)) {
      responses.message(1, (entry) => {
        entry.string(1, code);
        entry.message(2, (value) => value.message(1, (inner) => writeResponse(inner, response)));
      });
    }
  });
  writeStrings(writer, 10, source['schemes']);
  writeExtensions(writer, 13, source);
}

const methods: Record<string, number> = { get: 2, put: 3, post: 4, delete: 5, options: 6, head: 7, patch: 8 };

function writePathItem(writer: ProtobufWriter, item: Fields): void {
  for (const [method, source] of Object.entries(item)) {
    const field = methods[method];
    if (field !== undefined) writer.message(field, (inner) => writeOperation(inner, source as Fields));
  }
  writeParameters(writer, 9, item['parameters']);
}

/** The document as gnostic's protobuf. */
export function encodeOpenApiV2(document: JsonSchema): Uint8Array<ArrayBuffer> {
  const writer = new ProtobufWriter();
  writer.string(1, '2.0');
  const info = document['info'] as { title: string; version: string };
  writer.message(2, (inner) => {
    inner.string(1, info.title);
    inner.string(2, info.version);
  });
  writer.message(8, (paths) => {
    for (const [path, item] of Object.entries(document['paths'] as Record<string, Fields>)) {
      paths.message(2, (entry) => {
        entry.string(1, path);
        entry.message(2, (value) => writePathItem(value, item));
      });
    }
  });
  writer.message(9, (definitions) => writeNamedSchemas(definitions, 1, document['definitions'] as Fields));
  writer.message(10, (all) => {
    for (const [name, source] of Object.entries(document['parameters'] as Record<string, Fields>)) {
      all.message(1, (entry) => {
        entry.string(1, name);
        entry.message(2, (inner) => writeParameter(inner, source));
      });
    }
  });
  return writer.finish();
}
