// The fields of kubeadm's configuration kinds, and the decoder that checks a document against them.

import { isObject } from '../../../base/lib/is-object.ts';

/**
 * A field's type, by example. '', 0 and false accept any value of their type. Any other scalar is the only value that
 * takes effect, and null marks a field that has no effect.
 */
type Shape = string | number | boolean | null | Shape[] | { [field: string]: Shape };

const withoutEffect = (names: string) => Object.fromEntries(names.split(' ').map((name) => [name, null]));

const header = { apiVersion: '', kind: '' };
const args = [{ name: '', value: '' }];
const overrides = { extraArgs: args, extraEnvs: [{ name: '', value: '', valueFrom: null }] };
const component = {
  ...overrides,
  extraVolumes: [{ name: '', hostPath: '', mountPath: '', readOnly: false, pathType: '' }],
};
const localAPIEndpoint = { advertiseAddress: '', bindPort: 6443 };
const nodeRegistration = {
  ...withoutEffect('imagePullPolicy imagePullSerial'),
  criSocket: '',
  ignorePreflightErrors: [''],
  kubeletExtraArgs: args,
  name: '',
  taints: [{ key: '', value: '', effect: '' }],
};

export const shapes: Record<string, Shape> = {
  ClusterConfiguration: {
    ...header,
    ...withoutEffect('caCertificateValidityPeriod certificateValidityPeriod featureGates'),
    apiServer: { ...component, certSANs: [''], timeoutForControlPlane: null },
    certificatesDir: '/etc/kubernetes/pki',
    clusterName: '',
    controlPlaneEndpoint: '',
    controllerManager: component,
    dns: { disabled: false, ...withoutEffect('imageRepository imageTag') },
    encryptionAlgorithm: 'ECDSA-P256',
    etcd: {
      local: { ...overrides, dataDir: '', ...withoutEffect('imageRepository imageTag peerCertSANs serverCertSANs') },
      external: null,
    },
    imageRepository: 'registry.k8s.io',
    kubernetesVersion: '',
    networking: { dnsDomain: '', podSubnet: '', serviceSubnet: '' },
    proxy: { disabled: false },
    scheduler: component,
  },
  InitConfiguration: {
    ...header,
    ...withoutEffect('patches timeouts'),
    bootstrapTokens: [{ token: '', description: '', ttl: '', expires: null, usages: [''], groups: [''] }],
    certificateKey: '',
    dryRun: false,
    localAPIEndpoint,
    nodeRegistration,
    skipPhases: [''],
  },
  JoinConfiguration: {
    ...header,
    ...withoutEffect('patches timeouts'),
    caCertPath: '/etc/kubernetes/pki/ca.crt',
    controlPlane: { certificateKey: '', localAPIEndpoint },
    discovery: {
      ...withoutEffect('file timeout'),
      bootstrapToken: { apiServerEndpoint: '', caCertHashes: [''], token: '', unsafeSkipCAVerification: false },
      tlsBootstrapToken: '',
    },
    dryRun: false,
    nodeRegistration,
    skipPhases: [''],
  },
};

/** The name of a value's type in Go's JSON errors. */
function typeOf(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  return typeof value === 'boolean' ? 'bool' : typeof value;
}

/** Converts a document to v1beta4, without its empty and unknown fields. Throws if a value has the wrong type. */
export function decodeFields(document: Record<string, unknown>, kind: string) {
  const unknown: string[] = [];
  const ineffective: string[] = [];
  // In v1beta3, extra arguments are a map instead of a list.
  const hasArgumentMaps = String(document['apiVersion']).endsWith('v1beta3');

  function checkType(value: unknown, expected: string, path: string, goType = expected): void {
    if (typeOf(value) === expected) return;
    throw new Error(`json: cannot unmarshal ${typeOf(value)} into Go struct field ${kind}.${path} of type ${goType}`);
  }

  function argumentList(value: unknown, path: string): unknown {
    if (!hasArgumentMaps) {
      checkType(value, 'array', path, '[]v1beta4.Arg');
      return value;
    }
    checkType(value, 'object', path, 'map[string]string');
    return Object.entries(value as object).map(([name, value]) => ({ name, value }));
  }

  function decodeObject(object: object, shape: Record<string, Shape>, path: string) {
    const fields: Record<string, unknown> = {};
    for (const [name, child] of Object.entries(object)) {
      const childPath = path ? `${path}.${name}` : name;
      // An argument, a variable or a taint can have an empty value.
      const isUnset = child === null || (child === '' && name !== 'value');
      if (!Object.hasOwn(shape, name)) unknown.push(childPath);
      else if (!isUnset) fields[name] = decode(child, shape[name]!, childPath);
    }
    return fields;
  }

  function decode(written: unknown, shape: Shape, path: string): unknown {
    const value = shape === args ? argumentList(written, path) : written;
    if (shape === null) {
      const isEmptyObject = isObject(value) && Object.keys(value).length === 0;
      if (!isEmptyObject) ineffective.push(path);
      return value;
    }

    checkType(value, typeOf(shape), path);
    if (Array.isArray(shape)) {
      const itemShape = shape[0]!;
      return (value as unknown[]).map((item, i) => decode(item ?? {}, itemShape, `${path}[${i}]`));
    }
    if (typeof shape === 'object') return decodeObject(value as object, shape, path);

    const acceptsAnyValue = !shape;
    if (acceptsAnyValue) return value;
    if (value !== shape) ineffective.push(path);
    return shape;
  }

  return { fields: decode(document, shapes[kind]!, '') as Record<string, unknown>, unknown, ineffective };
}
