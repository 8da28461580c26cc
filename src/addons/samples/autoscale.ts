// A stand-in for Knative's autoscale-go. The query sets the load of each request: `sleep` (ms), `prime` (finds the
// largest prime below it) and `bloat` (MiB).

import { sleep } from '../../base/env/clock.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import { HttpError, queryOf, textResponse } from '../../base/lib/http/message.ts';
import { type ServerRequest, serveHttp } from '../../base/lib/http/server.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import type { Program } from '../addon.ts';
import { ResourceUsage } from './resource-usage.ts';

/** The original sieves every number below `prime`. We find the result directly, and use CPU time at this rate. */
const sievedPerMillisecond = 40_000;

export const runAutoscale: Program = async (_, host) => {
  const usage = new ResourceUsage(host);
  await serveHttp(host, Number(host.env.PORT || 8080), (request) => respond(host, usage, request));
};

async function respond(host: ContainerHost, usage: ResourceUsage, request: ServerRequest) {
  const query = queryOf(request);
  const [delay, limit, mebibytes] = [parameter(query, 'sleep'), parameter(query, 'prime'), parameter(query, 'bloat')];
  const { signal } = request;

  async function wait(): Promise<string> {
    const start = monotonic(host.clock);
    await sleep(host.clock, delay, signal);
    return `Slept for ${(monotonic(host.clock) - start).toFixed(2)} milliseconds.\n`;
  }

  const lines = await Promise.all([
    mebibytes ? usage.allocate(mebibytes * 2 ** 20).then(() => `Allocated ${mebibytes} Mb of memory.\n`) : '',
    limit ? usage.compute(limit / sievedPerMillisecond, signal).then(() => describePrime(limit)) : '',
    delay ? wait() : '',
  ]);
  return textResponse(200, lines.join(''));
}

function parameter(query: URLSearchParams, name: string): number {
  const text = query.get(name) || '0';
  const invalid = (reason: string) => new HttpError(400, `strconv.Atoi: parsing ${JSON.stringify(text)}: ${reason}`);
  if (!/^[+-]?\d+$/.test(text)) throw invalid('invalid syntax');
  const value = Number(text);
  if (value >= 2 ** 31) throw invalid('value out of range');
  if (value < 0) throw new HttpError(400, `${name} must not be negative`);
  return value;
}

function describePrime(limit: number): string {
  for (let candidate = limit - 1; candidate >= 2; candidate--)
    if (isPrime(candidate)) return `The largest prime less than ${limit} is ${candidate}.\n`;
  return `There are no primes smaller than ${limit}.\n`;
}

function isPrime(number: number): boolean {
  for (let divisor = 2; divisor * divisor <= number; divisor++) if (number % divisor === 0) return false;
  return true;
}
