// The fields of kubeadm's configuration kinds, and the decoder that checks a document against them.

import { isObject } from '../../lib/is-object.ts';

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

const typeOf = (value: unknown) => (Array.isArray(value) ? 'array' : (typeof value).replace('boolean', 'bool'));

/** Converts a document to v1beta4, without its empty and unknown fields. Throws if a value has the wrong type. */
export function decodeFields(document: Record<string, unknown>, kind: string) {
  const [unknown, ineffective]: [string[], string[]] = [[], []];
  const hasArgumentMaps = String(document['apiVersion']).endsWith('v1beta3');

  function decode(value: unknown, shape: Shape, path: string): unknown {
    if (shape === null) {
      if (!isObject(value) || Object.keys(value).length > 0) ineffective.push(path);
      return value;
    }
    const isMap = shape === args && hasArgumentMaps;
    if (typeOf(value) !== (isMap ? 'object' : typeOf(shape))) {
      const type = isMap ? 'map[string]string' : shape === args ? '[]v1beta4.Arg' : typeOf(shape);
      throw new Error(`json: cannot unmarshal ${typeOf(value)} into Go struct field ${kind}.${path} of type ${type}`);
    }
    if (Array.isArray(shape)) {
      const items = isMap ? Object.entries(value as object).map(([name, value]) => ({ name, value })) : value;
      return (items as unknown[]).map((item, i) => decode(item ?? {}, shape[0]!, `${path}[${i}]`));
    }
    if (typeof shape !== 'object') {
      if (shape && value !== shape) ineffective.push(path);
      return shape || value;
    }
    const fields: Record<string, unknown> = {};
    for (const [name, child] of Object.entries(value as object)) {
      const childPath = path ? `${path}.${name}` : name;
      if (!Object.hasOwn(shape, name)) unknown.push(childPath);
      else if (child !== null && (child !== '' || name === 'value'))
        fields[name] = decode(child, shape[name]!, childPath);
    }
    return fields;
  }

  return { fields: decode(document, shapes[kind]!, '') as Record<string, unknown>, unknown, ineffective };
}
