// Records each client's latest queries, as evidence for diagnoses. Successes count too: they show which failures were
// only steps of a search path.

import type { Clock } from '../../base/env/clock.ts';
import { serveFetch } from '../../base/lib/http/fetch-server.ts';
import { setNewest } from '../../base/lib/set-newest.ts';
import { firstTracePort, type Lookup, lookupsPort } from '../../kubernetes/api/endpoints/failures.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import type { Question } from './message.ts';

const limit = 512;

type RecordLookup = (question: Question, code: string, sourcePort?: number) => void;

export async function serveLookups(clock: Clock, host: Pick<ContainerHost, 'accept'>): Promise<RecordLookup> {
  const lookups = new Map<string, Lookup>();
  await host.accept(
    lookupsPort,
    (connection) => void serveFetch(clock, connection, async () => Response.json([...lookups.values()])),
    // Other pods must not learn what a pod looks up. Port forwarding reaches localhost, and is authorized.
    { address: '127.0.0.1' },
  );
  return ({ from, name, type }, code, sourcePort = 0) => {
    // The queries of a diagnosis are not the pod's own.
    if (sourcePort >= firstTracePort) return;
    // A forwarder may fail AAAA queries alone, and reverse lookups fail routinely.
    if (from && (type === 'A' || type === 'SRV'))
      setNewest(lookups, `${from} ${name}`, { from, name, code, time: clock.now() }, limit);
  };
}
