// Manifests of the security kinds.

const ofKind =
  (kind: string) =>
  (spec: object, name = 'default', namespace = 'default') => ({
    apiVersion: 'security.istio.io/v1',
    kind,
    metadata: { name, namespace },
    spec,
  });

export const peerAuthentication = ofKind('PeerAuthentication');
export const requestAuthentication = ofKind('RequestAuthentication');
export const authorizationPolicy = ofKind('AuthorizationPolicy');

export const deletePolicies = 'kubectl delete peerauthentication,requestauthentication,authorizationpolicy --all -A';
export const withoutSidecar = { labels: { 'sidecar.istio.io/inject': 'false' } };
