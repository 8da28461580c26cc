// Reads and validates an EncryptionConfiguration. Upstream: apiserver/pkg/apis/apiserver/validation and
// pkg/server/options/encryptionconfig.

import { type FieldPath, invalid, path, renderErrors, required } from '../../api/field-error.ts';
import { strictDecodingError } from '../../api/serializer/decode.ts';
import { parseYamlDocument } from '../../api/serializer/documents.ts';
import { decodeGoStruct, type GoStructs } from '../../api/serializer/go-struct.ts';
import { quote } from '../../api/status.ts';
import { fromBase64 } from '../../etcd/bytes.ts';
import { withErrorContext } from '../../lib/errors.ts';
import { isObject } from '../../lib/is-object.ts';
import { type Key, namesFor, type Rule } from './rules.ts';

const keyed = ['aesgcm', 'aescbc', 'secretbox'] as const;
type Provider = { [name in Key['provider'] | 'identity' | 'kms']?: { keys?: { name?: string; secret?: string }[] } };
type Item = { resources?: string[]; providers?: Provider[] };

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

function decode(text: string): Item[] {
  const { value, strictErrors } = parseYamlDocument(text);
  const { kind, apiVersion } = isObject(value) ? value : {};
  if (!kind || !apiVersion) throw new Error(`Object '${kind ? 'apiVersion' : 'Kind'}' is missing in '${text}'`);
  if (!/^(apiserver\.config\.k8s\.io\/v1 EncryptionConfiguration|v1 EncryptionConfig)$/.test(`${apiVersion} ${kind}`))
    throw new Error(`no kind ${quote(`${kind}`)} is registered for version ${quote(`${apiVersion}`)}`);
  const decoded = decodeGoStruct(structs, 'v1.EncryptionConfiguration', value, strictErrors) as { resources?: Item[] };
  if (strictErrors.length > 0) throw new Error(strictDecodingError(strictErrors));
  return decoded.resources ?? [];
}

/** "secrets" is short for "secrets.", whose group is the core one. */
const qualify = (name: string) => (name.includes('.') ? name : `${name}.`);

const invalidNames: [RegExp, string][] = [
  [/[A-Z]/, 'resource name should not contain capital letters'],
  [/^\*$/, "use '*.' to encrypt all the resources from core API group or *.* to encrypt all resources"],
  [/^(apiserveripinfo|service(ip|nodeport)allocations)$/, 'resources which do not have REST API/s cannot be encrypted'],
  [
    /^[^.]*\.events\.k8s\.io$/,
    "'*.events.k8s.io' objects are stored using the 'events' API group in etcd. Use 'events' instead in the config file",
  ],
  [/^[^.]*\.extensions$/, "'extensions' group has been removed and cannot be used for encryption"],
  [/^[^.*]*\.\*$/, 'encrypting the same resource across groups is not supported'],
];
const overlap =
  "using overlapping resources such as 'secrets' and '*.' in the same resource list is not allowed as they will be masked";
const noProvider = 'provider does not contain any of the expected providers: KMS, AESGCM, AESCBC, Secretbox, Identity';
const severalProviders =
  'more than one provider specified in a single element, should split into different list elements';
const atLeastOne = (at: FieldPath, what = at.text) => required(at, `at least one ${what} is required`);

function* validateResources(resources: string[], at: FieldPath) {
  const names = resources.map(qualify);
  if (names.length === 0) yield atLeastOne(at);
  if (new Set(names).size < names.length)
    yield invalid(at, resources, 'the same resource cannot be specified multiple times');
  else if (names.some((name) => namesFor(name).some((other) => other !== name && names.includes(other))))
    yield invalid(at, resources, overlap);
  for (const [i, name] of resources.entries()) {
    const problem = invalidNames.find(([pattern]) => pattern.test(name));
    if (problem) yield invalid(at.index(i), name, problem[1]);
  }
}

function* validateProvider(provider: Provider, at: FieldPath) {
  const names = Object.keys(provider);
  if ('kms' in provider)
    throw new Error('the kms provider is not supported in Drydock: use aescbc, aesgcm or secretbox');
  if (names.length !== 1) yield invalid(at, names, names.length === 0 ? noProvider : severalProviders);
  const type = keyed.find((name) => provider[name]);
  if (!type) return;
  const { keys = [] } = provider[type]!;
  const sizes = type === 'secretbox' ? [32] : [16, 24, 32];
  if (keys.length === 0) yield atLeastOne(at.child(type, 'keys'), 'keys');
  for (const [i, key] of keys.entries()) {
    const field = (name: string) => at.child(type, 'keys').index(i).child(name);
    for (const name of ['name', 'secret'] as const)
      if (!key[name]) yield required(field(name), `${name} is a mandatory field for a key`);
    const size = fromBase64(key.secret ?? '')?.length;
    const wrongSize = `secret is not of the expected length, got ${size}, expected one of [${sizes.join(' ')}]`;
    if (key.secret && !sizes.includes(size ?? 0))
      yield invalid(field('secret'), 'REDACTED', size === undefined ? 'secrets must be base64 encoded' : wrongSize);
  }
}

function parse(text: string, file: string): Item[] {
  const subject = `encryption provider configuration file ${quote(file)}`;
  if (text === '') throw new Error(`error while loading file: ${subject} is empty`);
  const items = withErrorContext(`error decoding ${subject}`, () => decode(text));
  const errors = items.flatMap(({ resources = [], providers = [] }, i) => {
    const at = path('resources').index(i);
    return [
      ...validateResources(resources, at.child('resources')),
      ...(providers.length === 0 ? [atLeastOne(at.child('providers'))] : []),
      ...providers.flatMap((provider, j) => [...validateProvider(provider, at.child('providers').index(j))]),
    ];
  });
  if (items.length === 0) errors.push(atLeastOne(path('resources')));
  if (errors.length > 0) throw new Error(renderErrors(errors));
  return items;
}

function keysOf(provider: Provider): Rule['keys'] {
  const type = keyed.find((name) => provider[name]);
  return type ? provider[type]!.keys!.map((key) => ({ provider: type, ...key }) as Key) : ['identity'];
}

/** Throws upstream's errors. `file` is the path that they name. */
export function readEncryptionConfiguration(text: string, file: string): Rule[] {
  const rules: Rule[] = [];
  for (const { resources, providers } of withErrorContext('error while parsing file', () => parse(text, file)))
    for (const name of resources!) {
      const resource = qualify(name);
      const mask = namesFor(resource).find((other) => other[0] === '*' && rules.some((it) => it.resource === other));
      if (mask)
        throw new Error(
          `error while building transformers: resource ${quote(name)} is masked by earlier rule ${quote(mask)}`,
        );
      rules.push({ resource, keys: providers!.flatMap(keysOf) });
    }
  return rules;
}
