// Why a pod is as it is: from its end backwards to its beginning, the first thing that is true is the answer.

import type { Container, ContainerStatus, Node, Pod } from '../api/generated/types.ts';
import { explainContainer } from './container.ts';
import { explainDeletion } from './deletion.ts';
import { type Explanation, inNamespace, listed, sentence, span } from './explanation.ts';
import { explainUnscheduled } from './pod-scheduling.ts';
import { probeSays } from './stopped.ts';
import { find, type World } from './world.ts';

/** How long a program may take until it listens. */
const startingMs = 30_000;

export async function explainPod(world: World, pod: Pod): Promise<Explanation> {
  const { spec, status = {} } = pod;
  if (pod.metadata.deletionTimestamp) return explainLeaving(world, pod);
  if (status.phase === 'Succeeded')
    return { state: 'well', sentence: 'It has done its work: its containers ended with code 0.' };
  if (status.phase === 'Failed') return explainFailed(world, pod);
  if (!spec.nodeName) return explainUnscheduled(world, pod);
  const node = await find<Node>(world, { kind: 'Node', name: spec.nodeName });
  const alive = node?.status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
  if (!alive)
    return {
      state: 'waiting',
      sentence: node
        ? `Its node ${spec.nodeName} does not answer, so nobody knows how it is. If the node stays away, the pod is replaced after five minutes.`
        : `Its node ${spec.nodeName} is gone; the pod will be removed.`,
      ...(node ? { about: { kind: 'Node', name: spec.nodeName } } : {}),
    };
  for (const [container, state, who] of containersOf(pod)) {
    const found = await explainContainer(world, { pod, spec: container, status: state, who });
    if (found) return found;
  }
  return explainReadiness(world, pod);
}

/** Containers with their states, in the order in which they are started; init containers only while they matter. */
function containersOf(pod: Pod): [Container, ContainerStatus, string][] {
  const { spec, status = {} } = pod;
  const join = (specs: readonly Container[], states: readonly ContainerStatus[], who: (name: string) => string) =>
    specs.flatMap((container): [Container, ContainerStatus, string][] => {
      const state = states.find(({ name }) => name === container.name);
      return state ? [[container, state, who(container.name)]] : [];
    });
  const init = join(
    spec.initContainers ?? [],
    status.initContainerStatuses ?? [],
    (name) => `Its init container \`${name}\``,
  );
  const main = join(spec.containers, status.containerStatuses ?? [], (name) =>
    spec.containers.length === 1 ? 'It' : `Its container \`${name}\``,
  );
  const pending = init.filter(([, state]) => state.state?.terminated?.exitCode !== 0 && !state.ready);
  // the others wait for the first init container that has not ended
  return pending.length > 0 ? pending.slice(0, 1) : main;
}

async function explainReadiness(world: World, pod: Pod): Promise<Explanation> {
  const { spec, status = {} } = pod;
  const running = status.initContainerStatuses?.find(({ state, ready }) => state?.running && !ready);
  const { name, namespace = 'default' } = pod.metadata;
  const sidecar = spec.initContainers?.find((each) => each.name === running?.name)?.restartPolicy === 'Always';
  const line = running && (await world.lastLine(namespace, name, running.name, false));
  if (running)
    return {
      state: 'waiting',
      sentence: `${
        sidecar
          ? `Its sidecar \`${running.name}\` runs, but has not passed its probe.`
          : `Its init container \`${running.name}\` is still at work; the others start when it has ended.`
      }${line ? ` Its last line is \`${line}\`.` : ''}`,
      mend: {
        words: 'See what it waits for.',
        command: `kubectl logs ${pod.metadata.name}${inNamespace(pod.metadata.namespace)} -c ${running.name}`,
      },
    };
  for (const container of spec.containers) {
    const state = status.containerStatuses?.find(({ name }) => name === container.name);
    if (!state || state.ready || state.state?.terminated) continue;
    const who = spec.containers.length === 1 ? 'It' : `Its container \`${container.name}\``;
    const kind = container.startupProbe && !state.started ? 'Startup' : 'Readiness';
    const probe = kind === 'Startup' ? container.startupProbe : container.readinessProbe;
    const says = await probeSays(world, pod, container.name, kind);
    const started = state.state?.running?.startedAt;
    const age = started ? world.now - Date.parse(started) : 0;
    if (!says)
      return {
        state: 'waiting',
        sentence: `${who} runs since ${span(age)}; its ${kind.toLowerCase()} probe has not succeeded yet.`,
      };
    const port = probe?.httpGet?.port ?? probe?.tcpSocket?.port;
    const open = (container.ports ?? []).map((each) => each.containerPort);
    const hint =
      typeof port === 'number' && open.length > 0 && !open.includes(port)
        ? ` It asks port ${port}, and the container says that it listens on ${listed(open.map(String))}.`
        : '';
    if (!hint && age < startingMs && /connection refused/.test(says))
      return { state: 'waiting', sentence: `${who} runs since ${span(age)}, and does not listen on its port yet.` };
    return {
      state: 'stuck',
      sentence: `${who} runs, but gets no traffic, because its ${kind.toLowerCase()} probe fails: ${sentence(says)}${hint}`,
      mend: { words: `Make the ${kind.toLowerCase()}Probe ask what the program answers.` },
    };
  }
  const gate = spec.readinessGates?.find(
    ({ conditionType }) => status.conditions?.find(({ type }) => type === conditionType)?.status !== 'True',
  );
  if (gate)
    return {
      state: 'stuck',
      sentence: `Its containers are ready, but the readiness gate \`${gate.conditionType}\` is not: somebody has to set that condition.`,
    };
  // those that ended otherwise, or are started again, were told of before
  const ended = (status.containerStatuses ?? [])
    .filter(({ state }) => state?.terminated)
    .map(({ name }) => `\`${name}\``);
  if (ended.length > 0)
    return {
      state: 'well',
      sentence: `Its ${ended.length === 1 ? 'container' : 'containers'} ${listed(ended)} ended with code 0${ended.length < spec.containers.length ? `; the others still run on ${spec.nodeName}` : ''}.`,
    };
  const restarts = (status.containerStatuses ?? []).reduce((sum, each) => sum + (each.restartCount ?? 0), 0);
  return {
    state: 'well',
    sentence: `It runs on ${spec.nodeName} and is ready${restarts > 0 ? `, after ${restarts} ${restarts === 1 ? 'restart' : 'restarts'}` : ''}.`,
  };
}

const rejected = 'Pod was rejected: ';

/** A node checks for itself what it is given, and a pod that it turns away is not tried elsewhere. */
function explainRejected({ metadata, spec, status }: Pod, message: string): Explanation {
  const sysctl = /forbidden sysctl: "(.+)" not allowlisted/.exec(message)?.[1];
  const why =
    status?.reason === 'PodOSNotSupported'
      ? `it is for ${spec.os?.name}, and all nodes here run Linux.`
      : sysctl
        ? `it sets the sysctl \`${sysctl}\`, which is not among those that are safe for the other pods of a node.`
        : sentence(message.slice(rejected.length));
  const owner = metadata.ownerReferences?.find(({ controller }) => controller)?.kind;
  const again =
    owner === 'ReplicaSet' ? ' Its ReplicaSet makes another for each that is turned away, without end.' : '';
  return { state: 'stuck', sentence: `${spec.nodeName} turned it away: ${why}${again}`, facts: [message] };
}

async function explainFailed(world: World, pod: Pod): Promise<Explanation> {
  const { reason, message } = pod.status ?? {};
  if (reason === 'Evicted')
    return {
      state: 'stuck',
      sentence: `Its node put it out: ${sentence(message ?? 'it was short of resources')}`,
      mend: { words: 'Give the pod requests that are true, so that it lands where there is room.' },
    };
  if (reason === 'DeadlineExceeded')
    return { state: 'stuck', sentence: 'It ran longer than its activeDeadlineSeconds allow, and was ended.' };
  if (message?.startsWith(rejected)) return explainRejected(pod, message);
  for (const [container, state, who] of containersOf(pod)) {
    const found = await explainContainer(world, { pod, spec: container, status: state, who });
    if (found) return { ...found, state: 'stuck' };
  }
  return { state: 'stuck', sentence: sentence(message ?? `It has failed${reason ? ` (${reason})` : ''}`) };
}

async function explainLeaving(world: World, pod: Pod): Promise<Explanation> {
  const held = explainDeletion(pod);
  if (held) return held;
  const node = await find<Node>(world, { kind: 'Node', name: pod.spec.nodeName ?? '' });
  const answers = node?.status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
  if (pod.spec.nodeName && !answers)
    return {
      state: 'stuck',
      sentence: `It was deleted, but its node ${pod.spec.nodeName} does not answer, so nobody can say that its containers have ended. It goes when the node is back.`,
      mend: {
        words: 'Start the node again, or remove the pod by force if the node is gone for good.',
        command: `kubectl delete pod ${pod.metadata.name}${inNamespace(pod.metadata.namespace)} --grace-period=0 --force`,
      },
    };
  const left = Date.parse(pod.metadata.deletionTimestamp ?? '') - world.now;
  return {
    state: 'waiting',
    sentence: `It was deleted and is ending: its containers have been asked to stop${left > 0 ? ` and are killed in ${span(left)} at the latest` : ''}.`,
  };
}
