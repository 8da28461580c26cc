// Finds the Service or pods that a request was sent to, and checks them for faults.

import type { Pod, Service } from '../../api/generated/types.ts';
import { parseIp } from '../../api/util/ip.ts';
import { type ClusterReader, find, keyOf } from '../cluster-reader.ts';
import { explain } from '../diagnose/diagnose.ts';
import { dialFault, serviceAt } from '../diagnose/network/dial.ts';
import { lookupFault } from '../diagnose/network/dns.ts';
import { checkPort, isLoopback, listSocketsCommand } from '../diagnose/network/listeners.ts';
import { selectedPods } from '../diagnose/network/service-selector.ts';
import { interruptionOf } from '../diagnose/pods/interruption.ts';
import type { ProxiedRequest } from '../evidence/proxied-request.ts';
import { attributed, type Finding, type ObjectKey } from '../explanation.ts';
import { type Cause, type Exchange, periodOf } from './model.ts';

export interface Context {
  reader: ClusterReader;
  exchange: Exchange;
  proxied: readonly ProxiedRequest[];
  /** Undefined for the terminal. */
  caller: Pod | undefined;
  /** The user's namespace. */
  home: string;
}
const maxInspectedPods = 4;

export const fromFinding = (found: Finding | undefined, about?: ObjectKey): Cause | undefined =>
  found && { sentence: found.text, fix: found.fix, ...(about && { about }) };

/** The last Service or pod that the request is known to have been sent to. */
export async function backendOf({ reader, exchange, proxied, caller }: Context): Promise<ObjectKey | undefined> {
  const chosenByProxy = proxied.findLast(({ service }) => service)?.service;
  if (chosenByProxy) return chosenByProxy;
  if (caller && isLoopback(exchange.target.address)) return keyOf(caller);
  const service = caller && (await serviceAt(reader, caller, exchange.target.address));
  if (service) return keyOf(service);
  const { kind = '', namespace, name } = exchange.peer ?? {};
  return name ? { kind, namespace, name } : undefined;
}

export async function podsBehind(reader: ClusterReader, key: ObjectKey | undefined): Promise<readonly Pod[]> {
  const object = key && (await find(reader, key));
  if (object?.kind === 'Service') return selectedPods(reader, object as Service);
  return object?.kind === 'Pod' ? [object as Pod] : [];
}

/** The object's own diagnosis. Its recorded failures belong to other requests, so they are left out. */
export async function diagnosisOf(reader: ClusterReader, key: ObjectKey | undefined) {
  const why = key && (await explain(reader, key, { warnings: false }));
  if (!why || why.state === 'ok') return undefined;
  const { facts = [], fix, about = key } = why;
  return {
    sentence: attributed(key, why.sentence),
    facts,
    about,
    ...(fix && { fix }),
  };
}

async function closedPort({ reader, exchange: { peer } }: Context): Promise<Cause | undefined> {
  if (peer?.kind !== 'Pod' || !peer.port) return undefined;
  const pod = await find<Pod>(reader, peer);
  if (!pod) return undefined;
  const port = await checkPort(reader, pod, peer.port, 'TCP');
  if (port?.state !== 'closed') return undefined;
  return {
    sentence: `The pod ${pod.metadata.name} ${port.text}.`,
    fix: { text: port.advice ?? "Use the program's own port.", command: listSocketsCommand(pod) },
    about: keyOf(pod),
  };
}

/** A fault in the objects' configuration that prevents the connection. It needs no connection attempt. */
export async function connectionFault(context: Context): Promise<Cause | undefined> {
  const { reader, exchange, caller } = context;
  const backend = await backendOf(context);
  if (!caller) return (await closedPort(context)) ?? diagnosisOf(reader, backend);
  const fault = await dialFault(reader, caller, exchange.target);
  if (!fault || fault.obstacle === 'service') {
    // The Service's own diagnosis goes on to its pods.
    const deeper = await diagnosisOf(reader, backend);
    if (deeper) return deeper;
  }
  return fromFinding(fault, backend);
}

/** Predicts the fault for a request that could not be sent. */
export async function predictedFault(context: Context): Promise<Cause | undefined> {
  const { reader, exchange, caller } = context;
  const { address } = exchange.target;
  const needsLookup = caller && !parseIp(address) && address !== 'localhost';
  const fault = needsLookup ? await lookupFault(reader, caller, address) : undefined;
  return fromFinding(fault) ?? connectionFault(context);
}

/** What ended the server's process during a request that got no response, or a server error. */
export async function interruption(context: Context): Promise<Cause | undefined> {
  const { reader, exchange, proxied } = context;
  const { response, failure, external } = exchange;
  const mayHaveCrashed = response ? response.status >= 500 : failure?.layer === 'response';
  if (external || proxied.length > 0 || !mayHaveCrashed) return undefined;

  const pods = await podsBehind(reader, await backendOf(context));
  for (const pod of pods.slice(0, maxInspectedPods)) {
    const found = await interruptionOf(reader, pod, periodOf(exchange));
    if (found) return fromFinding(found, keyOf(pod));
  }
  return undefined;
}
