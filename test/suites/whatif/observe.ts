// Records real HTTP requests to Services, and samples of the objects, in cluster time.

import { exchangeHttp } from '../../../src/base/lib/http/fetch-client.ts';
import type { EndpointSlice, Pod, Service } from '../../../src/kubernetes/api/generated/types.ts';
import type { AddonCluster } from '../../integration/support/index.ts';
import { listPods, listSlices } from './objects.ts';
import { clientNode } from './trials.ts';

const requestIntervalMs = 250;
const requestTimeoutMs = 8000;
const sampleIntervalMs = 500;

export interface SentRequest {
  /** When it was sent, in seconds. */
  time: number;
  ok: boolean;
}

export interface Sample {
  time: number;
  pods: Pod[];
  slices: EndpointSlice[];
}

export interface Recording {
  /** By Service, in the order in which they were sent. */
  requests: Map<string, SentRequest[]>;
  samples: Sample[];
}

/** Starts to record. The returned function stops, and waits for the requests that are still under way. */
export async function observe(cluster: AddonCluster, services: string[]): Promise<() => Promise<Recording>> {
  const now = () => cluster.cluster.clock.now() / 1000;
  const recording: Recording = { requests: new Map(), samples: [] };
  let stopped = false;

  async function sample(): Promise<void> {
    const [pods, slices] = await Promise.all([listPods(cluster), listSlices(cluster)]);
    recording.samples.push({ time: now(), pods, slices });
  }

  async function keepSampling(): Promise<void> {
    while (!stopped) {
      // While the control plane is down, the last sample stays valid.
      await sample().catch(() => {});
      await cluster.sleep(sampleIntervalMs);
    }
  }

  async function keepRequesting(name: string): Promise<void> {
    const service = await cluster.get<Service>(`/api/v1/namespaces/default/services/${name}`);
    const sent: Promise<SentRequest>[] = [];
    while (!stopped) {
      const time = now();
      sent.push(succeeds(cluster, service.spec?.clusterIP ?? '').then((ok) => ({ time, ok })));
      await cluster.sleep(requestIntervalMs);
    }
    recording.requests.set(name, await Promise.all(sent));
  }

  await sample();
  const running = Promise.all([keepSampling(), ...services.map(keepRequesting)]);
  return async () => {
    stopped = true;
    await running;
    return recording;
  };
}

/** Sends one request on a new connection, and closes that even if no response comes. */
async function succeeds(cluster: AddonCluster, ip: string): Promise<boolean> {
  const signal = AbortSignal.timeout(requestTimeoutMs);
  const message = { method: 'GET', path: '/', headers: new Headers({ host: ip }), body: new Uint8Array() };
  try {
    const { readable, writable } = await cluster.dial(ip, 80, clientNode);
    const limited = readable.pipeThrough(new TransformStream<Uint8Array, Uint8Array>(), { signal });
    const response = await exchangeHttp({ readable: limited, writable }, message);
    await response.text();
    return response.ok;
  } catch {
    return false;
  }
}
