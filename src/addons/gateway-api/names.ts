// The names of this implementation's objects, and of the class that istiod serves.

export const controllerName = 'drydock.dev/gateway-controller';
export const className = 'drydock';
export const systemNamespace = 'gateway-system';
/** The controller's Deployment, Service and ServiceAccount. */
export const componentName = 'gateway-controller';
export const controllerImage = 'drydock.dev/gateway-controller';
export const proxyImage = 'drydock.dev/gateway-proxy';
export const version = '1.6.1';
export const classFinalizer = 'gateway-exists-finalizer.gateway.networking.k8s.io';
export const webhookPort = 9443;

export const istioClass = { name: 'istio', controllerName: 'istio.io/gateway-controller' };
export const istioTlsModeOption = 'gateway.istio.io/tls-terminate-mode';
