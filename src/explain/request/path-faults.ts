// The injected faults on a request's path. They break it long before any object's status shows them.

import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import type { Cause } from '../causes/cause.ts';
import { causeIn, withFindings } from '../causes/ranking.ts';
import { type ClusterReader, find, keyOf } from '../cluster-reader.ts';
import type { ObjectKey } from '../explanation.ts';
import { type ActiveFault, activeFaults } from '../faults/active-faults.ts';
import { faultCauses } from '../faults/fault-causes.ts';
import { healthOf, isOfFault } from '../faults/fault-rules.ts';
import { faultRecord } from '../faults/outages.ts';
import { type FaultState, type Machines, separates } from '../faults/state.ts';
import { causesOf } from '../rules/rule.ts';
import { backendOf, type Context, podsBehind, serversOf } from './backend.ts';
import type { Analysis } from './model.ts';
import { continuedBy } from './named-objects.ts';
import { requestCauses } from './request-causes.ts';

type Path = { caller: Pod | undefined; server: Pod };

/** A pod still reaches a node that is cut off only from the API servers. */
function blocks(state: FaultState, fault: Pick<ActiveFault, 'cuts'> & { nodes: readonly string[] }, path: Path) {
  const { nodeName: to = '' } = path.server.spec;
  const from = path.caller?.spec.nodeName;
  return from && fault.cuts ? separates(state, fault.cuts, from, to) : fault.nodes.includes(to);
}

/** Whether a request may never have reached its server, or its response the client. */
function mayBeLost({ exchange: { failure, external }, proxied }: Context): boolean {
  if (external) return false;
  if (failure) return failure.layer === 'connect' || (failure.layer !== 'dns' && Boolean(failure.unanswered));
  return proxied.some(({ failedBy, status, upstream }) => failedBy === 'proxy' && upstream && status >= 502);
}

/** The faults that keep a request from pods which still count as ready. */
export async function faultsOnPath(context: Context): Promise<Cause[]> {
  const { reader, caller } = context;
  const backend = mayBeLost(context) ? await backendOf(context) : undefined;
  if (!backend) return [];
  const health = await healthOf(reader);
  const pods = (await serversOf(context)).filter(isReady);
  const blocking = health.faults.filter((fault) =>
    pods.some((server) => blocks(reader.faults, fault, { caller, server })),
  );
  const onNodes = await causesOf(reader, 'faultSubject', {
    // The causes for a Service name its pods.
    kind: 'Service',
    name: backend.name,
    pods,
    why: { state: 'ok', sentence: '' },
    health: { ...health, faults: blocking },
  });
  const unavailable = onNodes.filter(faultCauses.podsOnUnavailableNode.is);
  return unavailable.length > 0 ? unavailable : blocking;
}

export async function withFaultsOnPath(context: Context, found: Analysis): Promise<Analysis> {
  const [fault, ...others] = await faultsOnPath(context);
  const own = causeIn(found);
  if (!fault || (own && isOfFault(own))) return found;
  const analysis = { sentence: '', findings: [fault, ...others], about: await backendOf(context) };
  if (!own) return analysis;
  // A proxy's error follows from the fault. A defect such as a denying policy remains after it.
  if (context.exchange.response) return continuedBy(own, { ...analysis, about: undefined });
  return withFindings(found, { ...fault, relevance: 'onPath' });
}

/** A fault that blocked the path to `backend` when the cluster was as in `then`, and has ended since. */
export async function endedFault(
  reader: ClusterReader,
  then: Machines,
  backend: ObjectKey,
  from: ObjectKey | undefined,
): Promise<Cause | undefined> {
  const current = activeFaults(reader);
  const ended = activeFaults(then).filter(
    ({ name, how }) => !current.some((now) => now.name === name && now.how === how),
  );
  if (ended.length === 0) return undefined;
  const caller = from && (await find<Pod>(reader, from));
  const servers = await podsBehind(reader, backend);
  for (const fault of ended) {
    const server = servers.find((each) => blocks(then.faults, fault, { caller, server: each }));
    if (!server) continue;
    const { name, how } = fault;
    const evidence = [faultRecord(fault)];
    return requestCauses.faultOnPathThen({ object: keyOf(server), name, how, evidence, resolved: true });
  }
  return undefined;
}
