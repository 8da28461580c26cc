// Strategies for Namespaces, Nodes, Secrets, ServiceAccounts, endpoints, Events and Ingresses
// (pkg/registry/{core,networking,discovery}).

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { CoreV1Event, EndpointSlice, Namespace, Node, ServiceAccount } from '../../api/generated/types.ts';
import { validateStrictEvent, validateStrictEventUpdate } from '../../api/validation/cluster/events.ts';
import { validateNamespaceFinalize } from '../../api/validation/cluster/namespaces.ts';
import type { KubeObject } from '../object.ts';
import type { Strategy } from '../registry/strategy.ts';
import {
  endpointSliceWarnings,
  endpointsWarnings,
  ingressWarnings,
  networkPolicyWarnings,
} from './network-warnings.ts';
import { secretWarnings } from './secret-warnings.ts';
import { storageStrategies } from './storage.ts';

const asNamespace = (object: KubeObject) => object as unknown as Namespace;

function labelWithName({ metadata }: KubeObject): void {
  metadata.labels = { ...metadata.labels, 'kubernetes.io/metadata.name': metadata.name };
}

const namespace: Strategy = {
  prepareForCreate(object) {
    const it = asNamespace(object);
    // This finalizer lets the namespace controller delete the contents before the namespace is removed.
    const finalizers = it.spec?.finalizers ?? [];
    it.spec = {
      ...it.spec,
      finalizers: finalizers.includes('kubernetes') ? finalizers : [...finalizers, 'kubernetes'],
    };
    it.status = { phase: 'Active' };
    labelWithName(object);
  },
  prepareForUpdate(object, old) {
    const it = asNamespace(object);
    it.spec = { ...it.spec, finalizers: asNamespace(old).spec?.finalizers ?? [] };
    labelWithName(object);
  },
  markForDeletion(object) {
    object['status'] = { ...(object['status'] as object), phase: 'Terminating' };
  },
  subresources: {
    finalize: {
      prepare(object, old) {
        object['status'] = old['status'];
      },
      validate: (object) => validateNamespaceFinalize(asNamespace(object)),
    },
  },
};

const secret: Strategy = {
  warnings: secretWarnings,
};

/** Dynamic kubelet configuration was removed from Kubernetes. */
function dropDynamicConfig(object: KubeObject): void {
  const node = object as unknown as Node;
  const { spec, status } = node;
  delete spec?.configSource;
  if (status) delete status.config;
}

const node: Strategy = {
  statusAtCreate: true,
  prepareForCreate: dropDynamicConfig,
  prepareForUpdate: dropDynamicConfig,
  prepareStatusUpdate: dropDynamicConfig,
  warnings: (object) =>
    (object as unknown as Node).spec?.externalID
      ? ['spec.externalID: this field is deprecated, and is unused by Kubernetes']
      : [],
};

const mountable = 'kubernetes.io/enforce-mountable-secrets';

/** A ServiceAccount's Secret references keep only the name. */
function namesOnly(object: KubeObject): void {
  const account = object as unknown as ServiceAccount;
  if (account.secrets) account.secrets = account.secrets.map(({ name }) => (name ? { name } : {}));
}

const serviceAccount: Strategy = {
  returnDeletedObject: true,
  prepareForCreate: namesOnly,
  prepareForUpdate: namesOnly,
  warnings: ({ metadata }, old) =>
    metadata.annotations?.[mountable] !== undefined && old?.metadata.annotations?.[mountable] === undefined
      ? [
          `metadata.annotations[${mountable}]: deprecated in v1.32+; prefer separate namespaces to isolate access to mounted secrets`,
        ]
      : [],
};

/** v1 clients cannot write the v1beta1 topology field. */
function dropTopology(object: KubeObject, old?: KubeObject): void {
  const endpoints = (object as unknown as EndpointSlice).endpoints ?? [];
  if (old && deepEqual(endpoints, (old as unknown as EndpointSlice).endpoints ?? [])) return;
  for (const endpoint of endpoints) delete endpoint.deprecatedTopology;
}

const endpointSlice: Strategy = {
  generation: true,
  prepareForCreate: (object) => dropTopology(object),
  prepareForUpdate(object, old) {
    // Labels identify the owning Service, so changing them increments the generation. So does a dropped topology.
    const generationFields = ({ metadata, endpoints }: KubeObject) => [metadata.labels ?? {}, endpoints ?? []];
    if (!deepEqual(generationFields(object), generationFields(old)))
      object.metadata.generation = (old.metadata.generation ?? 0) + 1;
    dropTopology(object, old);
  },
  warnings: endpointSliceWarnings,
};

const asEvent = (object: KubeObject) => object as unknown as CoreV1Event;

/** events.k8s.io adds strict validation to the core group's rules. */
const strictEvent: Strategy = {
  allowCreateOnUpdate: true,
  validate: (object) => validateStrictEvent(asEvent(object)),
  validateUpdate: (object, old) => validateStrictEventUpdate(asEvent(object), asEvent(old)),
};

/** The strategies of the core resources, by "plural.group". */
export const coreStrategies: Record<string, Strategy> = {
  ...storageStrategies,
  namespaces: namespace,
  secrets: secret,
  nodes: node,
  serviceaccounts: serviceAccount,
  resourcequotas: { returnDeletedObject: true },
  endpoints: { allowCreateOnUpdate: true, warnings: endpointsWarnings },
  events: { allowCreateOnUpdate: true },
  'events.events.k8s.io': strictEvent,
  'ingresses.networking.k8s.io': { generation: true, warnings: ingressWarnings },
  'ingressclasses.networking.k8s.io': { generation: true },
  'networkpolicies.networking.k8s.io': { generation: true, warnings: networkPolicyWarnings },
  'servicecidrs.networking.k8s.io': { statusAtCreate: true },
  'endpointslices.discovery.k8s.io': endpointSlice,
};
