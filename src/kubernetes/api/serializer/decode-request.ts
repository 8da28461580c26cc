// Decodes the body of a create, update or patch for its resource: version and kind checks, type errors and field
// validation, with the API server's messages.

import { isObject } from '../../../base/lib/is-object.ts';
import { findKind, groupVersion, parseGroupVersion } from '../resources.ts';
import { newBadRequest, quote } from '../status.ts';
import {
  type Decoded,
  DecodeError,
  decodeTyped,
  type FieldValidation,
  jsonType,
  type RawDocument,
  strictDecodingError,
} from './decode.ts';
import { inTextOrder } from './strict-errors.ts';

/** What a request expects in its body. */
export interface ExpectedKind {
  group: string;
  version: string;
  kind: string;
  /** Schema type: "Deployment". */
  type: string;
}

export interface DecodedRequest<T> {
  object: T;
  /** The messages for `Warning: 299` headers. */
  warnings: string[];
}

/** The object's kind and version, which default to the expected ones. */
export function checkKind(value: unknown, expected: ExpectedKind): { apiVersion: string; kind: string } {
  if (value !== null && !isObject(value)) {
    throw newBadRequest(
      `couldn't get version/kind; json parse error: json: cannot unmarshal ${jsonType(value)} into Go value of type struct { APIVersion string "json:\\"apiVersion,omitempty\\""; Kind string "json:\\"kind,omitempty\\"" }`,
    );
  }
  const source = (value ?? {}) as Record<string, unknown>;
  for (const name of ['apiVersion', 'kind'] as const) {
    const given = source[name];
    if (given !== undefined && given !== null && typeof given !== 'string') {
      throw newBadRequest(
        `couldn't get version/kind; json parse error: json: cannot unmarshal ${jsonType(given)} into Go struct field .${name} of type string`,
      );
    }
  }
  const apiVersion = (source['apiVersion'] as string | undefined) || groupVersion(expected);
  const kind = (source['kind'] as string | undefined) || expected.kind;
  const gv = parseGroupVersion(apiVersion);
  if (!gv) throw newBadRequest(`unexpected GroupVersion string: ${apiVersion}`);
  const isExpectedVersion = gv.group === expected.group && gv.version === expected.version;
  if (isExpectedVersion && kind === expected.kind) return { apiVersion, kind };
  const refuse = (why: string) => newBadRequest(cannotBeHandled(kind, apiVersion, expected.kind, why));
  if (!isRegistered(gv, kind)) {
    throw refuse(
      `no kind ${quote(kind)} is registered for version ${quote(apiVersion)} in scheme "pkg/api/legacyscheme/scheme.go:30"`,
    );
  }
  if (kind !== expected.kind || gv.group !== expected.group) {
    const goPackage = expected.group.split('.')[0] || 'core';
    throw refuse(`converting (${gv.version}.${kind}) to (${goPackage}.${expected.kind}): unknown conversion`);
  }
  throw newBadRequest(
    `the API version in the data (${apiVersion}) does not match the expected API version (${groupVersion(expected)})`,
  );
}

// Older versions that are registered in upstream's scheme but no longer served.
const formerVersions: Record<string, readonly string[]> = {
  apps: ['v1beta1', 'v1beta2'],
  autoscaling: ['v2beta1', 'v2beta2'],
  batch: ['v1beta1'],
  policy: ['v1beta1'],
  extensions: ['v1beta1'],
  'admissionregistration.k8s.io': ['v1alpha1', 'v1beta1'],
  'authentication.k8s.io': ['v1alpha1', 'v1beta1'],
  'authorization.k8s.io': ['v1beta1'],
  'certificates.k8s.io': ['v1alpha1', 'v1beta1'],
  'coordination.k8s.io': ['v1alpha2', 'v1beta1'],
  'discovery.k8s.io': ['v1beta1'],
  'events.k8s.io': ['v1beta1'],
  'flowcontrol.apiserver.k8s.io': ['v1beta1', 'v1beta2', 'v1beta3'],
  'networking.k8s.io': ['v1beta1'],
  'node.k8s.io': ['v1alpha1', 'v1beta1'],
  'rbac.authorization.k8s.io': ['v1alpha1', 'v1beta1'],
  'scheduling.k8s.io': ['v1alpha1', 'v1beta1'],
  'storage.k8s.io': ['v1alpha1', 'v1beta1'],
};

/** Whether upstream's scheme registers the kind, inferred from the served kinds and `formerVersions`. */
function isRegistered({ group, version }: { group: string; version: string }, kind: string): boolean {
  if (findKind(groupVersion({ group, version }), kind)) return true;
  if (!formerVersions[group]?.includes(version)) return false;
  if (group === 'extensions') return true;
  return ['v1', 'v2'].some((served) => findKind(groupVersion({ group, version: served }), kind));
}

/** Decodes a whole object. Throws BadRequest, or the error that `refuse` builds from the message. */
export function decodeRequest<T = Record<string, unknown>>(
  document: RawDocument,
  expected: ExpectedKind,
  validation: FieldValidation,
  refuse?: (why: string) => Error,
): DecodedRequest<T> {
  const { apiVersion, kind } = checkKind(document.value, expected);
  const refusal = refuse ?? ((why) => newBadRequest(cannotBeHandled(kind, apiVersion, expected.kind, why)));
  let decoded: Decoded<T>;
  try {
    decoded = decodeTyped<T>(expected.type, document.value);
  } catch (error) {
    throw error instanceof DecodeError ? refusal(error.message) : error;
  }
  const strict = inTextOrder(document.value, [...document.strictErrors, ...decoded.strictErrors]);
  if (strict.length > 0 && validation === 'Strict') throw refusal(strictDecodingError(strict));
  const object = Object.assign(decoded.object as T & object, { apiVersion, kind });
  return { object, warnings: validation === 'Warn' ? strict : [] };
}

function cannotBeHandled(kind: string, apiVersion: string, expectedKind: string, why: string): string {
  const version = apiVersion.slice(apiVersion.indexOf('/') + 1);
  return `${kind} in version ${quote(version)} cannot be handled as a ${expectedKind}: ${why}`;
}
