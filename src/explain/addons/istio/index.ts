// The diagnoses of the service mesh: presents the analyzers' messages by object.

import { istioResources, proxyPorts, proxyTypeOf } from '../../../addons/istio/api/index.ts';
import type { Container, Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, type KubeObject, keyOf, podsOf } from '../../cluster-reader.ts';
import { missedByPolicy } from '../../diagnose/network/missed-policy.ts';
import { explainService } from '../../diagnose/network/service.ts';
import { selectedPods } from '../../diagnose/network/service-selector.ts';
import type { Explanation, ObjectKey } from '../../explanation.ts';
import { proxyDiagnoses } from '../proxies/evidence.ts';
import { sameKey } from '../proxies/recorded.ts';
import type { AddonDiagnoses } from '../registry.ts';
import { callerAnalyzer, configAnalyzers, runAnalyzers } from './analyzers.ts';
import { checkPodConnection, checkServiceConnection } from './connection.ts';
import { exposedPort, gatewayServices } from './gateways.ts';
import { requestsInjection } from './injection.ts';
import { meshCauses } from './mesh-causes.ts';
import { fullName, type Message } from './messages.ts';
import { originalProbe, proxyProbeFailure } from './probes.ts';
import { meshRequests } from './requests.ts';
import { kindOf, objectAt, perReader, readSnapshot } from './snapshot.ts';

const istioKinds = Object.values(istioResources).map(kindOf);
const workloadKinds = ['Pod', 'Deployment', 'ReplicaSet', 'StatefulSet', 'DaemonSet', 'Job'];
const sleepProgram = /(^|\/)sleep$/;

const configMessages = perReader(async (reader) => runAnalyzers(await readSnapshot(reader), configAnalyzers));

const appliesTo = ({ object, related = [] }: Message, key: ObjectKey) =>
  [object, ...related].some((each) => sameKey(each, key));

/** Names the message's object, unless that is the one being diagnosed or its words do. */
function withSubject(message: Message, key: ObjectKey): Cause {
  const isNamed = meshCauses.istiodDown.is(message) || (meshCauses.istioCallerOutsideMesh.is(message) && !message.url);
  return isNamed || sameKey(message.object, key) ? message : { ...message, subject: message.object };
}

async function explainBlocked(reader: ClusterReader, object: KubeObject): Promise<Explanation | undefined> {
  const key = keyOf(object);
  const message = (await configMessages(reader)).find((each) => each.blocking && appliesTo(each, key));
  const cause = message && withSubject(message, key);
  return cause && { ...stuckOn(cause), about: cause.subject };
}

const explainConfig = async (reader: ClusterReader, object: KubeObject): Promise<Explanation> =>
  (await explainBlocked(reader, object)) ?? { state: 'ok', sentence: "It is part of the mesh's configuration." };

/** A gateway's closed ports are no fault while no Gateway uses them. */
async function explainGatewayService(reader: ClusterReader, service: Service): Promise<Explanation | undefined> {
  const [pod] = await selectedPods(reader, service);
  if (!pod || proxyTypeOf(pod) !== 'router' || pod.metadata.labels?.['gateway.networking.k8s.io/gateway-name']) {
    return undefined;
  }

  const snapshot = await readSnapshot(reader);
  const used = snapshot.gateways
    .filter((gateway) => gatewayServices(snapshot, gateway).some((each) => fullName(each) === fullName(service)))
    .flatMap(({ spec }) => (spec?.servers ?? []).map((server) => exposedPort(service, server)));
  const ports = service.spec.ports?.filter((port) => port.port === proxyPorts.health || used.includes(port));
  return explainService(reader, { ...service, spec: { ...service.spec, ports } });
}

/** Istio's sample clients have a Service although they serve nothing, which must not occupy the banner. */
async function explainClientService(reader: ClusterReader, service: Service): Promise<Explanation | undefined> {
  const pods = await selectedPods(reader, service);
  const sleeps = ({ command, ports }: Container) => !ports?.length && sleepProgram.test(command?.[0] ?? '');
  if (pods.length === 0 || !pods.every(({ spec }) => spec.containers.every(sleeps))) return undefined;
  return {
    state: 'ok',
    warning: true,
    sentence: 'Its pods only run `sleep`, so connections to it fail. That is harmless if they are only clients.',
  };
}

async function warnings(reader: ClusterReader, { object }: { object: KubeObject }): Promise<Cause[]> {
  const key = keyOf(object);
  const isConfig = istioKinds.includes(key.kind);
  const isWorkload = workloadKinds.includes(key.kind);
  if (!isConfig && !isWorkload && key.kind !== 'Service' && key.kind !== 'ConfigMap') return [];

  const snapshot = await readSnapshot(reader);
  const pods = await podsOf(reader, object);
  const podWithoutProxy = pods.find((pod) => !proxyTypeOf(pod));
  const keys = podWithoutProxy ? [key, keyOf({ ...podWithoutProxy, kind: 'Pod' })] : [key];
  const callers = isConfig
    ? snapshot.pods
    : snapshot.pods.filter((pod) => keys.some((each) => sameKey(each, keyOf(pod))));
  const needsIstiod = isConfig || pods.some(proxyTypeOf) || (isWorkload && requestsInjection(snapshot, object));

  const aboutConfig = await configMessages(reader);
  const aboutCallers = await runAnalyzers({ ...snapshot, pods: callers }, [callerAnalyzer]);
  return [...aboutConfig, ...aboutCallers]
    .filter((message) =>
      meshCauses.istiodDown.is(message) ? needsIstiod : keys.some((each) => appliesTo(message, each)),
    )
    .map((message) => withSubject(message, key));
}

async function missedPolicies(reader: ClusterReader, pods: readonly Pod[]) {
  const { authorizationPolicies, peerAuthentications, requestAuthentications, mesh } = await readSnapshot(reader);
  return Promise.all(
    [...authorizationPolicies, ...peerAuthentications, ...requestAuthentications]
      .filter(({ metadata }) => metadata.namespace !== mesh.rootNamespace)
      .map((policy) => missedByPolicy(reader, policy, policy.spec?.selector?.matchLabels, pods)),
  );
}

export const diagnoses: AddonDiagnoses = {
  byKind: {
    ...Object.fromEntries(istioKinds.map((kind) => [kind, explainConfig])),
    Deployment: (reader, object) => (object.metadata.name === 'istiod' ? explainBlocked(reader, object) : undefined),
    Service: async (reader, service) =>
      (await explainGatewayService(reader, service as Service)) ?? explainClientService(reader, service as Service),
  },
  ...proxyDiagnoses(meshRequests),
  rules: { diagnosedObject: [warnings], runningPods: [missedPolicies] },
  mesh: { checkServiceConnection, checkPodConnection, originalProbe, proxyProbeFailure },
  async candidates(reader) {
    const snapshot = await readSnapshot(reader);
    const blocking = (await configMessages(reader)).filter((each) => each.blocking);
    return [...new Set(blocking.map(({ object }) => objectAt(snapshot, object)))];
  },
};
