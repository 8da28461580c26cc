// Istio's kinds by API group, with their plural and short names.

export const kinds = {
  'networking.istio.io': [
    ['VirtualService', 'virtualservices', 'vs'],
    ['DestinationRule', 'destinationrules', 'dr'],
    ['Gateway', 'gateways', 'gw'],
    ['ServiceEntry', 'serviceentries', 'se'],
    ['Sidecar', 'sidecars'],
    ['WorkloadEntry', 'workloadentries', 'we'],
    ['WorkloadGroup', 'workloadgroups', 'wg'],
    ['EnvoyFilter', 'envoyfilters'],
    ['ProxyConfig', 'proxyconfigs'],
  ],
  'security.istio.io': [
    ['AuthorizationPolicy', 'authorizationpolicies', 'ap'],
    ['PeerAuthentication', 'peerauthentications', 'pa'],
    ['RequestAuthentication', 'requestauthentications', 'ra'],
  ],
  'telemetry.istio.io': [['Telemetry', 'telemetries', 'telemetry']],
  'extensions.istio.io': [
    ['WasmPlugin', 'wasmplugins'],
    ['TrafficExtension', 'trafficextensions'],
  ],
} as const;

export type Kind = (typeof kinds)[keyof typeof kinds][number][0];
