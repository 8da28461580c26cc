// Finds security checks that the proxy cannot run, in kinds other than the security policies. Each becomes a DENY
// policy for the traffic that it would have checked.

import type { KubernetesObject } from '../../../../kubernetes/client/resources.ts';
import { proxyPorts } from '../names.ts';
import type { EnvoyFilter, Sidecar } from '../networking.ts';
import type { ProxyExtension } from '../security.ts';
import { type Policy, policySource } from './config.ts';

const allContexts = ['SIDECAR_INBOUND', 'SIDECAR_OUTBOUND', 'GATEWAY'] as const;
type Context = (typeof allContexts)[number];

interface Check {
  fieldPath: string;
  error: string;
  contexts: readonly Context[];
  /** Empty for all ports. */
  ports: number[];
}

/** Matches a filter's current or deprecated name, or the type of its configuration. */
const securityFilter =
  /\benvoy\.(?:[\w.]{1,40}\.)?(ext_authz|rbac|jwt_authn|oauth2|basic_auth|api_key_auth|csrf|ext_proc|wasm)\b/;

/** The fields that name a filter or its type, in JSON. */
const nameOrTypeField = /"(name|@type|type_url|typeUrl)":"[^"]*"/g;

/** A patch can nest filters, as in a whole listener. Access log formats and Lua code may only mention one. */
function findSecurityFilter(value: unknown): string | undefined {
  const names = JSON.stringify(value ?? {}).match(nameOrTypeField);
  return names?.join().match(securityFilter)?.[1];
}

/** A Lua filter rejects a request by calling `respond` on its handle. */
const hasRejectingLua = (value: unknown) => /[:.]respond\b/.test(JSON.stringify(value ?? {}));

const envoyFilterChecks = ({ spec }: EnvoyFilter): Check[] =>
  (spec?.configPatches ?? []).flatMap(({ applyTo = '', match, patch }, index) => {
    // Settings for a route or virtual host do not insert a filter.
    const insertsFilters = /FILTER|LISTENER|EXTENSION_CONFIG/.test(applyTo);
    const filter = hasRejectingLua(patch?.value) ? 'lua' : insertsFilters && findSecurityFilter(patch?.value);
    if (!filter || patch?.operation === 'REMOVE') return [];
    const port = match?.listener?.filterChain?.destinationPort || match?.listener?.portNumber;
    return {
      fieldPath: `spec.configPatches[${index}]`,
      error: `the proxy cannot run Envoy's ${filter} filter`,
      contexts: match?.context && match.context !== 'ANY' ? [match.context] : allContexts,
      // The virtual listeners receive the traffic of all ports.
      ports: port && port !== proxyPorts.inbound && port !== proxyPorts.outbound ? [port] : [],
    };
  });

/** A gateway is both a server and a client, so either mode selects it. */
const contextsByMode: Record<string, Context[]> = {
  SERVER: ['SIDECAR_INBOUND', 'GATEWAY'],
  CLIENT: ['SIDECAR_OUTBOUND', 'GATEWAY'],
};

/** A Wasm module is opaque, so its `failStrategy` decides, as it does in Istio for one that cannot be loaded. */
function extensionProblem({ spec = {} }: ProxyExtension): Pick<Check, 'fieldPath' | 'error'> | undefined {
  const { phase, lua } = spec;
  if (phase === 'AUTHN' || phase === 'AUTHZ')
    return { fieldPath: 'spec.phase', error: `the proxy cannot run an extension in the phase ${phase}` };
  if (hasRejectingLua(lua)) return { fieldPath: 'spec.lua', error: 'the proxy cannot run Lua that rejects requests' };
  if (lua || phase === 'STATS' || (spec.wasm ?? spec).failStrategy === 'FAIL_OPEN') return undefined;
  return {
    fieldPath: spec.wasm ? 'spec.wasm.failStrategy' : 'spec.failStrategy',
    error: 'the proxy cannot run a Wasm module, and the strategy is not FAIL_OPEN',
  };
}

function extensionChecks(extension: ProxyExtension): Check[] {
  const problem = extensionProblem(extension);
  if (!problem) return [];
  const match = extension.spec?.match;
  return (match?.length ? match : [{}]).map(({ mode = '', ports = [] }) => ({
    ...problem,
    contexts: contextsByMode[mode] ?? allContexts,
    ports: ports.map(({ number }) => number),
  }));
}

const sidecarChecks = ({ spec }: Sidecar): Check[] =>
  (spec?.ingress ?? []).flatMap(({ port, tls }, index) => {
    if (!tls) return [];
    return {
      fieldPath: `spec.ingress[${index}].tls`,
      error: 'a sidecar cannot terminate TLS with a custom certificate',
      contexts: ['SIDECAR_INBOUND'],
      ports: port?.number ? [port.number] : [],
    };
  });

const finders: Record<string, (object: KubernetesObject) => Check[]> = {
  EnvoyFilter: envoyFilterChecks,
  WasmPlugin: extensionChecks,
  TrafficExtension: extensionChecks,
  Sidecar: sidecarChecks,
};

export const unenforceableChecks = (object: KubernetesObject): Check[] => finders[object.kind ?? '']?.(object) ?? [];

export function extensionWarnings(object: KubernetesObject): string[] {
  const warnings = unenforceableChecks(object).map(
    ({ fieldPath, error }) => `${fieldPath}: ${error}, so the traffic that it would protect is denied`,
  );
  return [...new Set(warnings)];
}

export const denyPolicies = (object: KubernetesObject, context: Context): Policy[] =>
  unenforceableChecks(object)
    .filter(({ contexts }) => contexts.includes(context))
    .map(({ fieldPath, error, ports }) => {
      const onPorts = { fieldPath, key: 'destination.port', values: ports.map(String), negated: false };
      return {
        source: { ...policySource(object.kind ?? '', object, fieldPath), apiVersion: object.apiVersion ?? '' },
        action: 'DENY',
        dryRun: false,
        error,
        rules: [{ fieldPath, from: [], to: [], when: ports.length > 0 ? [onPorts] : [] }],
      };
    });
