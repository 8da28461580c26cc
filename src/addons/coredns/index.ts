// The cluster DNS server, run as the program of a `coredns` container: serves the Corefile on port 53 of its pod. It
// reads Services and endpoints with the pod's token, so revoking its permissions, breaking its Corefile or deleting its
// pods has the real effect. Upstream: coredns.io.
//
// Invariants: an unreadable or invalid Corefile changes nothing; a server block with the `kubernetes` plugin responds
// only after the initial list (earlier queries wait for it during the first five seconds); without such a block the API
// server is not contacted.

import { every, sleep } from '../../base/env/clock.ts';
import type { Env } from '../../base/env/env.ts';
import { heartbeatClock } from '../../base/env/heartbeat.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { isPodTerminal } from '../../kubernetes/api/helpers/phase.ts';
import { endpointSlices, InformerFactory, namespaces, pods, services } from '../../kubernetes/client/index.ts';
import type { ContainerHost, DatagramPort } from '../../kubernetes/cri/hosted-container.ts';
import { nameserversOf } from '../../kubernetes/cri/pod-files.ts';
import { podClient } from '../pod-client.ts';
import { parseCorefile } from './corefile.ts';
import { serveLookups } from './lookups.ts';
import { type DnsResponse, type Question, readQuery, writeAnswer } from './message.ts';
import { serverOf } from './plugins.ts';
import { serveTcp } from './tcp.ts';
import { Upstreams } from './upstreams.ts';

const reloadIntervalMs = 15_000;
const startupTimeoutMs = 5000;
const maxPodLookups = 10;
const podLookupDelayMs = 200;

const notYet: DnsResponse = {
  code: 'SERVFAIL',
  answers: [],
  words: 'waiting for the initial sync with the API server',
};

type Server = { zones: readonly string[]; answer: (question: Question) => Promise<DnsResponse> };

/** The value of `-conf`, or /Corefile. */
export function corefileOf(command: readonly string[]): string {
  const at = command.findIndex((word) => /^--?conf(=|$)/.test(word));
  const path = at < 0 ? undefined : (command[at]?.split('=')[1] ?? command[at + 1]);
  return `/${(path ?? 'Corefile').replace(/^\/+/, '')}`;
}

/** A headless Docker node provides these without a pod. */
export type DnsHost = Pick<ContainerHost, 'command' | 'signal' | 'listen' | 'accept' | 'read' | 'kill' | 'log'>;

/** Resolves once the server listens or has logged why it cannot. Serves until the container exits. */
export async function startCoreDns(env: Env, host: DnsHost | ContainerHost, apiServer: string): Promise<void> {
  const { signal } = host;
  let port: DatagramPort;
  try {
    port = await host.listen(53);
  } catch (error) {
    host.log(`Listen: listen udp :53: ${messageOf(error)}`);
    return;
  }
  const client = await podClient(env, host, apiServer, 'coredns/v1.12.1');
  const logged = new Set<string>();
  const informers = new InformerFactory(env, client, {
    onError: (of, error) => {
      const line = `[ERROR] plugin/kubernetes: Failed to watch ${of.resource}: ${messageOf(error)}`;
      if (!logged.has(line)) host.log(line);
      logged.add(line);
    },
  });
  const objects = {
    namespaces: informers.of(namespaces).lister,
    services: informers.of(services).lister,
    slices: informers.of(endpointSlices).lister,
  };
  const namespaceAt = async (address: string) => {
    // A container may query before its kubelet has reported the pod IP.
    for (let tries = 0; tries < maxPodLookups; tries++) {
      const found = await client
        .list(pods, undefined, { fieldSelector: `status.podIP=${address}` })
        .catch(() => undefined); // without the API server, the client's namespace is unknown
      const pod = found?.items.find((each) => !isPodTerminal(each));
      if (pod || !found) return pod?.metadata.namespace;
      await sleep(env.clock, podLookupDelayMs);
    }
    return undefined;
  };
  const upstreams = new Upstreams(env, port, 'dial' in host ? host.dial : undefined);
  const nameservers = nameserversOf((await host.read('/etc/resolv.conf')) ?? '');
  let text: string | undefined;
  let servers: Server[] = [];
  let listed = false;
  let starting: Promise<void> | undefined;
  const watch = () => {
    if (starting) return;
    informers.start(signal);
    const listing = informers.waitForCacheSync(signal).then((synced) => {
      listed = synced;
    });
    starting = Promise.race([listing, sleep(env.clock, startupTimeoutMs, signal).catch(() => {})]);
  };
  const onceListed = (answer: Server['answer']) => async (question: Question) => {
    await starting;
    return listed ? answer(question) : notYet;
  };
  const corefilePath = corefileOf(host.command);
  const load = async () => {
    const read = await host.read(corefilePath);
    if (signal.aborted || read === undefined || read === text) return;
    const first = text === undefined;
    text = read;
    try {
      const queryUpstream = (server: string, question: Question) => upstreams.exchange(server, question);
      servers = parseCorefile(read).map((block) => {
        const answer = serverOf(block, {
          objects,
          log: (line) => host.log(line),
          nameservers,
          exchange: queryUpstream,
          namespaceAt,
        });
        if (!block.plugins.some(({ name }) => name === 'kubernetes')) return { zones: block.zones, answer };
        watch();
        return { zones: block.zones, answer: onceListed(answer) };
      });
      if (!first) host.log('[INFO] Reloading complete');
    } catch (error) {
      host.log(`[ERROR] ${messageOf(error)}`);
    }
  };
  await load();
  if (text === undefined)
    host.log(`[ERROR] loading Corefile: open ${corefilePath}: no such file or directory; every query is refused`);
  const stop = every(heartbeatClock(env.clock), reloadIntervalMs, () => void load());
  signal.addEventListener('abort', stop, { once: true });
  // Only diagnoses read the lookups, so DNS works without that port.
  const record = 'pod' in host ? await serveLookups(env.clock, host).catch(() => undefined) : undefined;
  const respond = async (
    message: Uint8Array,
    over: 'udp' | 'tcp',
    from?: string,
    sourcePort?: number,
  ): Promise<Uint8Array | undefined> => {
    const query = readQuery(message, over);
    if (!query) return undefined;
    try {
      const question = { ...query.question, ...(from ? { from } : {}) };
      const response = await answer(servers, question);
      record?.(question, response.code, sourcePort);
      return writeAnswer(query, response);
    } catch (error) {
      host.log(`[ERROR] ${query.question.name}: ${messageOf(error)}`);
      return undefined;
    }
  };
  await host
    // A connection that breaks affects only its client.
    .accept(53, (connection) => void serveTcp(connection, (message) => respond(message, 'tcp')).catch(() => {}))
    .catch((error) => host.log(`Listen: listen tcp :53: ${messageOf(error)}`));
  host.log('.:53\nCoreDNS, Drydock implementation');
  const serveUdp = async () => {
    for await (const { address, port: from, payload } of port.received) {
      if (upstreams.take(address, payload)) continue;
      void respond(payload, 'udp', address, from).then((response) => {
        if (response) port.send({ address, port: from, payload: response });
      });
    }
  };
  serveUdp().catch(() => {}); // the machine stopped
}

/** Dispatches to the server block with the longest matching zone. */
export async function answer(servers: readonly Server[], question: Question): Promise<DnsResponse> {
  const fits = (zone: string) => zone === '' || question.name === zone || question.name.endsWith(`.${zone}`);
  let best: Server | undefined;
  let bestLength = -1;
  for (const server of servers) {
    for (const zone of server.zones) {
      if (!fits(zone) || zone.length <= bestLength) continue;
      best = server;
      bestLength = zone.length;
    }
  }
  return best ? best.answer(question) : { code: 'REFUSED', answers: [] };
}
