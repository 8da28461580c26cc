// Decodes request bodies into typed objects with defaults applied.

import { hexOf, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { setDefaults } from '../../api/defaulting/index.ts';
import { invalid, path } from '../../api/field-error.ts';
import { findKind } from '../../api/resources.ts';
import {
  DecodeError,
  decodeTyped,
  type FieldValidation,
  parseJsonDocument,
  type RawDocument,
  strictDecodingError,
  writeLists,
} from '../../api/serializer/decode.ts';
import { checkKind, decodeRequest } from '../../api/serializer/decode-request.ts';
import { ApiError, newBadRequest, newInvalid } from '../../api/status.ts';
import { applyDefaults, prune } from '../crd/structural.ts';
import { deepCopy, type KubeObject } from '../object.ts';
import type { ResourceInfo } from '../registry/resource.ts';
import { type BodyType, bodyText, type Content } from './body.ts';
import { checkLargeIntegers } from './large-integers.ts';
import { protobuf } from './protobuf/load.ts';
import { yaml } from './yaml.ts';

/** A body as plain data. Throws BadRequest. */
export function parseBody(bytes: Uint8Array, type: BodyType): unknown {
  return readDocument(bytes, type).value;
}

// Subresource bodies and options, which are not in the resource table.
export const otherTypes: Record<string, string> = {
  TokenRequest: 'AuthenticationV1TokenRequest',
  Scale: 'Scale',
  Eviction: 'Eviction',
  Binding: 'Binding',
  DeleteOptions: 'DeleteOptions',
};

/** Parses a body into plain data and strict decoding errors. Throws BadRequest. */
export function readDocument(content: Content, type: BodyType): RawDocument {
  if (type === 'protobuf') {
    const typeOf = (apiVersion: string, kind: string) => findKind(apiVersion, kind)?.type ?? otherTypes[kind] ?? '';
    return { value: protobuf().decodeProtobuf(toBytes(content), typeOf), strictErrors: [] };
  }
  const text = bodyText(content);
  return type === 'yaml' ? yaml().parseDocument(text, type) : parseJsonDocument(text);
}

/** Preserves an empty managedFields list, which requests a reset (fieldmanager's isResetManagedFields). */
function keepReset(value: unknown, { metadata }: KubeObject): void {
  const given = (value as Partial<KubeObject> | null)?.metadata?.managedFields;
  if (Array.isArray(given) && given.length === 0) metadata.managedFields = [];
}

/** Decodes plain data by the schema of `resource`. Throws BadRequest, or the error built by `refuse`. */
export function toTypedObject(
  resource: ResourceInfo,
  { value, strictErrors }: RawDocument,
  validation: FieldValidation,
  warnings: Set<string>,
  refuse?: (why: string) => Error,
): KubeObject {
  const document = { value: checkLargeIntegers(value, warnings), strictErrors };
  if (resource.custom) return toCustomObject(resource, document, validation, warnings, refuse);
  const decoded = decodeRequest<KubeObject>(document, resource, validation, refuse);
  for (const warning of decoded.warnings) addStrictWarning(warning, warnings);
  decoded.object.metadata ??= { name: '' };
  keepReset(document.value, decoded.object);
  setDefaults(resource.type, decoded.object);
  writeLists(resource.type, decoded.object);
  return decoded.object;
}

const unknownFieldError = /^unknown field "(?<field>.*)"$/;

/** Decodes the metadata of the object at `at`, adding unknown field paths to `unknown`. Throws a DecodeError. */
function readMetadata(value: unknown, at: string, unknown: string[]): KubeObject['metadata'] {
  // Any built-in kind would do: only the metadata is decoded.
  const { object, strictErrors } = decodeTyped<{ metadata?: KubeObject['metadata'] }>('ConfigMap', { metadata: value });
  for (const text of strictErrors) {
    const field = unknownFieldError.exec(text)?.groups?.['field'];
    if (field !== undefined) unknown.push(at === '' ? field : `${at}.${field}`);
  }
  return object.metadata ?? { name: '' };
}

/** checkKind for custom resources. Throws BadRequest for a wrong apiVersion and Invalid for a wrong kind. */
function checkCustomKind(value: unknown, resource: ResourceInfo): { apiVersion: string; kind: string } {
  if (!isObject(value)) return checkKind(value, resource);
  const { apiVersion, kind, metadata } = value as Partial<KubeObject>;
  if (!kind) throw newBadRequest(`Object 'Kind' is missing in '${JSON.stringify(value)}'`);
  const givenVersion = apiVersion ?? '';
  if (typeof givenVersion === 'string' && givenVersion !== resource.apiVersion) {
    throw newBadRequest(
      `the API version in the data (${givenVersion}) does not match the expected API version (${resource.apiVersion})`,
    );
  }
  if (typeof kind === 'string' && kind !== resource.kind) {
    throw newInvalid(resource.groupKind, metadata?.name ?? '', [
      invalid(path('kind'), kind, `must be ${resource.kind}`),
    ]);
  }
  return checkKind(value, resource);
}

/** Decodes, prunes and defaults a custom resource. With `keep`, nothing is pruned. */
export function toCustomObject(
  resource: ResourceInfo,
  document: RawDocument,
  validation: FieldValidation,
  warnings: Set<string>,
  refusal?: (why: string) => Error,
  keep = false,
): KubeObject {
  const { apiVersion, kind } = checkCustomKind(document.value, resource);
  const refuse =
    refusal ??
    ((why: string) =>
      newBadRequest(`${kind} in version ${JSON.stringify(resource.version)} cannot be handled as a ${kind}: ${why}`));
  const object = { ...(deepCopy(document.value) as KubeObject), apiVersion, kind };
  const unknown: string[] = [];
  try {
    object.metadata = readMetadata(object.metadata, '', unknown);
    keepReset(document.value, object);
    const embedded: string[] = [];
    const pruned = prune(object, resource.schema, { keep, metadata: (value, at) => readMetadata(value, at, embedded) });
    unknown.push(...pruned, ...embedded.sort());
  } catch (error) {
    throw error instanceof DecodeError ? refuse(error.message) : error;
  }
  const errors = [...document.strictErrors, ...unknown.map((path) => `unknown field ${JSON.stringify(path)}`)];
  if (errors.length > 0 && validation === 'Strict') throw refuse(strictDecodingError(errors));
  if (validation === 'Warn') for (const text of errors) addStrictWarning(text, warnings);
  applyDefaults(object, resource.schema);
  return object;
}

const missingKindError = /^(couldn't get version\/kind|Object 'Kind')/;
const maxSummaryBytes = 30;

/** Decodes a body into an object of `resource`, defaults filled in. Throws BadRequest. */
export function decodeObject(
  content: Content,
  type: BodyType,
  resource: ResourceInfo,
  validation: FieldValidation,
  warnings: Set<string>,
): KubeObject {
  try {
    return toTypedObject(resource, readDocument(content, type), validation, warnings);
  } catch (error) {
    if (!(error instanceof ApiError) || !missingKindError.test(error.message)) throw error;
    throw unrecognized(resource.kind, toBytes(content), error.message);
  }
}

/** The error for a body whose kind cannot be determined (handlers/rest.go, transformDecodeError). */
function unrecognized(kind: string, bytes: Uint8Array, why: string): ApiError {
  const start = bytes.subarray(0, maxSummaryBytes);
  const isJson = bytes[0] === '{'.charCodeAt(0);
  let summary = isJson ? new TextDecoder().decode(start) : hexOf(start);
  if (bytes.length === 0) summary = '<empty>';
  else if (bytes.length > maxSummaryBytes) summary += ' ...';
  return newBadRequest(`the object provided is unrecognized (must be of type ${kind}): ${why} (${summary})`);
}

/** Decodes a subresource body, such as a Scale, by its own schema if it has one. Throws BadRequest. */
export function readOther(object: KubeObject): KubeObject {
  const type = otherTypes[object.kind];
  if (type === undefined) return object;
  try {
    return decodeTyped<KubeObject>(type, object).object;
  } catch (error) {
    throw error instanceof DecodeError ? newBadRequest(error.message) : error;
  }
}

/** Adds a strict decoding error as a warning. YAML errors produce one warning per line. */
export function addStrictWarning(error: string, warnings: Set<string>): void {
  const lines = error.startsWith(yamlErrors) ? error.slice(yamlErrors.length).split('\n') : [error];
  for (const line of lines) warnings.add(line.trim());
}
const yamlErrors = 'yaml: unmarshal errors:\n';
