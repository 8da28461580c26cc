// Registers the node and maintains its status and Lease. Upstream: kubelet_node_status.go,
// component-helpers/apimachinery/lease.
// Invariants: the Lease is renewed every quarter of its duration; the status is written on change and otherwise every
// five minutes; the first interval after a change has up to 50% jitter, so that nodes do not report in lockstep; errors
// never stop the loop.

import { sleep } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { isDockerNode } from '../../api/docker-nodes.ts';
import type { Lease, Node, NodeStatus } from '../../api/generated/types.ts';
import { hollowNodeLabel } from '../../api/helpers/hollow-node.ts';
import { formatMicroTime } from '../../api/time.ts';
import { storageLabel } from '../../client/component-helpers/storage-location.ts';
import { leases, nodes } from '../../client/resources.ts';
import { isAlreadyExists, isNotFound } from '../../client/rest/errors.ts';
import type { RestClient } from '../../client/rest/rest-client.ts';
import type { KubeletOptions } from '../config.ts';
import { jsonEqual } from '../status/json-equal.ts';
import { labelsSetByKubelet, type NodeFacts, newNode, nodeStatus, turnsOf } from './node-object.ts';

export interface NodeStatusOptions {
  env: Env;
  client: RestClient;
  kubelet: KubeletOptions;
  facts(): Promise<NodeFacts>;
  /** Runs setup after registration and before the first status report. */
  prepare(node: Node): Promise<void>;
  /** Records a node Event with this reason. */
  recordEvent(reason: string): void;
  /** Called when the machine's boot ID differs from the Node's. */
  recordReboot(bootId: string): void;
  signal: AbortSignal;
}

const leaseNamespace = 'kube-node-lease';
const defaultLeaseDurationSeconds = 40;
const renewalsPerLease = 4;
/** The largest fraction by which a renewal interval is lengthened. */
const renewalJitter = 0.04;
const defaultReportFrequencyMs = 300_000;
const minRegisterWaitMs = 100;
const maxRegisterWaitMs = 7000;
/** How long (cluster ms) to wait for `prepare` before reporting status anyway. */
const maxPrepareWait = 10_000;

/** The timestamps of conditions do not count as a change. */
function hasChanged(before: NodeStatus | undefined, wanted: NodeStatus): boolean {
  const { conditions = [], images, ...otherFields } = wanted;
  const oldFields = before as Record<string, unknown> | undefined;
  if (Object.entries(otherFields).some(([key, value]) => !jsonEqual(value, oldFields?.[key]))) return true;
  if (!jsonEqual(images, before?.images)) return true;
  return conditions.some((condition) => {
    const old = before?.conditions?.find((other) => other.type === condition.type);
    return old?.status !== condition.status || old?.reason !== condition.reason || old?.message !== condition.message;
  });
}

export class NodeStatusManager {
  private readonly options: NodeStatusOptions;
  private node: Node | undefined;
  private lease: Lease | undefined;
  private hadLease = false;
  private reportDue = 0;
  private writing: Promise<void> | undefined;
  private again = false;
  private cordoned = false;

  constructor(options: NodeStatusOptions) {
    this.options = options;
  }

  /** Creates the Node or adopts the existing one, retrying until it succeeds. */
  async register(): Promise<void> {
    const { env, client, kubelet, signal } = this.options;
    let wait = minRegisterWaitMs;
    while (!signal.aborted) {
      try {
        const wanted = newNode(kubelet, await this.options.facts());
        try {
          this.node = await client.create(nodes, wanted, { signal });
        } catch (error) {
          if (!isAlreadyExists(error)) throw error;
          this.node = await this.adopt(wanted);
        }
        // Wait for setup before reporting: a brief NotReady would needlessly taint a restarted node.
        const prepared = new AbortController();
        const late = sleep(env.clock, maxPrepareWait, AbortSignal.any([signal, prepared.signal])).catch(() => {});
        await Promise.race([this.options.prepare(this.node), late]);
        prepared.abort();
        this.reportDue = 0;
        await this.report();
        kubelet.log?.('I', 'kubelet_node_status.go', 'Successfully registered node', { node: kubelet.nodeName });
        return;
      } catch (error) {
        const fields = { err: messageOf(error), node: kubelet.nodeName };
        kubelet.log?.('E', 'kubelet_node_status.go', 'Unable to register node with API server', fields);
        await sleep(env.clock, wait, signal).catch(() => {});
        wait = Math.min(maxRegisterWaitMs, wait * 2);
      }
    }
  }

  /** Renews the Lease and reports the status on time until the signal aborts. */
  async run(): Promise<void> {
    const { env, kubelet, signal } = this.options;
    const leaseDurationMs = (kubelet.nodeLeaseDurationSeconds ?? defaultLeaseDurationSeconds) * 1000;
    const interval = leaseDurationMs / renewalsPerLease;
    while (!signal.aborted) {
      await this.renewLease().catch((error) => {
        kubelet.log?.('E', 'controller.go', 'Failed to ensure lease exists, will retry', { err: messageOf(error) });
        this.lease = undefined;
      });
      this.hadLease ||= this.lease !== undefined;
      await this.update();
      // A renewal that failed is work: the Node may be Unknown until one succeeds.
      const clock = this.lease ? heartbeatClock(env.clock) : env.clock;
      await sleep(clock, interval * (1 + env.random.next() * renewalJitter), signal).catch(() => {});
    }
  }

  /** Writes the status if it changed or is due. Calls during a write coalesce into one more write. */
  update(): Promise<void> {
    if (this.writing) {
      this.again = true;
      return this.writing;
    }
    this.writing = this.report()
      .catch((error) => {
        if (isNotFound(error)) return this.register();
        return undefined;
      })
      .finally(() => {
        this.writing = undefined;
        if (this.again && !this.options.signal.aborted) {
          this.again = false;
          void this.update();
        }
      });
    return this.writing;
  }

  /** Takes the informer's Node as the baseline for the next comparison. */
  observe(node: Node): void {
    const cordoned = node.spec?.unschedulable === true;
    if (cordoned !== this.cordoned) this.options.recordEvent(cordoned ? 'NodeNotSchedulable' : 'NodeSchedulable');
    this.cordoned = cordoned;
    this.node = node;
  }

  private async report(): Promise<void> {
    const { env, client, kubelet, signal } = this.options;
    const facts = await this.options.facts();
    const before = this.node?.status;
    const wanted = nodeStatus(kubelet, facts, before);
    const changed = hasChanged(before, wanted);
    if (!changed && facts.now < this.reportDue) return;
    this.node = await client.patch(
      nodes,
      { name: kubelet.nodeName },
      'application/strategic-merge-patch+json',
      { status: wanted },
      { subresource: 'status', signal },
    );
    const frequency = kubelet.nodeStatusReportFrequencyMs ?? defaultReportFrequencyMs;
    this.reportDue = env.clock.now() + frequency * (changed ? 0.5 + env.random.next() : 1);
    const { bootId } = facts.info;
    if (before?.nodeInfo?.bootID && before.nodeInfo.bootID !== bootId) this.options.recordReboot(bootId);
    for (const reason of turnsOf(before, wanted)) this.options.recordEvent(reason);
  }

  /** Updates only the kubelet-owned labels of an existing Node. */
  private async adopt(wanted: Node): Promise<Node> {
    const { client, kubelet, signal } = this.options;
    const current = await client.get(nodes, { name: kubelet.nodeName }, { signal });
    // A hollow node becomes a Linux node once the node image is built, and can take a Docker node's name.
    // A Docker node's configured labels change with `drydock up --config`.
    const removable = [hollowNodeLabel, storageLabel, ...(isDockerNode(wanted) ? labelsSetByKubelet(current) : [])];
    const removals = Object.fromEntries(removable.map((key) => [key, null]));
    const labels = Object.fromEntries(
      Object.entries({ ...removals, ...wanted.metadata.labels }).filter(
        ([key, value]) => (current.metadata.labels?.[key] ?? null) !== value,
      ),
    );
    const patch: Record<string, unknown> = {};
    if (Object.keys(labels).length > 0) patch['metadata'] = { labels };
    if (!current.spec?.podCIDR && kubelet.podCidr)
      patch['spec'] = { podCIDR: kubelet.podCidr, podCIDRs: [kubelet.podCidr] };
    if (Object.keys(patch).length === 0) return current;
    return client.patch(nodes, { name: kubelet.nodeName }, 'application/merge-patch+json', patch, { signal });
  }

  private async renewLease(): Promise<void> {
    const { env, client, kubelet, signal } = this.options;
    const spec = {
      holderIdentity: kubelet.nodeName,
      leaseDurationSeconds: kubelet.nodeLeaseDurationSeconds ?? defaultLeaseDurationSeconds,
      renewTime: formatMicroTime(env.clock.now()),
    };
    if (this.lease) {
      this.lease = await client.update(leases, { ...this.lease, spec: { ...this.lease.spec, ...spec } }, { signal });
      return;
    }
    const key = { namespace: leaseNamespace, name: kubelet.nodeName };
    const owners = this.node?.metadata.uid
      ? [{ apiVersion: 'v1', kind: 'Node', name: kubelet.nodeName, uid: this.node.metadata.uid }]
      : [];
    try {
      const current = await client.get(leases, key, { signal });
      this.lease = await client.update(leases, { ...current, spec: { ...current.spec, ...spec } }, { signal });
    } catch (error) {
      if (!isNotFound(error)) throw error;
      // The Node may have gone with its Lease. A report finds out without waiting for the informer.
      if (this.hadLease) this.reportDue = 0;
      const metadata = { ...key, ...(owners.length > 0 ? { ownerReferences: owners } : {}) };
      this.lease = await client.create(leases, { metadata, spec }, { signal });
    }
  }
}
