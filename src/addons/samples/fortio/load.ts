// `fortio load` and `fortio curl`. Each of the load's threads has its own connection.

import { timeoutSignal } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { formatDuration } from '../../../base/lib/go-duration.ts';
import { readBytes } from '../../../base/lib/http/body.ts';
import { sendPaced } from '../../../base/lib/http/load.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import { UrlClient } from '../shared/client.ts';
import { print } from '../shared/command.ts';
import { formatHead } from '../shared/headers.ts';
import type { Options } from './options.ts';
import { Counter, Histogram, significant } from './statistics.ts';

/** The code that fortio reports if no response arrived. */
const socketError = -1;

async function send(host: ContainerHost, client: UrlClient, { url, request, timeout }: Options) {
  const { signal, cancel } = timeoutSignal(host.clock, timeout, host.signal);
  try {
    const response = await client.request(url, { ...request, signal });
    const code = response.status;
    const problem = code < 300 || code === 418 ? undefined : `Non ok http code ${code}`;
    return { code, problem, head: formatHead(response), body: await readBytes(response) };
  } catch (error) {
    return { code: socketError, problem: signal.aborted ? 'i/o timeout' : messageOf(error), head: '', body: '' };
  } finally {
    cancel();
  }
}

export async function fetchOnce(host: ContainerHost, options: Options): Promise<number> {
  const { problem, head, body } = await send(host, new UrlClient(host), options);
  await print(host, 'stderr', head);
  await print(host, 'stdout', body);
  if (problem) throw new Error(`Error: ${problem}`);
  return 0;
}

/** After `interrupt`, it completes the requests in flight and prints the report. */
export async function generateLoad(host: ContainerHost, options: Options, interrupt: AbortSignal): Promise<number> {
  const { clock } = host;
  const { connections, calls, duration, qps } = options;
  const printLines = (lines: string[]) => print(host, 'stdout', `${lines.join('\n')}\n`);
  await printLines(introduction(options));
  let sockets = 0;
  const countSocket = <T>(socket: T) => {
    sockets++;
    return socket;
  };
  const clients = Array.from({ length: connections }, () => new UrlClient(host, countSocket));
  const warmups = calls ? [] : await Promise.all(clients.map((client) => send(host, client, options)));
  const initialError = warmups.find(({ problem }) => problem)?.problem;
  if (initialError && !options.allowInitialErrors)
    throw new Error(`Aborting because of a failed warmup call (see -allow-initial-errors): ${initialError}`);

  const times = new Histogram();
  const headerSizes = new Counter();
  const totalSizes = new Counter();
  const codes = new Map<number, number>();
  async function measure(client: UrlClient) {
    const sent = monotonic(clock);
    const { code, problem, head, body } = await send(host, client, options);
    times.add((monotonic(clock) - sent) / 1000);
    headerSizes.add(head.length);
    totalSizes.add(head.length + body.length);
    codes.set(code, (codes.get(code) ?? 0) + 1);
    if (problem && options.logsWarnings) await print(host, 'stderr', `Warning: ${problem}\n`);
    return code !== socketError;
  }
  // Within a hollow node a request can take no time at all, and an unpaced thread would never yield.
  const minIntervalMs = 1;
  const interval = qps ? Math.max(minIntervalMs, (1000 * connections) / qps) : minIntervalMs;
  const start = monotonic(clock);
  await Promise.all(
    clients.map((client, thread) => {
      const share = Math.floor(calls / connections) + (thread === 0 ? calls % connections : 0);
      const pace = { interval, duration, requestsPerWorker: share || Number.POSITIVE_INFINITY };
      return sendPaced(clock, pace, interrupt, () => measure(client));
    }),
  );
  const elapsed = monotonic(clock) - start;
  const rate = (times.count * 1000) / (elapsed || 1);
  await printLines([
    `Ended after ${formatDuration(significant(elapsed))} : ${times.count} calls. qps=${significant(rate, 5)}`,
    `Aggregated Function Time : ${times.summary()}`,
    ...times.lines(options.percentiles),
    `Sockets used: ${sockets} (for perfect keepalive, would be ${connections})`,
    ...[...codes]
      .sort(([a], [b]) => a - b)
      .map(
        ([code, count]) =>
          `Code ${String(code).padStart(3)} : ${count} (${((100 * count) / times.count).toFixed(1)} %)`,
      ),
    `Response Header Sizes : ${headerSizes.summary()}`,
    `Response Body/Total Sizes : ${totalSizes.summary()}`,
    `All done ${times.count} calls (plus ${warmups.length} warmup) ${(times.mean * 1000).toFixed(3)} ms avg, ${rate.toFixed(1)} qps`,
  ]);
  return 0;
}

function introduction({ url, connections, calls, duration, qps }: Options): string[] {
  const time = duration ? `for ${formatDuration(duration)}` : 'until interrupted';
  const shares = `for exactly ${calls} calls (${Math.floor(calls / connections)} per thread + ${calls % connections})`;
  return [
    `Fortio (Drydock) running at ${qps} queries per second, ${calls ? `for ${calls} calls` : time}: ${url.href}`,
    `Starting at ${qps || 'max'} qps with ${connections} thread(s) ${calls ? shares : time}`,
  ];
}
