// Evidence from the nodes' records of dialled addresses. These have no outcome, so an attempt counts as a failure only
// if something blocks it now, and a fix clears it.

import { dateBefore } from '../../base/lib/async/date-steps.ts';
import type { Node, Pod } from '../../kubernetes/api/generated/types.ts';
import type { ConnectionAttempt } from '../../kubernetes/cri/inspection.ts';
import { ranked } from '../causes/ranking.ts';
import type { ClusterReader } from '../cluster-reader.ts';
import { addressesOf, dialFault, dialLoss, nodePortAt, serviceAt } from '../diagnose/network/dial.ts';
import { proxyTypeOf } from '../diagnose/network/mesh.ts';
import { lostQueries, resolverFault } from '../diagnose/network/resolver.ts';
import { servicesSelecting } from '../diagnose/network/service-selector.ts';
import { code } from '../explanation.ts';
import type { EvidenceSource, RecordedFailure, Subject } from './evidence.ts';
import { podAt, podSample, servicesOf } from './subject.ts';

/** Older attempts at an unknown address are ignored: it may have belonged to a working pod or Service at the time. */
const unknownAddressMs = 120_000;
const maxAttempts = 8;
const dnsPort = 53;
/** A pod that was created this long after an attempt only inherited the caller's IP address. */
const creationToleranceMs = 10_000;

interface Dial {
  caller: Pod | undefined;
  attempt: ConnectionAttempt;
}

async function explainDial(reader: ClusterReader, { caller, attempt }: Dial, standIn: Pod): Promise<RecordedFailure[]> {
  const { address, port, ageMs } = attempt;
  const time = dateBefore(ageMs, reader.instant);
  const who = caller ? `The pod ${caller.metadata.name}` : 'A pod that no longer runs';
  if (port === dnsPort) {
    const cause = caller && ((await resolverFault(reader, caller)) ?? (await lostQueries(reader, caller)));
    // A pod may use another resolver on purpose.
    const isBlocked = cause && cause.obstacle !== 'resolver';
    return isBlocked ? [{ source: 'dns', text: `${who} sent DNS queries to ${address}.`, time, cause }] : [];
  }

  const service = (await serviceAt(reader, caller ?? standIn, address)) ?? (await nodePortAt(reader, attempt))?.service;
  const target = service ?? (await podAt(reader, address));
  const isStale = target ? Date.parse(target.metadata.creationTimestamp ?? '') > time : ageMs > unknownAddressMs;
  if (isStale) return [];
  // The labels of a caller that is gone are unknown. A backend stands in for it: no policy blocks a pod from itself.
  if (!caller && proxyTypeOf(standIn)) return [];
  const fault = await dialFault(reader, caller ?? standIn, attempt);
  const loss = caller && (await dialLoss(reader, caller, attempt));
  const [cause] = ranked([fault, loss].filter((each) => each !== undefined));
  if (!cause) return [];

  const dialled = `${who} dialled ${address}:${port}`;
  const { namespace, name } = target?.metadata ?? {};
  if (!name) return [{ source: 'connection', text: `${dialled}.`, time, cause }];
  const noun = service ? 'Service' : 'pod';
  const about = { kind: service ? 'Service' : 'Pod', namespace, name };
  return [{ source: 'connection', text: `${dialled}, the ${noun} ${code(name)}.`, time, cause, about }];
}

async function withCaller(reader: ClusterReader, attempt: ConnectionAttempt & { source: string }): Promise<Dial> {
  const pod = await podAt(reader, attempt.source);
  const created = Date.parse(pod?.metadata.creationTimestamp ?? '');
  const isNewer = created > dateBefore(attempt.ageMs - creationToleranceMs, reader.instant);
  return { caller: isNewer ? undefined : pod, attempt };
}

/** Connections to the subject's pods, and to the Services that it is or routes to. */
async function inbound(reader: ClusterReader, subject: Subject): Promise<Dial[]> {
  const own = await servicesOf(reader, subject);
  const candidates = own.length > 0 ? own : await servicesSelecting(reader, subject.pods);
  // An ingress controller dials the pods, so a client of the Service bypasses the Ingress.
  const services = subject.kind === 'Ingress' ? [] : candidates;
  const nodePorts = new Set(services.flatMap(({ spec }) => spec.ports ?? []).map(({ nodePort }) => nodePort));
  const nodes = nodePorts.size > 0 ? await reader.list<Node>('Node') : [];
  const nodeAddresses = new Set(nodes.flatMap(({ status }) => status?.addresses ?? []).map(({ address }) => address));
  const addressable = subject.pods.filter(({ spec, status }) => !spec.hostNetwork && status?.phase === 'Running');
  const addresses = new Set([...services.flatMap(addressesOf), ...addressable.map(({ status }) => status?.podIP)]);
  const isInbound = ({ address, port }: ConnectionAttempt) =>
    addresses.has(address) || (nodeAddresses.has(address) && nodePorts.has(port));

  const pods = await reader.list<Pod>('Pod');
  const byNode = Map.groupBy(pods, ({ spec }) => spec.nodeName);
  const attempts = await Promise.all([...byNode.values()].map(([pod]) => pod && reader.nodeConnections(pod)));
  const inboundAttempts = attempts.flatMap((each) => each ?? []).filter(isInbound);
  return Promise.all(inboundAttempts.map((attempt) => withCaller(reader, attempt)));
}

export const connectionEvidence: EvidenceSource = async (reader, subject) => {
  const pods = podSample(subject);
  const recorded = await Promise.all(pods.map((pod) => reader.connections(pod)));
  const [standIn] = pods;
  if (!standIn || !recorded.some(Boolean)) return { failures: [], checked: [] };

  const outboundDials = pods.flatMap((caller, i): Dial[] =>
    (recorded[i] ?? []).map((attempt) => ({ caller, attempt })),
  );
  const inboundDials = await inbound(reader, subject);
  const newest = (dials: Dial[]) => dials.sort((a, b) => a.attempt.ageMs - b.attempt.ageMs).slice(0, maxAttempts);
  const failures = await Promise.all(
    [...newest(outboundDials), ...newest(inboundDials)].map(async (dial) => {
      const found = await explainDial(reader, dial, standIn);
      // The stand-in's own policies say nothing about the real caller.
      const applicable = found.filter(({ cause }) => dial.caller || cause?.obstacle !== 'policy');
      return applicable.map((failure) => ({ ...failure, outbound: outboundDials.includes(dial) }));
    }),
  );

  const withoutDns = outboundDials.filter(({ attempt }) => attempt.port !== dnsPort);
  const isServer = (await servicesOf(reader, subject)).length > 0;
  return {
    failures: failures.flat(),
    checked: ['connections'],
    traffic: isServer ? inboundDials.length : inboundDials.length + withoutDns.length,
  };
};
