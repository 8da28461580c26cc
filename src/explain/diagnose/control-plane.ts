// Diagnoses cluster-wide problems: an outage of the control plane, or a component that was never set up.

import { loadModule } from '../../base/env/load-module.ts';
import type { Cause } from '../causes/cause.ts';
import { stuckOn } from '../causes/ranking.ts';
import type { ClusterReader, Process } from '../cluster-reader.ts';
import type { Explanation } from '../explanation.ts';
import { apiOutageOf, type Outage, outagesOf, unavailability } from '../faults/outages.ts';
import { isDead, withRole } from '../faults/state.ts';
import { controlPlaneCauses, effectsOfAbsence } from './control-plane-causes.ts';
import { processStates } from './process-states.ts';

/** Why a process is not running, if a static pod runs it. */
async function staticPodCause(reader: ClusterReader, process: Process): Promise<Cause | undefined> {
  const host = await reader.hostOf?.(process.name);
  if (!host) return undefined;
  const { explainStaticPod, withStoppedService } = await loadModule(() => import('./static-pod.ts'));
  const own = await explainStaticPod(host, process, reader.processes);
  return process.state === 'absent' ? own : withStoppedService(reader, host, own);
}

/** Why the processes of an outage are unavailable. For a static pod that does not run, it reads the node. */
async function deepestCause(reader: ClusterReader, { because }: Outage): Promise<Cause> {
  const process = reader.processes.find((each) => each.name === because.culprits[0]?.name && isDead(each));
  if (!process || process.membership?.unstarted.includes(process.name)) return because;
  const cause = await staticPodCause(reader, process);
  return cause ? { ...cause, evidence: [...cause.evidence, ...because.evidence] } : because;
}

/** For an object that waits for a stopped process. */
export async function explainStopped(reader: ClusterReader, process: Process, sentence: string): Promise<Explanation> {
  const cause = (await staticPodCause(reader, process)) ?? unavailability(reader, [process]);
  return { state: 'stuck', sentence, findings: [cause] };
}

/** Undefined unless no controller manager can work. `effect` is what that means for an object. */
export async function explainStoppedManager(reader: ClusterReader, effect: string): Promise<Explanation | undefined> {
  const managers = reader.processes.filter(({ role }) => role === 'kube-controller-manager');
  if (managers[0] && managers.every(({ state }) => state === 'absent' || isDead({ state })))
    return explainStopped(reader, managers[0], `${effect}: no controller manager is running.`);
  const outage = outagesOf(reader).find(({ role }) => role === 'kube-controller-manager');
  const sentence = `${effect}: no controller manager is available.`;
  return outage && { state: 'stuck', sentence, findings: [outage.because] };
}

const explainOutage = async (reader: ClusterReader, outage: Outage) =>
  stuckOn({ ...outage, because: await deepestCause(reader, outage) });

/** The most severe outage of the control plane, if any. */
export async function diagnoseControlPlane(reader: ClusterReader): Promise<Explanation | undefined> {
  const [outage] = outagesOf(reader);
  return outage && explainOutage(reader, outage);
}

/** Why the API server cannot serve requests, if it or etcd is unavailable or was never set up. It makes no API request. */
export async function explainApiOutage(reader: ClusterReader): Promise<Explanation | undefined> {
  const outage = apiOutageOf(reader);
  if (outage) return explainOutage(reader, outage);
  return explainAbsence(reader.processes.filter(({ role }) => role === 'etcd' || role === 'kube-apiserver'));
}

/** The first component that kubeadm has set up on no node. */
export function explainAbsence(processes: readonly Process[]): Explanation | undefined {
  for (const [component, sentence] of Object.entries(effectsOfAbsence)) {
    const all = processes.filter(({ role }) => role === component);
    if (all.length === 0 || withRole(all, component).length > 0) continue;
    const cause = controlPlaneCauses.componentSetUpNowhere({ evidence: [processStates(all)] });
    return { state: 'waiting', sentence, findings: [cause] };
  }
  return undefined;
}
