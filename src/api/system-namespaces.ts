// The namespaces that the page hides by default, to keep the user's own objects in view.

/** Those of Gateway API and Knative Serving. */
export const addonNamespaces: readonly string[] = ['gateway-system', 'knative-serving', 'kourier-system'];

export const isSystemNamespace = (namespace = ''): boolean =>
  namespace.startsWith('kube-') || addonNamespaces.includes(namespace);
