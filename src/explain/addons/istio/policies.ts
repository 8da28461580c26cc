// Finds policies that select nothing, and authorization conditions that cannot work as written.

import { type AuthorizationPolicy, proxyTypeOf, workloadOf } from '../../../addons/istio/api/index.ts';
import { attributeOf } from '../../../addons/istio/api/security/attributes.ts';
import { compileAuthorizationPolicy } from '../../../addons/istio/api/security/compile.ts';
import { type Condition, conditionsOf } from '../../../addons/istio/api/security/config.ts';
import { policyApplies } from '../../../addons/istio/api/security/select.ts';
import type { Pod } from '../../../api/generated/types.ts';
import { formatLabels } from '../../../api/selection/labels.ts';
import { code } from '../../explanation.ts';
import { sidecarFix } from './injection.ts';
import { edit, type Messages } from './messages.ts';
import { carriesHttp, type Snapshot, selects } from './snapshot.ts';
import { describeServerTls, portPairs, serverTls } from './tls.ts';

const podsUnder = ({ pods, mesh }: Snapshot, policy: Parameters<typeof policyApplies>[0]) =>
  pods.filter((pod) => policyApplies(policy, workloadOf(pod), mesh.rootNamespace));

const servedPorts = ({ services }: Snapshot, pod: Pod) =>
  services.filter((service) => selects(service, pod.metadata)).flatMap((service) => portPairs(service, pod));

export function* checkSelectors(snapshot: Snapshot): Messages {
  const {
    authorizationPolicies,
    peerAuthentications,
    requestAuthentications,
    telemetries,
    sidecars,
    envoyFilters,
    workloads,
    mesh,
  } = snapshot;
  const selectors = [
    ...[...authorizationPolicies, ...peerAuthentications, ...requestAuthentications, ...telemetries].map(
      (object) => [object, object.spec?.selector?.matchLabels] as const,
    ),
    ...[...sidecars, ...envoyFilters].map((object) => [object, object.spec?.workloadSelector?.labels] as const),
  ];
  for (const [object, matchLabels = {}] of selectors) {
    const { namespace } = object.metadata;
    const policy = { metadata: object.metadata, spec: { selector: { matchLabels } } };
    const hasSelector = Object.keys(matchLabels).length > 0;
    const pods = podsUnder(snapshot, policy);
    const outside = pods.filter((pod) => pod.metadata.uid && !proxyTypeOf(pod));
    if (hasSelector && !workloads.some((workload) => policyApplies(policy, workload, mesh.rootNamespace)))
      yield {
        type: 'NoMatchingWorkloadsFound',
        object,
        headline: `No matching workloads for this resource with the following labels: ${formatLabels(matchLabels)}`,
        text: `Its selector ${code(formatLabels(matchLabels))} matches no pod in ${namespace}, so it has no effect.`,
        fix: { text: "Use the pods' labels and namespace.", command: `kubectl get pods -n ${namespace} --show-labels` },
      };
    else if (outside[0] && (hasSelector || (namespace !== mesh.rootNamespace && outside.length === pods.length)))
      yield {
        type: 'IneffectivePolicy',
        object,
        text: `It has no effect on ${outside[0].metadata.name}, which has no sidecar.`,
        fix: sidecarFix(snapshot, outside[0]),
      };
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
  const excludes = (action === 'ALLOW') === negated;
  for (const pod of sidecars) {
    const ports = servedPorts(snapshot, pod).map(({ port }) => port);
    const settings = (ports.length > 0 ? ports : [0]).flatMap((port) => serverTls(snapshot, pod, port) ?? []);
    const weak = settings.find(({ mode }) => mode !== 'STRICT');
    if (!weak || !(excludes || settings.every(({ mode }) => mode === 'DISABLE'))) continue;
    const effect = excludes
      ? 'A client can avoid the condition by sending plain text.'
      : 'No client has an identity there.';
    yield {
      type: 'IdentityWithoutMutualTls',
      object,
      blocking: !excludes,
      text: `${fieldPath} needs the client's identity from mutual TLS, but ${describeServerTls(pod, weak)}. ${effect}`,
      fix: {
        text: 'Require mutual TLS with a PeerAuthentication in STRICT mode.',
        command: 'kubectl get peerauthentication -A',
      },
    };
    return;
  }
}

function* checkCondition(snapshot: Snapshot, object: AuthorizationPolicy, condition: Condition, pods: Pod[]): Messages {
  const { key, values, fieldPath } = condition;
  const needs = attributeOf(key)?.needs;
  const never = { type: 'ConditionNeverMatches', object } as const;
  const sidecars = pods.filter((pod) => proxyTypeOf(pod) === 'sidecar');
  if (needs === 'mtls') yield* checkIdentity(snapshot, object, condition, sidecars);

  const malformed =
    key === 'source.principal' &&
    values.find((value) => value.startsWith('spiffe:') || !/\*|^[^/]+\/ns\/[^/]+\/sa\/[^/]+$/.test(value));
  if (malformed && sidecars.length === pods.length)
    yield {
      ...never,
      text: `${fieldPath} has ${code(malformed)}, which is no workload's identity.`,
      fix: edit(object, `Write ${snapshot.mesh.trustDomain}/ns/NAMESPACE/sa/SERVICEACCOUNT.`),
    };

  if (needs === 'jwt') {
    const verifying = snapshot.requestAuthentications.flatMap((each) => podsUnder(snapshot, each));
    if (pods[0] && !pods.some((pod) => verifying.includes(pod)))
      yield {
        ...never,
        text: `${fieldPath} needs a verified JWT, but no RequestAuthentication applies to ${pods[0].metadata.name}.`,
        fix: { text: "Create a RequestAuthentication with the token's issuer and keys." },
      };
  }

  const ports = sidecars.flatMap((pod) => servedPorts(snapshot, pod));
  if (
    (needs === 'http' || needs === 'jwt') &&
    ports.length > 0 &&
    ports.every(({ servicePort }) => !carriesHttp(servicePort))
  )
    yield {
      type: 'RuleFailsClosed',
      object,
      text: `${fieldPath} needs HTTP, but the selected pods' ports are proxied as TCP, so the rule ${object.spec?.action === 'DENY' ? 'applies without that condition' : 'allows nothing'}.`,
      fix: edit(object, "Remove the condition or, if the traffic is HTTP/1.1, name the Service's port http."),
    };

  const mistakenPort =
    key === 'destination.port' &&
    ports.find(({ servicePort: { port } }) => values.includes(`${port}`) && !ports.some((each) => each.port === port));
  if (mistakenPort && !values.includes(`${mistakenPort.port}`))
    yield {
      ...never,
      text: `${fieldPath} has the Service's port ${mistakenPort.servicePort.port}, but a policy sees the pod's port.`,
      fix: edit(object, `Use the targetPort, ${mistakenPort.port}.`),
    };
}

export function* checkAuthorization(snapshot: Snapshot): Messages {
  for (const object of snapshot.authorizationPolicies) {
    const { action, dryRun, error, rules } = compileAuthorizationPolicy(object, [snapshot.mesh.trustDomain]);
    if (action === 'AUDIT' || dryRun || error) continue;
    const pods = podsUnder(snapshot, object).filter(proxyTypeOf);
    for (const condition of rules.flatMap(conditionsOf)) yield* checkCondition(snapshot, object, condition, pods);
  }
}
