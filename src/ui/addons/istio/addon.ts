// Istio in the page.

import type { UiAddon } from '../registry.ts';

export const istio: UiAddon<'mesh'> = {
  title: 'Istio',
  view: {
    id: 'mesh',
    title: 'Mesh',
    description: 'The service graph, requests and traces',
    needs: { addon: 'Istio', list: 'deployments', key: 'istio-system/istiod' },
    load: () => import('./MeshView.svelte'),
  },
  kindLabels: { 'Gateway.networking.istio.io': 'Istio Gateway' },
  terms: {
    AuthorizationPolicy:
      "Istio's rules for which callers may send which requests to a workload. The server's proxy enforces them.",
    DestinationRule: "Defines a host's subsets in Istio, and the load balancing, limits and TLS that its clients use.",
    istiod: "Istio's control plane. It injects sidecars, configures them and issues their certificates.",
    PeerAuthentication:
      "Sets whether Istio's sidecars require mutual TLS from clients (STRICT) or also accept plain text (PERMISSIVE).",
    VirtualService: "Istio's ordered routing rules for a host. The client's sidecar or a gateway applies them.",
  },
};
