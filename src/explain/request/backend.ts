// Finds the Service or pods that a request was sent to, and checks them for faults.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import type { Pod, Service } from '../../kubernetes/api/generated/types.ts';
import { parseIp } from '../../kubernetes/api/util/ip.ts';
import { withFindings } from '../causes/ranking.ts';
import { argsOf, type ClusterReader, find, keyOf } from '../cluster-reader.ts';
import { dialFault, serviceAt } from '../diagnose/network/dial.ts';
import { lookupFault } from '../diagnose/network/dns.ts';
import { isLoopback, portFault } from '../diagnose/network/listeners.ts';
import { selectedPods } from '../diagnose/network/service-selector.ts';
import { interruptionOf } from '../diagnose/pods/restarts.ts';
import type { ProxiedRequest } from '../evidence/proxied-request.ts';
import type { ObjectKey } from '../explanation.ts';
import { type Analysis, type Exchange, explainedBy, periodOf } from './model.ts';
import { diagnosisOf } from './named-objects.ts';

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

/** The `why` command that repeats a request. */
export function commandFor({ exchange, caller }: Context, url: string): string {
  const { hostname, host } = new URL(exchange.url);
  const { authority, target } = exchange;
  const words = ['why', shellQuote(url)];
  if (authority !== host) words.push('-H', shellQuote(`Host: ${authority}`));
  if (target.address !== hostname) words.push('--resolve', shellQuote(`${hostname}:${target.port}:${target.address}`));
  if (caller) words.push('--from', argsOf(caller));
  return words.join(' ');
}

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

/** The pod that got the request or, if that is not known, the running pods that may have. */
export async function serversOf(context: Context): Promise<readonly Pod[]> {
  const { reader, exchange, proxied } = context;
  const pods = await podsBehind(reader, await backendOf(context));
  const upstreams = proxied.flatMap(({ upstream }) => upstream?.split(':')[0] ?? []);
  const server = pods.find(
    ({ metadata, status }) =>
      upstreams.includes(status?.podIP ?? '') ||
      (exchange.peer?.kind === 'Pod' && metadata.name === exchange.peer.name),
  );
  return server ? [server] : pods.filter(({ status }) => status?.phase === 'Running');
}

async function closedPort({ reader, exchange: { peer } }: Context): Promise<Analysis | undefined> {
  if (peer?.kind !== 'Pod' || !peer.port) return undefined;
  const pod = await find<Pod>(reader, peer);
  if (!pod) return undefined;
  const closed = await portFault(reader, pod, peer.port);
  return closed && explainedBy(closed, keyOf(pod));
}

/** A fault in the objects' configuration that prevents the connection. It needs no connection attempt. */
export async function connectionFault(context: Context): Promise<Analysis | undefined> {
  const { reader, exchange, caller } = context;
  const backend = await backendOf(context);
  if (!caller) return (await closedPort(context)) ?? diagnosisOf(reader, backend);
  const fault = await dialFault(reader, caller, exchange.target);
  if (!fault || fault.obstacle === 'service') {
    // The Service's own diagnosis goes on to its pods.
    const deeper = await diagnosisOf(reader, backend);
    if (deeper) return deeper;
  }
  if (fault?.basis === 'inferred') {
    const deeper = await diagnosisOf(reader, backend);
    if (deeper) return withFindings(deeper, fault);
  }
  return fault && explainedBy(fault, backend);
}

/** Predicts the fault for a request that could not be sent. */
export async function predictedFault(context: Context): Promise<Analysis | undefined> {
  const { reader, exchange, caller } = context;
  const { address } = exchange.target;
  const needsLookup = caller && !parseIp(address) && address !== 'localhost';
  const fault = needsLookup ? await lookupFault(reader, caller, address) : undefined;
  return fault ? explainedBy(fault) : connectionFault(context);
}

/** What ended the server's process during a request that got no response, or a server error. */
export async function interruption(context: Context): Promise<Analysis | undefined> {
  const { reader, exchange, proxied } = context;
  const { response, failure, external } = exchange;
  const mayHaveCrashed = response ? response.status >= 500 : failure?.layer === 'response';
  if (external || proxied.length > 0 || !mayHaveCrashed) return undefined;

  const pods = await podsBehind(reader, await backendOf(context));
  for (const pod of pods.slice(0, maxInspectedPods)) {
    const found = await interruptionOf(reader, pod, periodOf(exchange));
    if (found) return explainedBy(found, keyOf(pod));
  }
  return undefined;
}
