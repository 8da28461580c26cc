// Validates a decoded EncryptionConfiguration. Upstream: apiserver/pkg/apis/apiserver/validation.

import { type FieldError, type FieldPath, invalid, path, required } from '../../api/field-error.ts';
import { fromBase64 } from '../../etcd/bytes.ts';
import { type Key, namesFor, qualify } from './rules.ts';

type Cipher = Key['provider'];

interface KeyConfiguration {
  name?: string;
  secret?: string;
}

export type Provider = { [name in Cipher | 'identity' | 'kms']?: { keys?: KeyConfiguration[] } };

export interface ResourceConfiguration {
  resources?: string[];
  providers?: Provider[];
}

const ciphers: Cipher[] = ['aesgcm', 'aescbc', 'secretbox'];

/** Undefined for a provider without keys, such as identity. */
export const cipherNameOf = (provider: Provider) => ciphers.find((name) => provider[name]);

const invalidNames = [
  { pattern: /[A-Z]/, problem: 'resource name should not contain capital letters' },
  {
    pattern: /^\*$/,
    problem: "use '*.' to encrypt all the resources from core API group or *.* to encrypt all resources",
  },
  {
    pattern: /^(apiserveripinfo|service(ip|nodeport)allocations)$/,
    problem: 'resources which do not have REST API/s cannot be encrypted',
  },
  {
    pattern: /^[^.]*\.events\.k8s\.io$/,
    problem:
      "'*.events.k8s.io' objects are stored using the 'events' API group in etcd. Use 'events' instead in the config file",
  },
  { pattern: /^[^.]*\.extensions$/, problem: "'extensions' group has been removed and cannot be used for encryption" },
  { pattern: /^[^.*]*\.\*$/, problem: 'encrypting the same resource across groups is not supported' },
];
const overlap =
  "using overlapping resources such as 'secrets' and '*.' in the same resource list is not allowed as they will be masked";
const noProvider = 'provider does not contain any of the expected providers: KMS, AESGCM, AESCBC, Secretbox, Identity';
const severalProviders =
  'more than one provider specified in a single element, should split into different list elements';

const atLeastOne = (at: FieldPath, what = at.text) => required(at, `at least one ${what} is required`);

function* validateResources(resources: string[], at: FieldPath): Generator<FieldError> {
  const names = resources.map(qualify);
  if (names.length === 0) yield atLeastOne(at);

  const hasDuplicates = new Set(names).size < names.length;
  const isMasked = (name: string) => namesFor(name).some((other) => other !== name && names.includes(other));
  if (hasDuplicates) yield invalid(at, resources, 'the same resource cannot be specified multiple times');
  else if (names.some(isMasked)) yield invalid(at, resources, overlap);

  for (const [i, name] of resources.entries()) {
    const match = invalidNames.find(({ pattern }) => pattern.test(name));
    if (match) yield invalid(at.index(i), name, match.problem);
  }
}

function* validateKey({ name, secret }: KeyConfiguration, cipher: Cipher, at: FieldPath): Generator<FieldError> {
  if (!name) yield required(at.child('name'), 'name is a mandatory field for a key');
  if (!secret) {
    yield required(at.child('secret'), 'secret is a mandatory field for a key');
    return;
  }

  const validSizes = cipher === 'secretbox' ? [32] : [16, 24, 32];
  const size = fromBase64(secret)?.length;
  if (size === undefined) {
    yield invalid(at.child('secret'), 'REDACTED', 'secrets must be base64 encoded');
  } else if (!validSizes.includes(size)) {
    const problem = `secret is not of the expected length, got ${size}, expected one of [${validSizes.join(' ')}]`;
    yield invalid(at.child('secret'), 'REDACTED', problem);
  }
}

function* validateProvider(provider: Provider, at: FieldPath): Generator<FieldError> {
  if ('kms' in provider) {
    throw new Error('the kms provider is not supported in Drydock: use aescbc, aesgcm or secretbox');
  }
  const names = Object.keys(provider);
  if (names.length === 0) yield invalid(at, names, noProvider);
  if (names.length > 1) yield invalid(at, names, severalProviders);

  const cipher = cipherNameOf(provider);
  if (!cipher) return;
  const keys = provider[cipher]?.keys ?? [];
  const keysPath = at.child(cipher, 'keys');
  if (keys.length === 0) yield atLeastOne(keysPath, 'keys');
  for (const [i, key] of keys.entries()) yield* validateKey(key, cipher, keysPath.index(i));
}

export function* validateConfiguration(items: ResourceConfiguration[]): Generator<FieldError> {
  if (items.length === 0) yield atLeastOne(path('resources'));
  for (const [i, { resources = [], providers = [] }] of items.entries()) {
    const at = path('resources').index(i);
    yield* validateResources(resources, at.child('resources'));

    const providersPath = at.child('providers');
    if (providers.length === 0) yield atLeastOne(providersPath);
    for (const [j, provider] of providers.entries()) yield* validateProvider(provider, providersPath.index(j));
  }
}
