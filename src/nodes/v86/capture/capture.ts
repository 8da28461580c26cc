// One capture on one node: nftrace through `nft monitor`, a tap on the switch port, and the kernel's tables afterwards.
// Invariant: after `stop`, no rule, process or tap remains, however far `start` had got.

import { sleep } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import { linesOf } from '../../../base/lib/async/lines.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { collect } from '../../../base/lib/encoding/bytes.ts';
import type { DatagramPort } from '../../../kubernetes/cri/hosted-container.ts';
import type { Machine } from '../../machine/machine.ts';
import { decodeFrame, portOf } from '../../network/packets.ts';
import type { EthernetSwitch } from '../../network/switch.ts';
import { openDatagrams } from '../network/datagrams.ts';
import { applyNftables } from '../network/nftables.ts';
import { FrameRecorder } from './frame-recorder.ts';
import { type CaptureFilter, captureTable, type NodeObservations } from './protocol.ts';
import { captureRules, enablingRules, markerIp, parseHeaders, removalRules, traceLimits } from './rules.ts';

export interface CaptureHost {
  env: Env;
  machine: Machine;
  ethernet: EthernetSwitch;
}

const maxLines = 8000;
const maxConntrackBytes = 2 * 2 ** 20;
const udpHeaderBytes = 8;
const markerHeader = /udp dport (?<port>\d+) udp length (?<length>\d+)/;
const anyPort = 0;
const markerRetryMs = 100;
const uptimeResolutionSeconds = 0.01;
const tracedPacket = / packet: .*? ip daddr (?<ip>[\d.]+)/;
const conntrackEntry = / dst=(?<ip>\S+)/;
const routeGetLine = /^(?:local )?(?<ip>[\d.]+) .* cache/;
/** A line of `ip neigh` or `bridge fdb`. */
const neighbourLine = / (lladdr|dst) |(FAILED|INCOMPLETE)$/;
const tracedDestination = (line: string) => tracedPacket.exec(line)?.groups?.['ip'];
const conntrackDestination = (line: string) => conntrackEntry.exec(line)?.groups?.['ip'] ?? '';
export const toolEnvironment = ['PATH=/usr/sbin:/usr/bin:/sbin:/bin'];

export const outputLines = (output?: Uint8Array): string[] =>
  new TextDecoder()
    .decode(output)
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean);

export class Capture {
  readonly #host: CaptureHost;
  readonly #filter: CaptureFilter;
  readonly #stopping = new AbortController();
  readonly #recorder: FrameRecorder;
  readonly #lines: string[] = [];
  /** The payload lengths of the markers that `nft monitor` has printed. */
  readonly #markers = new Set<number>();
  #markerPort: DatagramPort | undefined;
  #installing: Promise<void> | undefined;
  #lastMarker = 0;
  #collectedAt = { total: 0, idle: 0 };

  constructor(host: CaptureHost, filter: CaptureFilter) {
    this.#host = host;
    this.#filter = filter;
    this.#recorder = new FrameRecorder(host.env.name, filter);
  }

  /** Aborts when the capture stops. */
  get signal(): AbortSignal {
    return this.#stopping.signal;
  }

  /** Resolves when packets are being traced. */
  async start(): Promise<void> {
    const { env, machine, ethernet } = this.#host;
    // First, because `nft monitor` can print only the rules that exist when it starts.
    this.#installing = applyNftables(machine.agent, captureRules(this.#filter));
    await this.#installing;
    onAbort(
      this.signal,
      ethernet.tap((frame) => this.#recorder.record(frame, env.clock.now())),
    );
    void this.#monitor();
    this.#markerPort = await openDatagrams(machine.agent, anyPort, this.signal);
    await this.#waitForMarker();
    await applyNftables(machine.agent, enablingRules(this.#filter.port));
  }

  async collect(): Promise<NodeObservations> {
    const { total, idle } = await this.#readUptime();
    const elapsed = Math.max(uptimeResolutionSeconds, total - this.#collectedAt.total);
    const load = 1 - (idle - this.#collectedAt.idle) / elapsed;
    await this.#waitForMarker();
    const trace = [...this.#lines];
    const { frames, truncated } = this.#recorder;
    const destinations = new Set(trace.map(tracedDestination).filter((ip) => ip !== undefined));
    const traced = (set: string) => trace.filter((line) => line.includes(`${this.#filter.port} ${set} rule `));
    const [[conntrack], tables, headers] = await Promise.all([
      this.#host.machine.agent.read(['/proc/net/nf_conntrack'], maxConntrackBytes),
      this.#readRoutes([...destinations]),
      this.#readHeaders(),
    ]);
    this.#collectedAt = await this.#readUptime();
    return {
      load,
      trace,
      conntrack: outputLines(conntrack).filter((line) => destinations.has(conntrackDestination(line))),
      ...tables,
      frames,
      headers,
      truncated:
        truncated ||
        trace.length === maxLines ||
        Object.entries(traceLimits).some(([set, limit]) => traced(set).length >= limit),
    };
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the capture was stopped'));
    await this.#installing?.catch(() => {});
    await applyNftables(this.#host.machine.agent, removalRules(this.#filter.port));
  }

  async #monitor(): Promise<void> {
    const { agent } = this.#host.machine;
    const monitor = agent.exec({ command: ['nft', 'monitor', 'trace'], env: toolEnvironment, background: true });
    monitor.batchCredit = true;
    onAbort(this.signal, () => monitor.close());
    const [stderr] = await Promise.all([collect(monitor.stderr), this.#read(monitor.stdout)]);
    this.#stopping.abort(new Error(`nft monitor ended: ${outputLines(stderr)[0] ?? 'it was killed'}`));
  }

  async #read(output: ReadableStream<Uint8Array>): Promise<void> {
    for await (const line of linesOf(output)) {
      if (!line.includes(`ip daddr ${markerIp} `)) {
        if (this.#lines.length < maxLines) this.#lines.push(line.trim());
        continue;
      }
      const { port, length } = markerHeader.exec(line)?.groups ?? {};
      if (Number(port) === this.#filter.port) this.#markers.add(Number(length) - udpHeaderBytes);
    }
  }

  /** Sends a marker datagram until it appears in the trace. Events are in order, so all earlier ones are then read. */
  async #waitForMarker(): Promise<void> {
    const length = ++this.#lastMarker;
    while (!this.#markers.has(length)) {
      this.#markerPort?.send({ address: markerIp, port: this.#filter.port, payload: new Uint8Array(length) });
      await sleep(this.#host.machine.clock, markerRetryMs, this.signal);
    }
  }

  async #readUptime(): Promise<{ total: number; idle: number }> {
    const [uptime] = await this.#host.machine.agent.read(['/proc/uptime']);
    const [total = 0, idle = 0] = new TextDecoder().decode(uptime).split(' ').map(Number);
    return { total, idle };
  }

  async #run(...command: string[]): Promise<string[]> {
    return outputLines((await this.#host.machine.agent.run({ command, env: toolEnvironment })).stdout);
  }

  /** `route get` prints the destination and `fibmatch` the entry that matched. Both print nothing without a route. */
  async #readRoutes(destinations: string[]): Promise<Pick<NodeObservations, 'routes' | 'neighbours'>> {
    if (destinations.length === 0) return { routes: {}, neighbours: [] };
    const batch = destinations.map((ip) => `route get ${ip}\nroute get fibmatch ${ip}\n`).join('');
    const script = 'echo "$0" | ip -oneline -force -batch -; grep -qs =vxlan /sys/class/net/*/uevent && bridge fdb';
    const lines = await this.#run('sh', '-c', script, `${batch}neigh`);
    const routes: Record<string, string> = {};
    for (const [i, line] of lines.entries()) {
      const destination = routeGetLine.exec(line)?.groups?.['ip'];
      if (destination) routes[destination] = lines[i + 1] ?? '';
    }
    return { routes, neighbours: lines.filter((line) => neighbourLine.test(line)) };
  }

  async #readHeaders(): Promise<Uint8Array[]> {
    const { port } = this.#filter;
    const leftNode = this.#recorder.frames.some(
      ({ bytes }) => portOf(decodeFrame(bytes)?.packet.source ?? '') === port,
    );
    if (leftNode) return [];
    const wasTraced = this.#lines.some((line) => line.includes(' packet: ') && line.includes(` tcp sport ${port} `));
    if (!wasTraced) return [];
    const listing = await this.#run('nft', `list set ip ${captureTable}${port} headers`);
    return parseHeaders(listing.join('\n'));
  }
}
