// Reads an EncryptionConfiguration and turns it into rules. Upstream: apiserver/pkg/server/options/encryptionconfig.

import { withErrorContext } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { renderErrors } from '../../api/field-error.ts';
import { strictDecodingError } from '../../api/serializer/decode.ts';
import { parseYamlDocument } from '../../api/serializer/documents.ts';
import { decodeGoStruct, type GoStructs } from '../../api/serializer/go-struct.ts';
import { quote } from '../../api/status.ts';
import { type Key, namesFor, qualify, type Rule } from './rules.ts';
import { cipherNameOf, type Provider, type ResourceConfiguration, validateConfiguration } from './validation.ts';

const registeredKinds = ['apiserver.config.k8s.io/v1 EncryptionConfiguration', 'v1 EncryptionConfig'];

const structs: GoStructs = {
  'v1.EncryptionConfiguration': { kind: 'string', apiVersion: 'string', resources: '[]v1.ResourceConfiguration' },
  'v1.ResourceConfiguration': { resources: '[]string', providers: '[]v1.ProviderConfiguration' },
  'v1.ProviderConfiguration': {
    aesgcm: 'v1.AESConfiguration',
    aescbc: 'v1.AESConfiguration',
    secretbox: 'v1.SecretboxConfiguration',
    identity: 'v1.IdentityConfiguration',
    kms: 'any',
  },
  'v1.AESConfiguration': { keys: '[]v1.Key' },
  'v1.SecretboxConfiguration': { keys: '[]v1.Key' },
  'v1.IdentityConfiguration': {},
  'v1.Key': { name: 'string', secret: 'string' },
};

function decode(text: string): ResourceConfiguration[] {
  const { value, strictErrors } = parseYamlDocument(text);
  const { kind, apiVersion } = isObject(value) ? value : {};
  if (!kind) throw new Error(`Object 'Kind' is missing in '${text}'`);
  if (!apiVersion) throw new Error(`Object 'apiVersion' is missing in '${text}'`);
  if (!registeredKinds.includes(`${apiVersion} ${kind}`)) {
    throw new Error(`no kind ${quote(String(kind))} is registered for version ${quote(String(apiVersion))}`);
  }

  const decoded = decodeGoStruct(structs, 'v1.EncryptionConfiguration', value, strictErrors) as {
    resources?: ResourceConfiguration[];
  };
  if (strictErrors.length > 0) throw new Error(strictDecodingError(strictErrors));
  return decoded.resources ?? [];
}

function parse(text: string, file: string): ResourceConfiguration[] {
  const subject = `encryption provider configuration file ${quote(file)}`;
  if (text === '') throw new Error(`error while loading file: ${subject} is empty`);
  const items = withErrorContext(`error decoding ${subject}`, () => decode(text));
  const errors = [...validateConfiguration(items)];
  if (errors.length > 0) throw new Error(renderErrors(errors));
  return items;
}

function keysOf(provider: Provider): Rule['keys'] {
  const cipher = cipherNameOf(provider);
  if (!cipher) return ['identity'];
  const keys = provider[cipher]?.keys ?? [];
  return keys.map((key) => ({ provider: cipher, ...key }) as Key);
}

/** Throws upstream's errors. `file` is the path that they name. */
export function readEncryptionConfiguration(text: string, file: string): Rule[] {
  const items = withErrorContext('error while parsing file', () => parse(text, file));
  const rules: Rule[] = [];
  for (const { resources = [], providers = [] } of items) {
    for (const name of resources) {
      const resource = qualify(name);
      const wildcards = namesFor(resource).filter((selector) => selector.startsWith('*'));
      const mask = wildcards.find((wildcard) => rules.some((rule) => rule.resource === wildcard));
      if (mask) {
        throw new Error(
          `error while building transformers: resource ${quote(name)} is masked by earlier rule ${quote(mask)}`,
        );
      }
      rules.push({ resource, keys: providers.flatMap(keysOf) });
    }
  }
  return rules;
}
