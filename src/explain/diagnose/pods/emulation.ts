// Diagnoses for amd64 images: the offer to emulate them, and probes that allow too little time for emulation.

import { emulationName, emulationOff, emulatorUnavailable } from '../../../api/emulation.ts';
import type { Container, Pod, Probe } from '../../../api/generated/types.ts';
import { getControllerOf } from '../../../client/controller/owner-references.ts';
import { argsOf, type ClusterReader } from '../../cluster-reader.ts';
import { code, type Explanation, type Finding, type Fix, shellQuote } from '../../explanation.ts';
import { workloadsOf } from '../workloads/pod-template.ts';
import type { ContainerOf } from './container.ts';
import type { ProbeFailure, ProbeKind } from './probes.ts';

/** Only a large program takes longer to start under emulation. */
export const emulatedStartupMs = 120_000;
const startupProbeTiming = { periodSeconds: 5, failureThreshold: 60 };
const dockerHost =
  'Large programs, such as Python or Node.js, take minutes to start under emulation: run those on a Docker host.';

/** The offer is short, so that its Run button is in view in a low window. */
export const enableEmulation: Fix = {
  text: 'Turn on emulation, which is slow.',
  command: `addons enable ${emulationName}`,
  outsidePod: true,
};

/** Undefined unless the kubelet's `message` is about emulation. */
export function explainEmulation({ who }: ContainerOf, image: string, message: string): Explanation | undefined {
  const subject = `${who === 'It' ? 'Its' : `${who}'s`} image ${code(image)}`;
  const facts = [message.replace(/^Back-off pulling image "[^"]*": ErrImagePull: /, '')];
  if (message.includes(emulationOff))
    return {
      state: 'stuck',
      sentence: `${subject} needs amd64 emulation.`,
      facts: [...facts, dockerHost],
      fix: enableEmulation,
    };
  if (!message.includes(emulatorUnavailable)) return undefined;
  return {
    state: 'stuck',
    sentence: `${subject} needs the amd64 emulator, which the node could not download or start. The kubelet retries every 10 s.`,
    facts,
    fix: {
      text: "Check the connection to this page's server. The emulator is downloaded only once.",
      outsidePod: true,
    },
  };
}

/** An exec probe starts a new emulated process each time. */
const enoughTimeout = ({ exec }: Probe) => (exec ? 30 : 10);

/** The probe fields to change, so that the container has five minutes to start and each probe has time to respond. */
function probeChanges(spec: Container): Partial<Container> {
  const changes: Partial<Container> = {};
  for (const field of ['startupProbe', 'livenessProbe', 'readinessProbe'] as const) {
    const probe = spec[field];
    if (probe && (probe.timeoutSeconds ?? 1) < enoughTimeout(probe))
      changes[field] = { timeoutSeconds: enoughTimeout(probe) };
  }
  const { startupProbe, livenessProbe } = spec;
  if (startupProbe) {
    const { periodSeconds = 10, failureThreshold = 3 } = startupProbe;
    if (periodSeconds * failureThreshold < startupProbeTiming.periodSeconds * startupProbeTiming.failureThreshold)
      changes.startupProbe = { ...changes.startupProbe, ...startupProbeTiming };
  } else if (livenessProbe) {
    const { exec, httpGet, tcpSocket, grpc } = livenessProbe;
    const timeoutSeconds = enoughTimeout(livenessProbe);
    changes.startupProbe = { exec, httpGet, tcpSocket, grpc, timeoutSeconds, ...startupProbeTiming };
  }
  return changes;
}

/** Undefined unless the pod belongs to a workload that rolls out changes, and nothing else manages that. */
async function patchCommand(reader: ClusterReader, pod: Pod, spec: Container, changes: Partial<Container>) {
  const owner = (await workloadsOf(reader, pod)).at(-1);
  if (!owner || getControllerOf(owner.metadata) || !/^(?:Deployment|DaemonSet|StatefulSet)$/.test(owner.kind ?? ''))
    return undefined;
  const list = pod.spec.containers.some(({ name }) => name === spec.name) ? 'containers' : 'initContainers';
  const patch = { spec: { template: { spec: { [list]: [{ name: spec.name, ...changes }] } } } };
  return `kubectl patch ${owner.kind?.toLowerCase()} ${argsOf(owner)} -p ${shellQuote(JSON.stringify(patch))}`;
}

/** Adds emulation as the likely cause of a probe that timed out or found nothing listening. */
export async function slowedByEmulation(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  kind: ProbeKind,
  { text, slow }: ProbeFailure,
): Promise<Finding> {
  const effect = slow === 'start' ? 'take 10 s to minutes to start' : 'start and respond much more slowly';
  const observed = text.replace(/ Likely cause: .*?\.(?= The probe|$)/, '');
  const explained = `${observed} Likely cause: it runs under amd64 emulation, where programs ${effect}.`;
  const changes = probeChanges(spec);
  // A failing readiness probe does not interrupt the start, so more time would not help.
  if (Object.keys(changes).length === 0 || (slow === 'start' && kind === 'readiness'))
    return { text: explained, fix: { text: `${dockerHost} Otherwise, check the program's log.`, outsidePod: true } };
  const timeouts = Object.values(changes).flatMap((probe) => (probe as Probe).timeoutSeconds ?? []);
  const steps = [
    changes.startupProbe?.failureThreshold && 'allow five minutes with a startupProbe',
    timeouts.length > 0 && `set timeoutSeconds to ${Math.max(...timeouts)}`,
  ];
  const command = await patchCommand(reader, pod, spec, changes);
  return {
    text: explained,
    fix: {
      text: `Give it more time: ${steps.filter(Boolean).join(', and ')}. ${dockerHost}`,
      ...(command && { command }),
    },
  };
}
