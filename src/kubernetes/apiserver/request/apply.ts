// Server-side apply: reads an apply configuration and merges it into the live object.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { applyAcrossVersions, foreignVersions, type Versions } from '../../api/managed-fields/across-versions.ts';
import { applyConfiguration, mergeIgnoringOwnership, typeErrors, viewFor } from '../../api/managed-fields/index.ts';
import { withoutOwners } from '../../api/managed-fields/owners.ts';
import { parseGroupVersion } from '../../api/resources.ts';
import { type FieldValidation, jsonType, type RawDocument } from '../../api/serializer/decode.ts';
import { tryFastParse } from '../../api/serializer/json-fast-path.ts';
import { newBadRequest } from '../../api/status.ts';
import { deepCopy, type KubeObject } from '../object.ts';
import type { ResourceInfo } from '../registry/resource.ts';
import { bodyText, type Content } from './body.ts';
import { addStrictWarning, otherTypes, readOther, toCustomObject, toTypedObject } from './decode.ts';
import { checkLargeIntegers } from './large-integers.ts';
import { fieldManagerOptions, type Writer } from './managed-fields.ts';
import { loadYaml, yaml } from './yaml.ts';

const typeAndSchema = ({ type, schema }: ResourceInfo) => (schema ? { type, schema } : { type });

/** A single error stays on its line. Several become an indented list. */
function formatErrors(errors: readonly string[]): string {
  const lines = errors.length === 1 ? errors : ['errors:', ...errors];
  return lines.join('\n  ');
}

/** Parses an apply configuration and checks it against the schema, without defaulting. Throws BadRequest. */
export async function readConfiguration(
  content: Content,
  resource: ResourceInfo,
  validation: FieldValidation,
  warnings: Set<string>,
): Promise<KubeObject> {
  const { value, strictErrors } = await readYamlPatch(bodyText(content));
  const config = deepCopy(checkLargeIntegers(value ?? {}, warnings)) as KubeObject;
  const { apiVersion = '', kind = '', metadata } = config;
  if (apiVersion !== resource.apiVersion || kind !== resource.kind) {
    const named = parseGroupVersion(apiVersion);
    throw newBadRequest(`invalid object type: ${named?.group ?? ''}/${named?.version ?? ''}, Kind=${kind}`);
  }
  if (metadata?.managedFields !== undefined) throw newBadRequest('metadata.managedFields must be nil');
  const errors = typeErrors(viewFor(typeAndSchema(resource)), config);
  if (errors.length > 0) {
    const { name = '', namespace = '' } = metadata ?? {};
    const about = `${namespace}/${name}; ${resource.group}/${resource.version}, Kind=${kind}`;
    throw newBadRequest(`failed to create typed patch object (${about}): ${formatErrors(errors)}`);
  }
  for (const error of strictErrors) {
    if (validation === 'Strict')
      throw newBadRequest(`error strict decoding YAML: error converting YAML to JSON: ${error}`);
    if (validation === 'Warn') addStrictWarning(error, warnings);
  }
  // Without metadata, the live object's name applies.
  config.metadata ??= {} as KubeObject['metadata'];
  return config;
}

/** Most clients send JSON under the YAML media type, so JSON is tried first. */
async function readYamlPatch(text: string): Promise<RawDocument> {
  const json = tryFastParse(text);
  if (json === undefined) await loadYaml();
  let document: RawDocument;
  try {
    document = json === undefined ? yaml().parseYamlDocument(text) : { value: json, strictErrors: [] };
  } catch (error) {
    throw newBadRequest(`error decoding YAML: error converting YAML to JSON: ${(error as Error).message}`);
  }
  const { value } = document;
  if (value === null || isObject(value)) return document;
  const got = jsonType(value);
  throw newBadRequest(
    `error decoding YAML: error unmarshaling JSON: while decoding JSON: json: cannot unmarshal ${got} into Go value of type map[string]interface {}`,
  );
}

/** Merges a configuration into the live object and updates managedFields. Throws Conflict. */
export async function serverSideApply(
  resource: ResourceInfo,
  live: KubeObject | undefined,
  config: KubeObject,
  force: boolean,
  writer: Writer,
  versions: Versions,
): Promise<KubeObject> {
  const write = { ...fieldManagerOptions(resource, writer), force };
  const merged =
    live && foreignVersions(live).length > 0
      ? await applyAcrossVersions(deepCopy(config), live, write, versions)
      : applyConfiguration(deepCopy(config), live, write);
  const document = { value: merged, strictErrors: [] };
  if (!resource.custom) return toTypedObject(resource, document, 'Ignore', new Set());
  // An apply that changes nothing does not add the defaults of its version.
  if (live && deepEqual(withoutOwners(live), withoutOwners(merged))) return deepCopy(merged);
  // Unlike other writes, an apply is pruned only when it is stored: validation sees its nulls and unknown fields.
  const skipPruning = true;
  return toCustomObject(resource, document, 'Ignore', new Set(), undefined, skipPruning);
}

/** Merges `fields` by the rules of server-side apply, without updating managedFields. Throws BadRequest. */
export function applyFields(resource: ResourceInfo, object: KubeObject, fields: KubeObject): KubeObject {
  if (object.kind !== resource.kind)
    return readOther(mergeIgnoringOwnership({ type: otherTypes[object.kind] ?? '' }, object, fields) as KubeObject);
  const value = mergeIgnoringOwnership(typeAndSchema(resource), object, fields);
  return toTypedObject(resource, { value, strictErrors: [] }, 'Ignore', new Set());
}
