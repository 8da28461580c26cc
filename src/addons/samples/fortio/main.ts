// A stand-in for the load testing tool fortio: its subcommands and its echo server.

import { flagList } from '../../../base/command/flags.ts';
import { parseGoFlags, UsageError } from '../../../base/command/go-flags.ts';
import { sleep } from '../../../base/env/clock.ts';
import type { Random } from '../../../base/env/random.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import { readBytes } from '../../../base/lib/http/body.ts';
import { pathOf, queryOf, textResponse } from '../../../base/lib/http/message.ts';
import { serveHttp } from '../../../base/lib/http/server.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import type { Program } from '../../addon.ts';
import { exitAfter } from '../shared/command.ts';
import { pickWeighted } from '../shared/weighted.ts';
import { fetchOnce, generateLoad } from './load.ts';
import { parseOptions, usage } from './options.ts';

const maxEchoDelayMs = 1500;

export const runFortio: Program = async ({ random }, host) => {
  const [, subcommand = host.print ? 'help' : 'server', ...args] = host.command;
  try {
    if (subcommand === 'server') return await serveEcho(host, random, args);
    if (/^-*h(elp)?$/.test(subcommand)) throw new UsageError('', 0);
    if (subcommand !== 'load' && subcommand !== 'curl')
      throw new UsageError(`Error: unsupported command "${subcommand}"`);
    const options = parseOptions(args);
    if (subcommand === 'curl' || options.curl) return exitAfter(host, fetchOnce(host, options));
    const interrupted = new AbortController();
    const load = generateLoad(host, options, AbortSignal.any([host.signal, interrupted.signal]));
    exitAfter(host, load);
    host.onTerminate(async () => {
      interrupted.abort();
      await load;
    });
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    for (const line of `${usage}\n\n${error.message}`.trim().split('\n')) host.log(line);
    host.exit(error.exitCode);
  }
};

async function serveEcho(host: ContainerHost, random: Random, args: string[]): Promise<void> {
  const port = parseGoFlags(args, flagList('http-port=')).number('http-port', '8080');
  await serveHttp(host, port, async (request) => {
    if (pathOf(request).startsWith('/fortio'))
      return textResponse(501, "Drydock's fortio has no web interface. Run: kubectl exec POD -- fortio load URL\n");
    const choose = (name: string) => pickWeighted(random, queryOf(request).get(name) ?? '', 100) ?? '';
    const body = await readBytes(request);
    const delay = parseDuration(choose('delay')) ?? 0;
    if (delay > 0) await sleep(host.clock, Math.min(delay, maxEchoDelayMs), request.signal);
    const status = choose('status') || '200';
    return { ...textResponse(/^[2-5]\d\d$/.test(status) ? Number(status) : 400), body };
  });
  host.log(`Echo server listening on port ${port}`);
}
