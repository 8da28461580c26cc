// Gateway API: its CRDs, and our own implementation for HTTP and HTTPS.

import type { Addon } from '../addon.ts';
import { classFinalizer, componentName, controllerImage, proxyImage, version } from './names.ts';

export const gatewayApi: Addon = {
  name: 'gateway-api',
  version,
  description: 'Gateway API, with a controller for HTTP and HTTPS',
  kinds: {
    'gateway.networking.k8s.io': [
      ['GatewayClass', 'gatewayclasses', 'gc'],
      ['Gateway', 'gateways', 'gtw'],
      ['HTTPRoute', 'httproutes'],
      ['ReferenceGrant', 'referencegrants', 'refgrant'],
      ['GRPCRoute', 'grpcroutes'],
      ['TLSRoute', 'tlsroutes'],
      ['TCPRoute', 'tcproutes'],
      ['UDPRoute', 'udproutes'],
      ['ListenerSet', 'listenersets', 'lset'],
      ['BackendTLSPolicy', 'backendtlspolicies', 'btlspolicy'],
    ],
  },
  fieldManagers: [componentName],
  finalizers: [classFinalizer],
  manifests: async () => (await import('./manifests.ts')).manifests(),
  programs: {
    'gateway-controller': {
      images: [controllerImage],
      load: async () => (await import('./controller/program.ts')).runGatewayController,
    },
    'gateway-proxy': { images: [proxyImage], load: async () => (await import('../routing/proxy-program.ts')).runProxy },
  },
};
