// Where the objects of each resource are stored in etcd.

// Where upstream's key differs from /registry/<plural>/ (pkg/registry: each storage's ResourcePrefix;
// kubeapiserver/default_storage_factory_builder.go).
const specialPrefixes: Record<string, string> = {
  nodes: 'minions',
  services: 'services/specs',
  endpoints: 'services/endpoints',
  replicationcontrollers: 'controllers',
  'ingresses.networking.k8s.io': 'ingress',
  'customresourcedefinitions.apiextensions.k8s.io': 'apiextensions.k8s.io/customresourcedefinitions',
  'apiservices.apiregistration.k8s.io': 'apiregistration.k8s.io/apiservices',
  'events.events.k8s.io': 'events',
};

/** The key prefix of a resource. `custom` is true if a CustomResourceDefinition defines it. */
export function storagePrefixOf(group: string, resource: string, custom: boolean): string {
  if (custom) return `/registry/${group}/${resource}/`;
  const qualifiedName = group === '' ? resource : `${resource}.${group}`;
  return `/registry/${specialPrefixes[qualifiedName] ?? resource}/`;
}

/**
 * A header of watch responses that changes when etcd is restored. Revisions are then reused, so a resumed watch could
 * miss changes. Upstream has no such header, and relies on `etcdutl snapshot restore --bump-revision`.
 */
export const storageGenerationHeader = 'x-drydock-storage-generation';
