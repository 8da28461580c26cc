// The input of the pure functions in this folder, which any controller that implements Gateway API can use.

import type { EndpointSlice, Namespace, Secret, Service } from '../../../kubernetes/api/generated/types.ts';
import type { BackendTLSPolicy, Gateway, GatewayClass, HTTPRoute, Listener, ReferenceGrant } from '../api.ts';

export interface KeyPair {
  cert: string;
  key: string;
}

export interface Snapshot {
  /** Only GatewayClasses with this `controllerName`, and their Gateways, are acted on. */
  controllerName: string;
  gatewayClasses: readonly GatewayClass[];
  gateways: readonly Gateway[];
  httpRoutes: readonly HTTPRoute[];
  referenceGrants: readonly ReferenceGrant[];
  backendTlsPolicies: readonly BackendTLSPolicy[];
  namespaces: readonly Namespace[];
  services: readonly Service[];
  endpointSlices: readonly EndpointSlice[];
  secrets: readonly Secret[];
  /** For routes attached to a Service. They need no ReferenceGrant, since clients can reach any Service directly. */
  allowAllBackends?: boolean;
}

/** Adds what the validation of listeners needs to know about the proxy. */
export interface ProxySnapshot extends Snapshot {
  /** Ports that the proxy uses itself. */
  reservedPorts: readonly number[];
  /** Why a PEM certificate and key are unusable, if they are. */
  keyPairError(pair: KeyPair): string | undefined;
  /**
   * The CAs that an HTTPS listener's clients need a certificate from, if any. Absent: the proxy cannot verify clients.
   */
  clientCa?(gateway: Gateway, listener: Listener): { pem: string } | Problem | undefined;
  /** Validates `addresses` and `parametersRef`. By default, only IP addresses and no parameters are accepted. */
  infrastructureProblem?(gateway: Gateway): Problem | undefined;
}

/** The reason and message of a condition that reports a fault. */
export interface Problem {
  reason: string;
  message: string;
}

export const isProblem = (result: object): result is Problem => 'reason' in result;
