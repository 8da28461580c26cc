// Chooses among weighted backends, for HTTP and TCP, and records the choice.

import type { Random } from '../../base/env/random.ts';
import type { Backend, UpstreamCluster } from './model.ts';
import type { RequestRecord } from './request-record.ts';

export function pickBackend(random: Random, backends: readonly Backend[], record: RequestRecord): Backend | undefined {
  const total = backends.reduce((sum, { weight }) => sum + weight, 0);
  let point = random.next() * total;
  const backend = backends.find(({ weight }) => {
    point -= weight;
    return point < 0;
  });
  record.cluster = backend?.cluster;
  if (backend && backends.length > 1) {
    const message = `Destination ${backends.indexOf(backend) + 1} of ${backends.length} was chosen at random, with weight ${backend.weight} of ${total}.`;
    record.decisions.push({ type: 'destination', source: backend.source, message });
  }
  return backend;
}

export function recordCluster(record: RequestRecord, { name, service, source, tls }: UpstreamCluster): void {
  record.service = service;
  if (source?.kind === 'DestinationRule') {
    // Istio's cluster names have the form "direction|port|subset|host".
    const [, , subset] = name.split('|');
    const message = subset ? `The subset ${subset} selects the endpoints.` : 'A DestinationRule applies to this host.';
    record.decisions.push({ type: 'destination', source, message });
  }
  if (tls?.source && tls.mode !== 'AUTO')
    record.decisions.push({ type: 'tls', source: tls.source, message: `The client's TLS mode is ${tls.mode}.` });
}
