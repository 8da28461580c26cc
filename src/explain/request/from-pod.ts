// Condenses the packet trace of a request from a pod into its steps.

import type { Hop, PacketPath } from '../packet-path/model.ts';
import type { Exchange, Failure, Step } from './model.ts';

const layers: Partial<Record<Hop['kind'], Step['layer']>> = { service: 'service', policy: 'policy' };
/** A drop inside a node may be inferred from a missing record. One between nodes is always recorded. */
const betweenNodes: readonly Hop['kind'][] = ['switch', 'router'];

function dnsStep({ hops, client, summary }: PacketPath): Step[] {
  const lookups = hops.filter(({ kind }) => kind === 'lookup');
  const last = lookups.at(-1);
  if (!last) return [];
  if (client?.address) return [{ layer: 'dns', text: last.description }];
  return [{ layer: 'dns', text: summary, failed: true }];
}

function describeArrival(hop: Hop, address: string | undefined): string {
  if (hop.kind === 'proxy') {
    const proxy = hop.isSidecar ? "the pod's sidecar" : 'kube-proxy';
    return `The connection to ${address} is redirected to ${proxy}.`;
  }
  const destination = hop.packet ? `, at ${hop.packet.destination}` : '';
  return `Connected to ${hop.label} on ${hop.node}${destination}.`;
}

function connectionSteps({ hops, client }: PacketPath, server: Hop | undefined, drop: Hop | undefined): Step[] {
  const { address, connected, status, tlsFailure } = client ?? {};
  // The tracer reports a TLS or HTTP error as a refusal by the server, although the connection worked.
  const hasFailed = (hop: Hop) => hop.failure && hop.failure !== 'unknown' && !(connected && hop === server);

  const steps: Step[] = [];
  for (const hop of hops) {
    if (hop.phase === 'dns') continue;
    const layer = layers[hop.kind];
    if (hop === drop || (hasFailed(hop) && !tlsFailure && !status)) {
      steps.push({ layer: layer ?? 'connect', text: hop.description, failed: true });
    } else if (hop.phase === 'request' && layer) {
      steps.push({ layer, text: hop.description });
    } else if (hop === server && connected) {
      steps.push({ layer: 'connect', text: describeArrival(hop, address) });
    }
  }
  return steps;
}

function failedLayer(client: PacketPath['client']): Failure['layer'] {
  if (!client?.address) return 'dns';
  if (!client.connected) return 'connect';
  return client.tlsFailure ? 'tls' : 'response';
}

function failureOf({ hops, client }: PacketPath): Failure {
  const error = client?.error ?? '';
  const message = error === 'EOF' ? 'The connection was closed without a response' : error;
  const last = hops.at(-1);
  const isLookupLost = last?.phase === 'dns' && last.failure && last.failure !== 'not-found';
  return { layer: failedLayer(client), message, ...(isLookupLost && { unanswered: true }) };
}

export function observedIn(
  path: PacketPath,
): Pick<Exchange, 'steps' | 'peer' | 'response' | 'failure' | 'drop' | 'notes'> {
  const { hops, client } = path;
  const { status, location, body } = client ?? {};
  const request = hops.filter(({ phase }) => phase === 'request');
  // The first hop is the client's own pod.
  const server = request.length > 1 ? request.findLast(({ kind }) => kind === 'pod' || kind === 'proxy') : undefined;
  const drop = hops.find(({ kind, failure }) => failure === 'dropped' && betweenNodes.includes(kind));
  const pod = server?.kind === 'pod' ? server.objects?.find(({ kind }) => kind === 'Pod') : undefined;
  return {
    ...(drop && { drop }),
    steps: [...dnsStep(path), ...connectionSteps(path, server, drop)],
    ...(pod && { peer: pod }),
    // The headers may arrive although the body is lost.
    ...(status && !drop ? { response: { status, location, body } } : { failure: failureOf(path) }),
    // The proxies' own records continue where the packets end.
    notes: path.notes.filter((note) => !path.sidecarNotes?.includes(note)),
  };
}
