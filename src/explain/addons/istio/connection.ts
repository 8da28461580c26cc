// Predicts what the mesh does with a pod's connections: routing, mutual TLS and authorization.
// Invariant: the result is 'stuck' only if every request fails, whatever its method, path and headers.

import {
  type DestinationRule,
  istioLabels,
  proxyTypeOf,
  type VirtualService,
  workloadOf,
} from '../../../addons/istio/api/index.ts';
import { attributeOf } from '../../../addons/istio/api/security/attributes.ts';
import { authorize } from '../../../addons/istio/api/security/authorize.ts';
import type { Condition, Policy, PolicySource } from '../../../addons/istio/api/security/config.ts';
import { securityConfigFor } from '../../../addons/istio/api/security/select.ts';
import type { Pod, Service, ServicePort } from '../../../kubernetes/api/generated/types.ts';
import { type Cause, withoutAdvice } from '../../causes/cause.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, keyOf } from '../../cluster-reader.ts';
import { effectOf } from '../../diagnose/network/observations.ts';
import { code, type Explanation, withFacts } from '../../explanation.ts';
import { proxyCauses } from '../proxies/proxy-causes.ts';
import { meshConnectionCauses as causes } from './connection-causes.ts';
import { destinationFaults, destinationsOf, virtualServiceFor } from './destinations.ts';
import { containersField, injectionOf } from './injection.ts';
import { at, fullName } from './messages.ts';
import type { RouteDestination } from './routing-causes.ts';
import { carriesHttp, podsBehind, readSnapshot, type Snapshot, selects, serviceNamed } from './snapshot.ts';
import { accepts, clientTls, portPairs, rulesFor, serverTls, tlsModeConflict } from './tls.ts';

interface Target {
  pod: Pod;
  port?: number;
  /** Absent if the caller dials the pod's IP address. */
  servicePort?: ServicePort;
  explicit?: { rule: DestinationRule; mode: string; address: string };
}

const maxReasons = 2;

/** The location of a compiled rule in its policy. */
function inPolicy({ istioObjects }: Snapshot, source: PolicySource) {
  const policy = istioObjects.find((each) => each.kind === source.kind && fullName(each) === fullName(source));
  return { ...at(policy ?? { ...source, metadata: source }), field: source.fieldPath };
}

const stuck = (cause: Cause): Explanation => ({ ...stuckOn(cause), about: cause.object });
const warning = (sentence: string): Explanation => ({ state: 'ok', warning: true, sentence });
const warnOf = (cause: Cause): Explanation => ({ ...stuck(cause), ...warning('') });

/** Replaces the conditions that vary by request with constants, for the best or the worst case. */
function assume(policy: Policy, varies: (key: string) => boolean, best: boolean): Policy {
  // No address is in an empty list, so the condition holds exactly if it is negated.
  const holds = policy.action === 'ALLOW' ? best : !best;
  const constant = { key: 'source.ip', values: [], negated: holds };
  const replace = (conditions: Condition[]) =>
    conditions.map((each) => (varies(each.key) ? { ...each, ...constant } : each));
  return {
    ...policy,
    rules: policy.rules.map((rule) => ({
      ...rule,
      from: rule.from.map(replace),
      to: rule.to.map(replace),
      when: replace(rule.when),
    })),
  };
}

function checkAuthorization(
  snapshot: Snapshot,
  caller: Pod,
  { pod, port, servicePort }: Target,
  mutual: boolean,
): Explanation | undefined {
  const { namespace, serviceAccount } = workloadOf(caller);
  const request = {
    principal: mutual ? `${snapshot.mesh.trustDomain}/ns/${namespace}/sa/${serviceAccount}` : undefined,
    sourceIp: caller.status?.podIP ?? '',
    destinationIp: pod.status?.podIP ?? '',
    destinationPort: port ?? 0,
  };
  const isGateway = proxyTypeOf(pod) === 'router';
  const mayCarryHttp = !servicePort || carriesHttp(servicePort);
  function varies(key: string): boolean {
    const needs = attributeOf(key)?.needs;
    if (needs) return isGateway || (needs !== 'mtls' && mayCarryHttp);
    return key === 'remote.ip' || key === 'connection.sni' || (key === 'destination.port' && !port);
  }

  const policies = securityConfigFor(snapshot, workloadOf(pod)).authorization.filter(({ dryRun }) => !dryRun);
  // A denial in the best case affects every request. One in the worst case affects only some.
  for (const scenario of ['best', 'worst']) {
    const best = scenario === 'best';
    const assumed = policies.map((policy) => assume(policy, varies, best));
    const { allowed, reasons } = authorize(assumed, request);
    const source = reasons[0]?.source;
    if (allowed || !source) continue;

    const { name } = pod.metadata;
    const call = { ...inPolicy(snapshot, source), instance: name, caller: caller.metadata.name, pod: name };
    if (!best) return warnOf(causes.meshMayDeny(call));
    return stuck(causes.meshDenies({ ...call, reasons: reasons.slice(0, maxReasons).map(({ message }) => message) }));
  }
  return undefined;
}

/** An extension that fails closed can deny traffic in the caller's own sidecar. */
function checkOutbound(snapshot: Snapshot, caller: Pod, { port, servicePort }: Target): Explanation | undefined {
  if (proxyTypeOf(caller) !== 'sidecar') return undefined;
  const request = { sourceIp: '', destinationIp: '', destinationPort: servicePort?.port ?? port ?? 0 };
  const { outboundAuthorization } = securityConfigFor(snapshot, workloadOf(caller));
  const [reason] = authorize(outboundAuthorization, request).reasons;
  if (!reason?.source) return undefined;
  const location = inPolicy(snapshot, reason.source);
  return stuck(causes.meshDeniesOutbound({ ...location, caller: caller.metadata.name, reason: reason.message }));
}

function checkTarget(snapshot: Snapshot, caller: Pod, target: Target): Explanation {
  const outboundDenial = checkOutbound(snapshot, caller, target);
  if (outboundDenial) return outboundDenial;

  const { pod, port, servicePort, explicit } = target;
  const server = serverTls(snapshot, pod, port);
  const isGateway = proxyTypeOf(pod) === 'router';
  const acceptsMutual = accepts(server, true);
  const automatic =
    snapshot.mesh.enableAutoMtls && pod.metadata.labels?.[istioLabels.tlsMode] === 'istio' && acceptsMutual;
  const mutual = explicit ? explicit.mode === 'ISTIO_MUTUAL' : Boolean(proxyTypeOf(caller) && servicePort && automatic);
  if (isGateway || accepts(server, mutual)) {
    const denial = server || isGateway ? checkAuthorization(snapshot, caller, target, mutual) : undefined;
    if (denial) return denial;
    const verb = mutual ? 'use' : 'do not use';
    return {
      state: 'ok',
      sentence: `No PeerAuthentication or AuthorizationPolicy rejects them, and they ${verb} mutual TLS.`,
    };
  }

  const accepted = { pod: pod.metadata.name, setting: server };
  const policy = server?.source && inPolicy(snapshot, server.source);
  const serverEvidence = policy?.evidence ?? [containersField(pod)];
  if (explicit) {
    const conflict = tlsModeConflict(explicit.rule, explicit.mode, explicit.address, accepted);
    return stuck({ ...conflict, subject: conflict.object, evidence: [...conflict.evidence, ...serverEvidence] });
  }
  const evidence = [containersField(caller), ...serverEvidence];
  const refusal = { ...policy, instance: pod.metadata.name, server: accepted, evidence };
  return proxyTypeOf(caller)
    ? stuck(causes.meshSendsPlainText({ ...refusal, usesService: Boolean(servicePort) }))
    : stuck(causes.meshClientLacksSidecar({ ...refusal, injection: injectionOf(snapshot, caller) }));
}

function targetsOf(snapshot: Snapshot, caller: Pod, service: Service, subsetName?: string): Target[] {
  const rules = proxyTypeOf(caller) ? rulesFor(snapshot, service, workloadOf(caller)) : [];
  const rule = rules.find(({ spec }) => spec?.trafficPolicy) ?? rules[0];
  const subset = rules.flatMap(({ spec }) => spec?.subsets ?? []).find(({ name }) => name === subsetName);
  if (subsetName && !subset) return [];
  return podsBehind(snapshot, service, subset?.labels).flatMap((pod) =>
    portPairs(service, pod).map((ports) => {
      const mode = clientTls(rule, ports.servicePort.port, subset?.trafficPolicy);
      const address = `${service.metadata.name}:${ports.servicePort.port}`;
      const explicit = rule && mode ? { rule, mode, address } : undefined;
      return { pod, ...ports, explicit };
    }),
  );
}

function checkDestination(
  snapshot: Snapshot,
  caller: Pod,
  routes: VirtualService,
  destination: RouteDestination,
): Explanation[] {
  const name = `VirtualService ${fullName(routes)}`;
  const { hostname, subset, port, path } = destination;
  const fault = [...destinationFaults(snapshot, routes, destination)].find(({ blocking }) => blocking);
  if (fault) return [stuck({ ...fault, subject: fault.object })];

  const service = serviceNamed(snapshot, hostname);
  if (!service?.spec.selector) return [warning(`${name} routes to ${code(hostname)}, which was not checked.`)];
  const targets = targetsOf(snapshot, caller, service, subset).filter(
    ({ servicePort }) => !port || servicePort?.port === port,
  );
  if (targets.length > 0) return targets.map((target) => checkTarget(snapshot, caller, target));
  return [stuck(proxyCauses.proxyHasNoEndpoint({ ...at(routes, path), subset }))];
}

function checkRoutes(snapshot: Snapshot, caller: Pod, routes: VirtualService): Explanation[] {
  const name = `VirtualService ${fullName(routes)}`;
  const outcomes = destinationsOf(routes)
    .filter(({ serves }) => serves)
    .flatMap((destination) => checkDestination(snapshot, caller, routes, destination));
  if (routes.spec?.http?.some(({ route, fault }) => !route || fault?.abort)) {
    outcomes.push(warning(`${name} may abort, redirect, delegate or respond to a request itself.`));
  }
  return outcomes;
}

function combine(outcomes: Explanation[]): Explanation | undefined {
  const failures = outcomes.filter(({ state }) => state === 'stuck');
  const [cause] = failures[0]?.findings ?? [];
  if (cause && failures.length < outcomes.length) {
    return warnOf(causes.meshPartlyFails({ ...effectOf(cause), object: cause.object }));
  }
  return failures[0] ?? outcomes.find((each) => each.warning) ?? outcomes[0];
}

export async function checkServiceConnection(
  reader: ClusterReader,
  caller: Pod,
  service: Service,
): Promise<Explanation | undefined> {
  const snapshot = await readSnapshot(reader);
  const { namespace = '' } = caller.metadata;
  const routes = virtualServiceFor(snapshot, service, namespace);
  const hasSidecar = proxyTypeOf(caller) === 'sidecar';
  // HTTP routes do not apply to TCP ports, and the reverse.
  const applies = service.spec.ports?.some((port) =>
    carriesHttp(port) ? routes?.spec?.http : (routes?.spec?.tcp ?? routes?.spec?.tls),
  );
  const outcomes =
    routes && applies && hasSidecar
      ? checkRoutes(snapshot, caller, routes)
      : targetsOf(snapshot, caller, service).map((target) => checkTarget(snapshot, caller, target));
  const why = combine(outcomes);
  if (why?.state === 'stuck') return why;

  if (routes && applies && !proxyTypeOf(caller)) {
    const [other] = why?.findings ?? [];
    const bypass = {
      object: keyOf(routes),
      evidence: [containersField(caller)],
      because: other && withoutAdvice(other),
    };
    return warnOf(causes.meshRoutesBypassed({ ...bypass, injection: injectionOf(snapshot, caller) }));
  }
  if (!why || !hasSidecar) return why;

  const namespaces = [namespace, snapshot.mesh.rootNamespace];
  const scope = snapshot.sidecars.find(({ metadata }) => namespaces.includes(metadata.namespace ?? ''));
  if (!scope) return why;
  const unchecked = `Whether the Sidecar ${fullName(scope)} hides this host was not checked.`;
  return why.findings ? withFacts(why, unchecked) : { ...why, sentence: `${why.sentence} ${unchecked}` };
}

/** @param ports the pod's TCP ports; empty if they are unknown */
export async function checkPodConnection(
  reader: ClusterReader,
  caller: Pod,
  pod: Pod,
  ports: number[],
): Promise<Explanation | undefined> {
  const snapshot = await readSnapshot(reader);
  // A sidecar knows the pod IP addresses of headless Services.
  const known = snapshot.services
    .filter((service) => service.spec.clusterIP === 'None' && selects(service, pod.metadata))
    .flatMap((service) => targetsOf(snapshot, caller, service))
    .filter((target) => fullName(target.pod) === fullName(pod));
  const checkedPorts = ports.length > 0 ? ports : [known[0]?.port];
  const targets = checkedPorts.map((port) => known.find((each) => each.port === port) ?? { pod, port });
  return combine(targets.map((target) => checkTarget(snapshot, caller, target)));
}
