// The kinds of security.istio.io.

import type { IstioObject, PolicyTarget } from './common.ts';

interface MutualTls {
  mode?: 'UNSET' | 'DISABLE' | 'PERMISSIVE' | 'STRICT';
}

export type PeerAuthentication = IstioObject<{
  selector?: PolicyTarget['selector'];
  mtls?: MutualTls;
  /** The mTLS settings, by the workload's port, not the Service's. */
  portLevelMtls?: Record<string, MutualTls>;
}>;

export type RequestAuthentication = IstioObject<PolicyTarget & { jwtRules?: JwtRule[] }>;

export interface JwtRule {
  issuer?: string;
  audiences?: string[];
  jwks?: string;
  jwksUri?: string;
  jwks_uri?: string;
  fromHeaders?: { name: string; prefix?: string }[];
  fromParams?: string[];
  fromCookies?: string[];
  outputPayloadToHeader?: string;
  outputClaimToHeaders?: { header: string; claim: string }[];
  forwardOriginalToken?: boolean;
  spaceDelimitedClaims?: string[];
  timeout?: string;
}

export type AuthorizationPolicy = IstioObject<
  PolicyTarget & {
    action?: 'ALLOW' | 'DENY' | 'AUDIT' | 'CUSTOM';
    provider?: { name?: string };
    rules?: AuthorizationRule[];
  }
>;

/** Each field has a negated form, such as `notPaths` for `paths`. */
type Negatable<Field extends string> = Partial<Record<Field | `not${Capitalize<Field>}`, string[]>>;

export interface AuthorizationRule {
  from?: {
    source?: Negatable<
      | 'principals'
      | 'requestPrincipals'
      | 'namespaces'
      | 'serviceAccounts'
      | 'trustDomains'
      | 'ipBlocks'
      | 'remoteIpBlocks'
    >;
  }[];
  to?: { operation?: Negatable<'hosts' | 'ports' | 'methods' | 'paths'> }[];
  when?: ({ key: string } & Negatable<'values'>)[];
}

/** A WasmPlugin or TrafficExtension, which is read only to fail closed. */
export type ProxyExtension = IstioObject<
  PolicyTarget & {
    phase?: string;
    failStrategy?: string;
    wasm?: { failStrategy?: string };
    lua?: object;
    match?: { mode?: string; ports?: { number: number }[] }[];
  }
>;
