// Checks whether a pod can reach a destination: the Service, the NetworkPolicies on both sides, the mesh and DNS.

import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { conclude, possibleCause } from '../../causes/render.ts';
import { type ClusterReader, find } from '../../cluster-reader.ts';
import type { Explanation, ObjectKey } from '../../explanation.ts';
import { joinSentences } from '../../explanation.ts';
import { redact } from '../../masking/redact.ts';
import { explainPod } from '../pods/pod.ts';
import { meshToPod, meshToService } from './mesh.ts';
import { blockedByPolicy, blockedFromService, stuckOnPolicy, targetPorts } from './policy-check.ts';
import { resolverFault } from './resolver.ts';
import { explainService } from './service.ts';

/** @param to a Pod or a Service */
export async function explainReachability(reader: ClusterReader, from: ObjectKey, to: ObjectKey) {
  const why = await checkReachability(reader, from, to);
  if (!why) return undefined;
  const concluded = conclude(why);
  // The inspector shows only the sentence and the advice.
  const guess = concluded.cause ? undefined : concluded.findings.find(({ basis }) => basis === 'inferred');
  const sentence = joinSentences(concluded.sentence, guess && possibleCause, guess?.text);
  return redact(reader, { ...concluded, sentence, fix: concluded.fix ?? guess?.fix }, to.namespace);
}

async function checkReachability(
  reader: ClusterReader,
  from: ObjectKey,
  to: ObjectKey,
): Promise<Explanation | undefined> {
  const caller = await find<Pod>(reader, from);
  const called = await find<Pod | Service>(reader, to);
  if (!caller || !called) return undefined;
  const service = to.kind === 'Service' ? (called as Service) : undefined;
  const why = await (service ? explainService(reader, service) : explainPod(reader, called as Pod));
  if (why.state !== 'ok') return { ...why, sentence: `${to.kind} ${to.name}: ${why.sentence}`, about: why.about ?? to };
  const blocked = await (service
    ? blockedFromService(reader, caller, service)
    : blockedByPolicy(reader, caller, called as Pod, targetPorts(called as Pod)));
  if (blocked) return stuckOnPolicy(blocked);
  const mesh = await (service
    ? meshToService(reader, caller, service)
    : meshToPod(reader, caller, called as Pod, targetPorts(called as Pod)));
  if (mesh?.state === 'stuck') return mesh;
  const name = to.namespace === from.namespace ? to.name : `${to.name} in ${to.namespace}`;
  const dns = service && (await resolverFault(reader, caller));
  if (dns) return { ...stuckOn(dns), sentence: `It may connect to ${name}, but cannot resolve its name.` };
  const allowed = `No NetworkPolicy blocks its connections to ${name}.`;
  return { ...mesh, state: 'ok', sentence: mesh ? `${allowed} ${mesh.sentence}` : allowed };
}
