// Validates Istio's kinds beyond their schemas, for the webhook and istioctl.

import type { IstioObject } from '../api/index.ts';
import { securityWarnings } from '../api/security/compile.ts';
import type { Kind } from '../kinds.ts';
import type { Findings } from './common.ts';
import { checkEnvoyFilter } from './envoy-filter.ts';
import { checkDestinationRule, checkGateway, checkServiceEntry, checkSidecar } from './networking.ts';
import { checkAuthorizationPolicy, checkPeerAuthentication, checkRequestAuthentication } from './security.ts';
import { checkTelemetry } from './telemetry.ts';
import { unsupportedWarnings } from './unsupported.ts';
import { checkVirtualService } from './virtual-service.ts';

const checks: Partial<Record<Kind, (object: never) => Findings>> = {
  VirtualService: checkVirtualService,
  DestinationRule: checkDestinationRule,
  Gateway: checkGateway,
  ServiceEntry: checkServiceEntry,
  Sidecar: checkSidecar,
  EnvoyFilter: checkEnvoyFilter,
  AuthorizationPolicy: checkAuthorizationPolicy,
  PeerAuthentication: checkPeerAuthentication,
  RequestAuthentication: checkRequestAuthentication,
  Telemetry: checkTelemetry,
};

/** The object must conform to its CRD's schema. Objects of other API groups have no findings. */
export function validate(object: IstioObject<unknown>): { errors: string[]; warnings: string[] } {
  if (!object.apiVersion?.includes('.istio.io/')) return { errors: [], warnings: [] };
  const kind = object.kind as Kind;
  const findings = [...(checks[kind]?.(object as never) ?? [])];
  const warnings = findings.flatMap((finding) => (typeof finding === 'string' ? [] : finding.warning));
  return {
    errors: findings.filter((finding) => typeof finding === 'string'),
    warnings: [...warnings, ...securityWarnings(object), ...unsupportedWarnings(kind, object)],
  };
}

export const formatErrors = (errors: readonly string[]): string =>
  errors.length === 1 ? errors.join() : [`${errors.length} errors occurred:`, ...errors].join('\n\t* ');
