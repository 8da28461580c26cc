// Validation of ConfigMaps and Secrets (pkg/apis/core/validation: ValidateConfigMap, ValidateSecret and their updates).

import { deepEqual } from '../../../../base/lib/deep-equal.ts';
import { isObject } from '../../../../base/lib/is-object.ts';
import { type FieldErrorList, FieldPath, forbidden, invalid, path, required, tooLong } from '../../field-error.ts';
import type { ConfigMap, Secret } from '../../generated/types.ts';
import { isConfigMapKey } from '../../names.ts';
import { jsonType } from '../../serializer/decode.ts';
import { JsonSyntaxError, parseJson } from '../../serializer/json-text.ts';
import { check, immutable, metadataPath } from '../common.ts';

const maxSize = 1024 * 1024;
const immutableDataMessage = 'field is immutable when `immutable` is set';
const dataPath = path('data');
/** Upstream's field path for the whole object. */
const wholeObject = new FieldPath('[]');

/** The decoded size of base64 text in bytes. */
const decodedSize = (text: string) => Math.floor((text.replace(/=+$/, '').length * 3) / 4);

/** The total UTF-8 size, which is computed exactly only if it may exceed the limit. */
function textSize(texts: readonly string[]): number {
  const units = texts.reduce((sum, text) => sum + text.length, 0);
  // A UTF-16 code unit takes at most three bytes.
  if (units * 3 <= maxSize) return units;
  const encoder = new TextEncoder();
  return texts.reduce((sum, text) => sum + encoder.encode(text).length, 0);
}

export function validateConfigMap({ data = {}, binaryData = {} }: ConfigMap): FieldErrorList {
  const errors: FieldErrorList = [];
  for (const key of Object.keys(data)) {
    check(errors, dataPath.key(key), key, isConfigMapKey);
    if (Object.hasOwn(binaryData, key))
      errors.push(invalid(dataPath.key(key), key, 'duplicate of key present in binaryData'));
  }
  let size = textSize(Object.values(data));
  for (const [key, value] of Object.entries(binaryData)) {
    check(errors, path('binaryData').key(key), key, isConfigMapKey);
    size += decodedSize(value);
  }
  if (size > maxSize) errors.push(tooLong(wholeObject, maxSize));
  return errors;
}

export function validateConfigMapUpdate(map: ConfigMap, old: ConfigMap): FieldErrorList {
  const errors: FieldErrorList = [];
  if (old.immutable) {
    if (!map.immutable) errors.push(forbidden(path('immutable'), immutableDataMessage));
    for (const name of ['data', 'binaryData'] as const) {
      if (!deepEqual(map[name] ?? {}, old[name] ?? {})) errors.push(forbidden(path(name), immutableDataMessage));
    }
  }
  errors.push(...validateConfigMap(map));
  return errors;
}

/** The required keys of each Secret type. Values may be empty. */
const requiredKeys: Readonly<Record<string, readonly string[]>> = {
  'kubernetes.io/dockerconfigjson': ['.dockerconfigjson'],
  'kubernetes.io/dockercfg': ['.dockercfg'],
  'kubernetes.io/tls': ['tls.crt', 'tls.key'],
};
const accountNameAnnotation = 'kubernetes.io/service-account.name';

export function validateSecret(secret: Secret): FieldErrorList {
  const errors: FieldErrorList = [];
  const { data = {}, type = '' } = secret;
  let size = 0;
  for (const [key, value] of Object.entries(data)) {
    check(errors, dataPath.key(key), key, isConfigMapKey);
    size += decodedSize(value);
  }
  if (size > maxSize) errors.push(tooLong(dataPath, maxSize));
  for (const key of requiredKeys[type] ?? []) {
    if (!Object.hasOwn(data, key)) errors.push(required(dataPath.key(key)));
    else if (type !== 'kubernetes.io/tls') checkJson(errors, dataPath.key(key), data[key] ?? '');
  }
  if (type === 'kubernetes.io/service-account-token' && !secret.metadata?.annotations?.[accountNameAnnotation])
    errors.push(required(metadataPath.child('annotations').key(accountNameAnnotation)));
  if (type === 'kubernetes.io/ssh-auth' && !data['ssh-privatekey'])
    errors.push(required(dataPath.key('ssh-privatekey')));
  if (type === 'kubernetes.io/basic-auth' && !Object.hasOwn(data, 'username') && !Object.hasOwn(data, 'password'))
    errors.push(required(dataPath.key('username')), required(dataPath.key('password')));
  return errors;
}

/** The text must be a JSON object; the error does not show it. */
function checkJson(errors: FieldErrorList, at: FieldPath, base64: string): void {
  const refuse = (why: string) => errors.push(invalid(at, '<secret contents redacted>', why));
  try {
    const bytes = Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));
    const { value } = parseJson(new TextDecoder().decode(bytes));
    if (value === null || isObject(value)) return;
    refuse(`json: cannot unmarshal ${jsonType(value)} into Go value of type map[string]interface {}`);
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    refuse(error.message);
  }
}

export function validateSecretUpdate(secret: Secret, old: Secret): FieldErrorList {
  const errors: FieldErrorList = [];
  immutable(errors, path('type'), secret.type, old.type);
  if (old.immutable) {
    if (!secret.immutable) errors.push(forbidden(path('immutable'), immutableDataMessage));
    if (!deepEqual(secret.data ?? {}, old.data ?? {})) errors.push(forbidden(dataPath, immutableDataMessage));
  }
  errors.push(...validateSecret(secret));
  return errors;
}
