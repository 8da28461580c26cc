// The namespaces that the page hides by default, to keep the user's own objects in view.
// They are not in the registry's entries, because the first paint needs them and must not load the registry.

export const addonNamespaces: readonly string[] = [
  'gateway-system',
  'knative-serving',
  'kourier-system',
  'istio-system',
];

export const isSystemNamespace = (namespace = ''): boolean =>
  namespace.startsWith('kube-') || addonNamespaces.includes(namespace);

/** The ConfigMaps that controllers publish in every namespace. */
export const rootCertificateConfigMaps: readonly string[] = ['kube-root-ca.crt', 'istio-ca-root-cert'];
