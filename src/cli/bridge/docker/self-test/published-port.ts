// The self-test's check that a node port can be reached at this computer's loopback.

import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { hostname } from 'node:os';
import { text } from 'node:stream/consumers';
import { sleep } from '../../../../base/env/clock.ts';
import { events, services } from '../../../../kubernetes/client/index.ts';
import type { DockerClient } from '../../../../nodes/docker/client/client.ts';
import { loopback } from '../../../../nodes/docker/network/port-forwarders.ts';
import type { EngineInfo } from '../engine/support.ts';
import type { Cause } from './results.ts';
import type { TestApi } from './test-api.ts';

/** Courses choose round numbers, most of them just above 30000. */
const nodePorts = Array.from({ length: 60 }, (_, i) => 32761 - i);
const retryMs = 100;

async function isFree(port: number): Promise<boolean> {
  const server = createServer().listen(port, loopback);
  try {
    await once(server, 'listening');
  } catch {
    return false;
  }
  await once(server.close(), 'close');
  return true;
}

/** One that no Service has, and if possible no program on this computer. */
export async function chooseNodePort({ client }: TestApi): Promise<number> {
  const { items } = await client.list(services);
  const taken = new Set(items.flatMap(({ spec }) => spec?.ports ?? []).map(({ nodePort }) => nodePort));
  const unused = nodePorts.filter((port) => !taken.has(port));
  for (const port of unused) if (await isFree(port)) return port;
  // With 0, the API server chooses.
  return unused[0] ?? 0;
}

export interface PortCheck {
  namespace: string;
  port: number;
  docker: Pick<DockerClient, 'json'>;
  /** For the engine to publish the port. */
  publishTimeoutMs: number;
  /** For the port to respond after that. */
  responseTimeoutMs: number;
}

/** Call it once the Service works inside the cluster. Resolves with undefined if the test pod responds. */
export async function checkPublishedPort(api: TestApi, check: PortCheck): Promise<Cause | undefined> {
  const { namespace, port, docker } = check;
  const ofService = { namespace, fieldSelector: 'involvedObject.kind=Service' };
  const event = await api.within(check.publishTimeoutMs, (signal) =>
    api.watchFor(events, ofService, signal, (each) =>
      each.reason === 'PublishedPort' || each.reason === 'PublishPortFailed' ? each : undefined,
    ),
  );
  if (event?.reason !== 'PublishedPort') return { kind: 'port-not-published', message: event?.message };

  // The program that forwards a VM's ports may take seconds to notice a new one. A local engine listens at once.
  const info = docker.json<EngineInfo>('GET', '/info').catch(() => undefined);
  const isLocal = async () => (await info)?.Name === hostname();
  const responds = await api.within(check.responseTimeoutMs, async (signal) => {
    for (;;) {
      try {
        if ((await text(connect({ port, host: loopback, signal }))) === namespace) return true;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ECONNREFUSED' && (await isLocal())) return false;
      }
      await sleep(api.clock, retryMs, signal);
    }
  });
  return responds ? undefined : { kind: 'port-unreachable', port };
}
