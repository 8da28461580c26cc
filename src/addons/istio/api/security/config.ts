// The security configuration of one proxy, as istiod sends it.

import type { KubernetesObject } from '../../../../kubernetes/client/resources.ts';
import type { MeshConfig } from '../mesh-config.ts';
import type { JwtRule } from '../security.ts';

export interface SecurityConfig {
  /** The mesh's trust domain, then its aliases. */
  trustDomains: string[];
  /** A change makes the proxy request a new certificate. */
  rootCertificate?: string;
  requireTls13: boolean;
  mtls: MtlsSetting;
  portMtls: Record<string, MtlsSetting>;
  jwtProviders: JwtProvider[];
  authorization: Policy[];
  /** Only for extensions that fail closed: AuthorizationPolicies do not apply to outbound traffic. */
  outboundAuthorization: Policy[];
  pathNormalization: MeshConfig['pathNormalization'];
}

export type PolicySource = ReturnType<typeof policySource>;

export const policySource = (kind: string, { metadata }: KubernetesObject, fieldPath: string) => ({
  apiVersion: 'security.istio.io/v1',
  kind,
  namespace: metadata.namespace ?? '',
  name: metadata.name ?? '',
  fieldPath,
});

export interface MtlsSetting {
  mode: 'STRICT' | 'PERMISSIVE' | 'DISABLE';
  /** Absent for the default. */
  source?: PolicySource;
}

export interface JwtProvider extends JwtRule {
  source: PolicySource;
  /** Why its tokens cannot be verified. They are all rejected. */
  error?: string;
}

/** An AuthorizationPolicy with all its fields expressed as conditions. */
export interface Policy {
  source: PolicySource;
  action: 'ALLOW' | 'DENY' | 'AUDIT';
  dryRun: boolean;
  /** Why it acts as DENY in place of its own action. */
  error?: string;
  rules: Rule[];
}

/** Matches if one entry of `from`, one of `to` and all of `when` do. An empty list matches. */
export interface Rule {
  fieldPath: string;
  from: Condition[][];
  to: Condition[][];
  when: Condition[];
}

export interface Condition {
  fieldPath: string;
  /** As in `when`, such as "source.principal". Empty for an unknown field. */
  key: string;
  values: string[];
  negated: boolean;
  /** Why it cannot be evaluated. */
  error?: string;
}

export const conditionsOf = ({ from, to, when }: Rule): Condition[] => [...from.flat(), ...to.flat(), ...when];
