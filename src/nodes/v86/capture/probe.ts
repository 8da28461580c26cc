// The client of a capture: resolves a name and makes one connection in a pod's network namespace, with the node's
// tools. A timeout is reported but does not end the connection, so that the caller can decide to wait longer.

import { decode } from '@dnsquery/dns-packet';
import { sleep, timeoutSignal } from '../../../base/env/clock.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import { type ValidationDates, validationDates } from '../../../base/lib/async/date-steps.ts';
import { linesOf } from '../../../base/lib/async/lines.ts';
import { attempt, messageOf } from '../../../base/lib/errors.ts';
import { exchangeHttp } from '../../../base/lib/http/fetch-client.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import { TlsError } from '../../../base/lib/tls/errors.ts';
import type { DatagramPort } from '../../../kubernetes/cri/hosted-container.ts';
import { asDuplex } from '../containers/process.ts';
import { openDatagrams } from '../network/datagrams.ts';
import { resolveName } from '../network/resolver.ts';
import { type CaptureHost, outputLines, toolEnvironment } from './capture.ts';
import { type CaptureFilter, type Lookup, type ProbeResult, portsPerCapture, type Target } from './protocol.ts';

/** In seconds. The kernel gives up on ARP after three, and an emulated server's TLS handshake is slow. */
const timeouts = { lookup: 4, connect: 4, response: 6, tlsResponse: 20, close: 2 };
const effectivelyForeverSeconds = 3600;
const maxBodyBytes = 64 * 1024;
const excerptBytes = 1024;
/**
 * nc's own relay does not end its output when the server closes, which is how some responses end. cat would use
 * sendfile, which locks the pipe while it waits for the socket and so blocks the agent.
 */
const relayScript = `exec "$@" -e sh -c 'exec 2>/dev/null; dd bs=16k <&7 8>&- & exec dd bs=16k >&8' 7<&0 8>&1`;

interface Probe extends CaptureHost {
  filter: CaptureFilter;
  /** The pod sandbox's directory. */
  directory: string;
  signal: AbortSignal;
}

/** Begins a stage that should end within this time. */
type StartStage = (seconds: number) => void;

/** Waits until the connection ends, or is overdue and `seconds` have passed. A failed connection is a result. */
export type ProbeWait = (seconds: number) => Promise<ProbeResult>;

export function startProbe(probe: Probe, target: Target): ProbeWait {
  const { clock, agent } = probe.machine;
  const result: ProbeResult = { lookups: [], connected: false, timedOut: false, conntrack: [] };
  const ended = new AbortController();
  const began = clock.now();
  let deadline = began + timeouts.lookup * 1000;
  const startStage: StartStage = (seconds) => {
    deadline = clock.now() + seconds * 1000;
  };
  async function run() {
    [result.address] = await resolve(probe, target.host, result.lookups, startStage);
    await connect(probe, target, result, startStage);
  }
  run()
    .catch((error) => {
      result.error = messageOf(error);
      if (error instanceof TlsError) result.tlsFailure = error.reason;
    })
    .finally(() => ended.abort());

  return async (seconds) => {
    const earliest = clock.now() + seconds * 1000;
    const remaining = () => Math.max(earliest, deadline) - clock.now();
    const stop = AbortSignal.any([ended.signal, probe.signal]);
    while (!stop.aborted && remaining() > 0) await sleep(clock, remaining(), stop).catch(() => {});
    probe.signal.throwIfAborted();
    const port = ` sport=${probe.filter.port} `;
    const command = ['nsenter', `-n${probe.directory}/net`, 'grep', port, '/proc/net/nf_conntrack'];
    result.conntrack = outputLines((await agent.run({ command, env: toolEnvironment })).stdout);
    if (ended.signal.aborted) return result;
    return { ...result, timedOut: true, error: `timed out after ${Math.round((clock.now() - began) / 1000)} s` };
  };
}

/** Adds each query to `lookups`. */
async function resolve(
  { env, machine, filter, directory, signal }: Probe,
  name: string,
  lookups: Lookup[],
  startStage: StartStage,
) {
  const files = await machine.agent.read([`${directory}/hosts`, `${directory}/resolv.conf`]);
  const [hosts = '', resolvConf = ''] = files.map((file) => new TextDecoder().decode(file));

  // The resolver's own timeout is needed only to move on to another name server.
  const hasFallback = (resolvConf.match(/^nameserver/gm)?.length ?? 0) > 1;

  async function openPort(closed: AbortSignal): Promise<DatagramPort> {
    // DNS queries take turns on the capture's ports after the first.
    const port = filter.port + 1 + (lookups.length % (portsPerCapture - 1));
    const lookup: Lookup = { name, client: `${filter.podIp}:${port}`, server: '', addresses: [] };
    lookups.push(lookup);
    startStage(timeouts.lookup * (hasFallback ? 2 : 1));
    const socket = await openDatagrams(machine.agent, port, closed, ['netns', `${directory}/net`]);
    async function* received() {
      for await (const datagram of socket.received) {
        const { rcode, answers = [] } = attempt(() => decode(datagram.payload)) ?? {};
        if (!rcode) continue;
        lookup.rcode = rcode;
        lookup.addresses = answers.flatMap((answer) => (answer.type === 'A' ? [answer.data] : []));
        yield datagram;
      }
    }
    return {
      received: received(),
      send(datagram) {
        lookup.name = decode(datagram.payload).questions?.[0]?.name ?? name;
        lookup.server = `${datagram.address}:${datagram.port}`;
        socket.send(datagram);
      },
    };
  }

  const options = `\noptions timeout:${hasFallback ? timeouts.lookup : effectivelyForeverSeconds} attempts:1`;
  const resolver = { clock: machine.clock, random: env.random, signal, openPort };
  return resolveName({ ...resolver, files: { hosts, resolvConf: resolvConf + options } }, name);
}

/** Uses nc, because the agent's sockets cannot choose their source port. */
async function connect(
  { env, machine, filter, directory, signal }: Probe,
  target: Target,
  result: ProbeResult,
  startStage: StartStage,
) {
  startStage(timeouts.connect);
  const nc = ['nsenter', `-n${directory}/net`, 'nc', '-nvv', '-p', filter.port, result.address, target.port].map(
    String,
  );
  const process = machine.agent.exec({
    command: target.http ? ['sh', '-c', relayScript, 'sh', ...nc] : nc,
    env: toolEnvironment,
    stdin: true,
    background: true,
  });
  try {
    await process.started;
    startStage(timeouts.connect);
    const { value: message = 'nc failed' } = await abortable(linesOf(process.stderr).next(), signal);
    if (!message.endsWith(' open')) throw new Error(message.replace(/^.*: /, ''));
    result.connected = true;
    const socket = asDuplex(process);
    startStage(target.http?.tls ? timeouts.tlsResponse : timeouts.response);
    if (target.http) await abortable(get(socket, target, validationDates(env.clock), result), signal);
    else void drain(socket.readable);
    // The server closes in turn, which shows that a proxy in between has reached it.
    process.end();
    startStage(timeouts.response);
    const closing = timeoutSignal(machine.clock, timeouts.close * 1000, signal);
    await abortable(process.result, closing.signal).catch(() => {});
    closing.cancel();
  } finally {
    process.close();
  }
}

async function get(socket: Duplex, { host, http }: Target, dates: ValidationDates, result: ProbeResult): Promise<void> {
  const tls = http?.tls && (await loadModule(() => import('../../../base/lib/tls/index.ts')));
  const { serverName = host, verify } = http ?? {};
  const transport = tls
    ? await tls.connectTls(socket, { ...dates, serverName, verify: verify ? 'full' : 'none', ca: verify?.ca })
    : socket;
  const headers = new Headers({ host: http?.authority ?? host, 'user-agent': 'drydock-trace', accept: '*/*' });
  for (const [name, value] of http?.headers ?? []) headers.set(name, value);
  const response = await exchangeHttp(transport, {
    method: 'GET',
    path: http?.path ?? '/',
    headers,
    body: new Uint8Array(),
  });
  result.status = response.status;
  result.location = response.headers.get('location') ?? undefined;
  if (response.body) result.body = await drain(response.body);
}

/** Resolves with the beginning of the body. */
async function drain(body: ReadableStream<Uint8Array>): Promise<string> {
  const reader = body.getReader();
  let start = '';
  for (let bytes = 0; bytes < maxBodyBytes;) {
    const { done, value } = await reader.read();
    if (done) break;
    start ||= new TextDecoder().decode(value.subarray(0, excerptBytes));
    bytes += value.length;
  }
  return start;
}
