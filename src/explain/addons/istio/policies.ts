// Finds policies that select nothing, and authorization conditions that cannot work as written.

import { type AuthorizationPolicy, proxyTypeOf, workloadOf } from '../../../addons/istio/api/index.ts';
import { attributeOf } from '../../../addons/istio/api/security/attributes.ts';
import { compileAuthorizationPolicy } from '../../../addons/istio/api/security/compile.ts';
import { type Condition, conditionsOf } from '../../../addons/istio/api/security/config.ts';
import { policyApplies } from '../../../addons/istio/api/security/select.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { formatLabels } from '../../../kubernetes/api/selection/labels.ts';
import { containersField, injectionOf } from './injection.ts';
import { meshCauses as causes } from './mesh-causes.ts';
import { at, type Messages } from './messages.ts';
import { carriesHttp, type Snapshot, selects } from './snapshot.ts';
import { portPairs, serverTls } from './tls.ts';

/** TRUST_DOMAIN/ns/NAMESPACE/sa/SERVICEACCOUNT. */
const principalFormat = /^[^/]+\/ns\/[^/]+\/sa\/[^/]+$/;

function isMalformedPrincipal(value: string): boolean {
  if (value.startsWith('spiffe:')) return true;
  return !value.includes('*') && !principalFormat.test(value);
}

const podsUnder = ({ pods, mesh }: Snapshot, policy: Parameters<typeof policyApplies>[0]) =>
  pods.filter((pod) => policyApplies(policy, workloadOf(pod), mesh.rootNamespace));

const servedPorts = ({ services }: Snapshot, pod: Pod) =>
  services.filter((service) => selects(service, pod.metadata)).flatMap((service) => portPairs(service, pod));

/** The objects that select workloads, each with the labels of its selector. */
function selectorsIn(snapshot: Snapshot) {
  const { authorizationPolicies, peerAuthentications, requestAuthentications, telemetries } = snapshot;
  const policies = [...authorizationPolicies, ...peerAuthentications, ...requestAuthentications, ...telemetries];
  const proxySettings = [...snapshot.sidecars, ...snapshot.envoyFilters];
  return [
    ...policies.map((object) => ({ object, matchLabels: object.spec?.selector?.matchLabels })),
    ...proxySettings.map((object) => ({ object, matchLabels: object.spec?.workloadSelector?.labels })),
  ];
}

export function* checkSelectors(snapshot: Snapshot): Messages {
  const { workloads, mesh } = snapshot;
  for (const { object, matchLabels = {} } of selectorsIn(snapshot)) {
    const { namespace } = object.metadata;
    const policy = { metadata: object.metadata, spec: { selector: { matchLabels } } };
    const hasSelector = Object.keys(matchLabels).length > 0;
    const pods = podsUnder(snapshot, policy);
    // A pod without a UID comes from a file, so it has not been through injection yet.
    const outside = pods.filter((pod) => pod.metadata.uid && !proxyTypeOf(pod));
    const isNamespaceOutsideMesh = namespace !== mesh.rootNamespace && outside.length === pods.length;
    if (hasSelector && !workloads.some((workload) => policyApplies(policy, workload, mesh.rootNamespace))) {
      yield causes.istioSelectsNoPod({ ...at(object), selector: formatLabels(matchLabels) });
    } else if (outside[0] && (hasSelector || isNamespaceOutsideMesh)) {
      const location = at(object, 'spec', containersField(outside[0]));
      yield causes.istioPolicyLacksSidecar({ ...location, injection: injectionOf(snapshot, outside[0]) });
    }
  }
}

function* checkIdentity(
  snapshot: Snapshot,
  object: AuthorizationPolicy,
  { fieldPath, negated }: Condition,
  sidecars: Pod[],
): Messages {
  const { action = 'ALLOW' } = object.spec ?? {};
  // Under PERMISSIVE, a rule that requires an identity is safe, but one that excludes an identity can be bypassed.
  const excludes = action === 'ALLOW' ? negated : !negated;
  for (const pod of sidecars) {
    const ports = servedPorts(snapshot, pod).map(({ port }) => port);
    const allSettings =
      ports.length > 0 ? ports.map((port) => serverTls(snapshot, pod, port)) : [serverTls(snapshot, pod)];
    const settings = allSettings.filter((setting) => setting !== undefined);
    const weak = settings.find(({ mode }) => mode !== 'STRICT');
    if (!weak) continue;
    const isDisabled = settings.every(({ mode }) => mode === 'DISABLE');
    if (!excludes && !isDisabled) continue;
    const server = { pod: pod.metadata.name, setting: weak };
    yield causes.istioIdentityUnproven({ ...at(object), field: fieldPath, blocking: !excludes, server });
    return;
  }
}

function* checkCondition(snapshot: Snapshot, object: AuthorizationPolicy, condition: Condition, pods: Pod[]): Messages {
  const { key, values, fieldPath } = condition;
  const needs = attributeOf(key)?.needs;
  const location = { ...at(object), field: fieldPath };
  const sidecars = pods.filter((pod) => proxyTypeOf(pod) === 'sidecar');
  if (needs === 'mtls') yield* checkIdentity(snapshot, object, condition, sidecars);

  const malformed = key === 'source.principal' ? values.find(isMalformedPrincipal) : undefined;
  if (malformed && sidecars.length === pods.length) {
    yield causes.istioPrincipalMalformed({ ...location, value: malformed, trustDomain: snapshot.mesh.trustDomain });
  }

  if (needs === 'jwt') {
    const verifying = snapshot.requestAuthentications.flatMap((each) => podsUnder(snapshot, each));
    if (pods[0] && !pods.some((pod) => verifying.includes(pod))) {
      yield causes.istioJwtUnverified({ ...location, pod: pods[0].metadata.name });
    }
  }

  const ports = sidecars.flatMap((pod) => servedPorts(snapshot, pod));
  const isTcpOnly = ports.length > 0 && ports.every(({ servicePort }) => !carriesHttp(servicePort));
  if ((needs === 'http' || needs === 'jwt') && isTcpOnly) {
    yield causes.istioConditionNeedsHttp({ ...location, denies: object.spec?.action === 'DENY' });
  }

  if (key !== 'destination.port') return;
  const podPorts = ports.map(({ port }) => port);
  const mistakenPort = ports.find(
    ({ servicePort }) => values.includes(`${servicePort.port}`) && !podPorts.includes(servicePort.port),
  );
  if (mistakenPort && !values.includes(`${mistakenPort.port}`)) {
    const { servicePort, port: targetPort } = mistakenPort;
    yield causes.istioPolicyHasServicePort({ ...location, port: servicePort.port, targetPort });
  }
}

export function* checkAuthorization(snapshot: Snapshot): Messages {
  for (const object of snapshot.authorizationPolicies) {
    const { action, dryRun, error, rules } = compileAuthorizationPolicy(object, [snapshot.mesh.trustDomain]);
    if (action === 'AUDIT' || dryRun || error) continue;
    const pods = podsUnder(snapshot, object).filter(proxyTypeOf);
    for (const condition of rules.flatMap(conditionsOf)) yield* checkCondition(snapshot, object, condition, pods);
  }
}
