// Publishes the cluster's load balancers, node ports and hostPorts on the computer's loopback, and reports each in an
// Event of its object. Every Docker node runs this, and the engine's side picks the one that publishes for Services.
// Invariant: a published port is not taken away for another object, unless it is an on-demand add-on's.

import { every } from '../../../base/env/clock.ts';
import type { Env, Running } from '../../../base/env/env.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { serviceOnLocalhost } from '../../../kubernetes/api/localhost-service.ts';
import {
  InformerFactory,
  newEventRecorder,
  pods,
  type RestClient,
  services,
} from '../../../kubernetes/client/index.ts';
import type { DockerControl, PublishedPort } from '../../../kubernetes/cri/docker-control.ts';
import { BoundedFrequencyRunner } from '../../../kubernetes/proxy/runner.ts';
import { hostPortsOf, type PortToPublish, portsToPublish } from './ports-to-publish.ts';
import { RegistryHosting } from './registry-hosting.ts';

const minIntervalMs = 200;
/** Also picks up a port that has become free, a restarted engine, and the failure of the node that published. */
const resyncMs = 10_000;

export interface PublishedServicePort extends PublishedPort, Pick<PortToPublish, 'title' | 'owner'> {}

export interface PortPublisher extends Running {
  /** What this node publishes, once the changes that are under way are done. */
  ports(): Promise<PublishedServicePort[]>;
}

function messageFor({ title }: PortToPublish, { protocol, port, localPort, error, note }: PublishedPort): string {
  if (!error) return `Published ${protocol} ${title} at localhost:${localPort}${note ? `. ${note}` : ''}`;
  const advice = `To use another local port, start Drydock with --publish=LOCAL_PORT:${port}`;
  return `Cannot publish ${protocol} ${title}: ${error}. ${advice}`;
}

/** Names the object to which a preemptible port has yielded, if this node publishes that. */
function withWinner(result: PublishedPort, published: readonly PublishedServicePort[]): PublishedPort {
  const { protocol, localPort, isPreemptible, error } = result;
  const winner = published.find((each) => each.protocol === protocol && each.localPort === localPort && !each.error);
  if (!isPreemptible || !error || !winner) return result;
  return { ...result, error: `${winner.owner} has localhost:${localPort}, and takes precedence over this add-on` };
}

const noLocalhostMessage = (port: number) =>
  `Docker nodes cannot pull images from localhost:${port}: only drydock up and drydock serve --nodes publish ports`;

export function startPortPublisher(
  env: Env,
  clients: { proxy: RestClient; node: RestClient; addonManager: RestClient },
  control: DockerControl,
  nodeIp: string,
): PortPublisher {
  const stopping = new AbortController();
  const recorder = newEventRecorder(env, clients.proxy, { component: 'port-publisher', host: env.name });
  const serviceInformer = new InformerFactory(env, clients.proxy).of(services);
  const podInformer = new InformerFactory(env, clients.node).of(pods, { fieldSelector: `spec.nodeName=${env.name}` });
  const registryHosting = new RegistryHosting(clients.addonManager);
  let reported = new Set<string>();
  let published: PublishedServicePort[] = [];
  let syncing: Promise<void> = Promise.resolve();

  async function sync(): Promise<void> {
    const ports = portsToPublish(podInformer.lister.list(), serviceInformer.lister.list(), nodeIp);
    const results = await control.publishPorts(ports.map(({ request }) => request));
    const previous = reported;
    reported = new Set();
    const report = (object: PortToPublish['object'], message: string, hasFailed: boolean) => {
      const key = `${object.metadata.uid} ${message}`;
      reported.add(key);
      if (previous.has(key)) return;
      if (hasFailed) recorder.event(object, 'Warning', 'PublishPortFailed', message);
      else recorder.event(object, 'Normal', 'PublishedPort', message);
    };
    if (!results) {
      for (const { object, request } of ports)
        if (serviceOnLocalhost(serviceInformer.lister.list(), request.port) === object)
          report(object, noLocalhostMessage(request.port), true);
      return;
    }
    published = [];
    for (const [i, each] of results.entries()) {
      const result = withWinner(each, published);
      const port = ports[i] as PortToPublish;
      const { object, title, owner } = port;
      published.push({ ...result, title, owner });
      report(object, messageFor(port, result), result.error !== undefined);
    }
    await registryHosting.update(ports, results);
  }

  const run = () => {
    syncing = sync();
    return syncing;
  };
  const runner = new BoundedFrequencyRunner({ clock: env.clock, minIntervalMs, retryMs: 2000, run });
  const request = () => runner.request();
  let endResync = () => {};
  function stop(): void {
    stopping.abort();
    runner.stop();
    endResync();
  }

  const onPod = (...versions: Pod[]) => {
    if (versions.some((pod) => hostPortsOf(pod).length > 0)) request();
  };
  void serviceInformer.run(stopping.signal);
  void podInformer.run(stopping.signal);
  void Promise.all([serviceInformer.synced(), podInformer.synced()]).then(() => {
    if (stopping.signal.aborted) return;
    serviceInformer.addHandler({ onAddOrUpdate: request, onDelete: request });
    podInformer.addHandler({
      onAdd: (pod) => onPod(pod),
      onUpdate: (old, pod) => onPod(old, pod),
      onDelete: (pod) => onPod(pod),
    });
    endResync = every(env.clock, resyncMs, request);
    request();
  });
  return {
    async ports() {
      await syncing.catch(() => {}); // the runner retries
      return published;
    },
    stop: async () => stop(),
  };
}
