// Tests a cluster of Docker nodes with one real pod: its volume, its Service, a DNS lookup and a published port.
// The pod runs the agent, so it needs no registry and no emulator. Call cleanUpSelfTest afterwards, however it ends.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from '../../../../base/env/clock.ts';
import { monotonic } from '../../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../../base/lib/errors.ts';
import type { Cluster } from '../../../../cluster/cluster.ts';
import type { Node } from '../../../../kubernetes/api/generated/types.ts';
import {
  events,
  namespaces,
  nodes,
  persistentVolumeClaims,
  pods,
  serviceAccounts,
  services,
  storageClasses,
} from '../../../../kubernetes/client/index.ts';
import type { DockerClient } from '../../../../nodes/docker/client/client.ts';
import { agentImage, ensureAgentImage } from '../../../../nodes/docker/host/agent-image.ts';
import type { BundledImages } from '../../../../nodes/docker/settings.ts';
import {
  isMutated,
  isUsableClass,
  objectName,
  type Probe,
  servicePort,
  testClaim,
  testNamespace,
  testPod,
  testService,
  volumeProbe,
} from './objects.ts';
import { isDnsDisabled, type PodTimeouts, waitForCoreDns, waitForTestPod } from './pod-start.ts';
import { ProbeLog } from './probe-log.ts';
import { checkPublishedPort, chooseNodePort } from './published-port.ts';
import { type Cause, type Check, type CheckResult, checks, resultOf } from './results.ts';
import { TestApi } from './test-api.ts';

export interface SelfTestOptions {
  /** As an administrator. */
  api: Pick<Cluster, 'fetch'>;
  docker: DockerClient;
  nodeNames: readonly string[];
  /** CoreDNS is one of them. */
  bundledImages: BundledImages | undefined;
  /** Whether nobody can have changed the cluster yet. Otherwise waits are short, and few findings are failures. */
  isNew: boolean;
  /** Whether the user has asked for the result, so that a used cluster gets more time. */
  isRequested?: boolean;
  /** Real time. */
  clock: Clock;
  signal: AbortSignal;
}

interface Timeouts extends PodTimeouts {
  /** For a request, and for a controller's reaction to it. */
  requestMs: number;
  /** For a probe of the running pod. */
  probeMs: number;
}

const timeouts: Record<'new' | 'used' | 'requested', Timeouts> = {
  new: { requestMs: 60_000, kubeletMs: 300_000, startMs: 300_000, probeMs: 15_000 },
  used: { requestMs: 3000, kubeletMs: 10_000, startMs: 10_000, probeMs: 4000 },
  requested: { requestMs: 15_000, kubeletMs: 60_000, startMs: 60_000, probeMs: 15_000 },
};
const portResponseMs = 5000;
/** An Event that keeps recurring is updated at least every 5 minutes. */
const recentEventMs = 6 * 60_000;

/**
 * Call it once the nodes are Ready and the default StorageClass exists. Has a result for every check. Rejects only if
 * `signal` aborts or the engine cannot be reached.
 */
export async function runSelfTest(options: SelfTestOptions): Promise<CheckResult[]> {
  const { docker, isNew, signal } = options;
  const [{ name: image }] = await Promise.all([agentImage(docker), ensureAgentImage(docker)]);
  const ended = new AbortController();
  const test = new SelfTest({ ...options, signal: AbortSignal.any([signal, ended.signal]) });
  try {
    await test.run(image);
  } catch (error) {
    signal.throwIfAborted();
    const isTimeout = (error as Error).name === 'TimeoutError';
    test.failNext(isTimeout ? { kind: 'request-timeout' } : { kind: 'request-failed', message: messageOf(error) });
  } finally {
    ended.abort();
  }
  return checks.map((check) => resultOf(check, test.causeFor(check), isNew));
}

const hasImages = (images?: BundledImages) => images && existsSync(join(images.directory, 'index.json'));

const isReady = ({ status }: Node) =>
  status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True');

const addressOf = ({ status }: Node) => status?.addresses?.find(({ type }) => type === 'InternalIP')?.address;

/** With `nodeName`, the target is a node port. */
type ServiceProbe = Probe & { nodeName?: string };

class SelfTest {
  readonly #options: SelfTestOptions;
  readonly #api: TestApi;
  readonly #log = new ProbeLog();
  /** The checks that have ended, with undefined for a pass. */
  readonly #causes = new Map<Check, Cause | undefined>();
  /** The check that keeps the remaining ones from running. */
  #blocker: Check = 'pod';
  readonly #timeouts: Timeouts;

  constructor(options: SelfTestOptions) {
    const ofUsedCluster = options.isRequested ? timeouts.requested : timeouts.used;
    const defaults = options.isNew ? timeouts.new : ofUsedCluster;
    this.#options = options;
    this.#api = new TestApi(options.api, options.clock, defaults.requestMs, options.signal);
    this.#timeouts = { ...defaults };
  }

  causeFor(check: Check): Cause | undefined {
    return this.#causes.has(check) ? this.#causes.get(check) : { kind: 'blocked', by: this.#blocker };
  }

  /** Ends the first check that is still open. */
  failNext(cause: Cause): void {
    this.#block(checks.find((check) => !this.#causes.has(check)) ?? 'port', cause);
  }

  async run(image: string): Promise<void> {
    const { api, docker, nodeNames, bundledImages, isNew, clock, signal } = this.#options;
    const { client } = this.#api;
    const { items } = await client.list(nodes);
    const readyNodes = items.filter((node) => nodeNames.includes(node.metadata.name) && isReady(node));
    // The first node publishes the ports, so their traffic crosses the link to the last.
    const nodeName = readyNodes.at(-1)?.metadata.name;
    if (!nodeName) return this.#block('pod', { kind: 'no-ready-node' });

    const { name: namespace, creationTimestamp = '' } = (await client.create(namespaces, testNamespace)).metadata;
    const [service, claimCause, account] = await Promise.all([
      chooseNodePort(this.#api).then((nodePort) => client.create(services, testService(namespace, nodePort))),
      this.#bindClaim(namespace),
      // Pods are refused until it exists.
      this.#api.within(this.#timeouts.requestMs, (signal) =>
        this.#api.watchFor(serviceAccounts, { namespace }, signal, () => true),
      ),
    ]);
    if (!account) return this.#block('pod', { kind: 'controllers-idle' });
    if (claimCause) this.#causes.set('volume', claimCause);
    if (!hasImages(bundledImages)) this.#causes.set('dns', { kind: 'no-bundled-images' });
    else if (!isNew && (await isDnsDisabled(this.#api))) this.#causes.set('dns', { kind: 'dns-disabled' });

    const { clusterIP, ports } = service.spec ?? {};
    const port = ports?.[0]?.nodePort ?? 0;
    const serviceProbes: ServiceProbe[] = [{ check: 'service', target: `${clusterIP}:${servicePort}` }];
    for (const node of readyNodes.slice(0, -1))
      serviceProbes.push({ check: 'service', target: `${addressOf(node)}:${port}`, nodeName: node.metadata.name });
    const dnsProbe: Probe = { check: 'dns', target: `${objectName}=${clusterIP}` };
    const probes = [volumeProbe, ...serviceProbes, dnsProbe].filter(({ check }) => !this.#causes.has(check));

    const draft = testPod({ namespace, nodeName, image, probes });
    const pod = await client.create(pods, draft);
    if (isMutated(draft, pod)) return this.#block('pod', { kind: 'pod-mutated' });
    const createdAt = monotonic(clock);
    const podCause = await waitForTestPod(this.#api, pod, this.#timeouts);
    if (podCause) return this.#block(podCause.kind === 'mount-error' ? 'volume' : 'pod', podCause);
    this.#causes.set('pod', undefined);
    // What is slow to start a pod is also slow to load rules and to read a log.
    this.#timeouts.probeMs = Math.max(this.#timeouts.probeMs, monotonic(clock) - createdAt);
    void this.#log.follow(api, namespace, clock, signal);

    await Promise.all([
      this.#check('volume', () => this.#probe(volumeProbe, (message) => ({ kind: 'volume-error', message }))),
      this.#check('service', () => this.#checkService(serviceProbes, Date.parse(creationTimestamp))),
    ]);
    this.#blocker = 'service';
    if (this.causeFor('service')) return;
    const publishTimeoutMs = this.#otherContainerMs;
    const portCheck = { namespace, port, docker, publishTimeoutMs, responseTimeoutMs: portResponseMs };
    await Promise.all([
      this.#check('dns', () => this.#checkDns(dnsProbe)),
      this.#check('port', () => checkPublishedPort(this.#api, portCheck)),
    ]);
  }

  /** For CoreDNS and the port's forwarder, which in a used cluster have had as long to start as the test pod. */
  get #otherContainerMs(): number {
    return this.#options.isNew ? this.#timeouts.startMs : this.#timeouts.probeMs;
  }

  #block(check: Check, cause: Cause): void {
    this.#causes.set(check, cause);
    this.#blocker = check;
  }

  async #check(check: Check, findCause: () => Promise<Cause | undefined>): Promise<void> {
    if (!this.#causes.has(check)) this.#causes.set(check, await findCause());
  }

  async #bindClaim(namespace: string): Promise<Cause | undefined> {
    const api = this.#api;
    const storageClass = (await api.client.list(storageClasses)).items.find(isUsableClass);
    if (!storageClass) return { kind: 'no-storage-class' };
    await api.client.create(persistentVolumeClaims, testClaim(namespace, storageClass.metadata.name));
    const isBound = await api.within(this.#timeouts.requestMs, (signal) =>
      api.watchFor(
        persistentVolumeClaims,
        { namespace },
        signal,
        ({ status }) => status?.phase === 'Bound' || undefined,
      ),
    );
    return isBound ? undefined : { kind: 'claim-unbound' };
  }

  async #probe(probe: Probe, causeOf: (message: string) => Cause): Promise<Cause | undefined> {
    if (await this.#api.within(this.#timeouts.probeMs, () => this.#log.passed(probe))) return undefined;
    const message = this.#log.lastError(probe);
    return message ? causeOf(message) : { kind: 'no-probe-result' };
  }

  /** `startedAt` is cluster time. */
  async #checkService(probes: ServiceProbe[], startedAt: number): Promise<Cause | undefined> {
    const causes = await Promise.all(
      probes.map((probe) => {
        const { target, nodeName } = probe;
        return this.#probe(probe, (message) => ({ kind: 'service-unreachable', target, nodeName, message }));
      }),
    );
    const cause = causes.find((each) => each !== undefined);
    if (!cause) return undefined;
    const { items } = await this.#api.client.list(events, 'default', {
      fieldSelector: 'reason=FailedToSyncProxyRules',
    });
    const rejection = items.findLast(
      ({ lastTimestamp }) => Date.parse(lastTimestamp ?? '') > startedAt - recentEventMs,
    );
    if (!rejection) return cause;
    return { kind: 'rules-rejected', nodeName: rejection.involvedObject.name ?? '', message: rejection.message ?? '' };
  }

  async #checkDns(probe: Probe): Promise<Cause | undefined> {
    const notRunning = await waitForCoreDns(this.#api, this.#otherContainerMs);
    return notRunning ?? this.#probe(probe, (message) => ({ kind: 'lookup-failed', message }));
  }
}
