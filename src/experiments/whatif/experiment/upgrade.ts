// Upgrades nodes as an administrator or a managed cluster does: drains one, waits, uncordons it, and drains the next.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { nodes, pods, type RestClient } from '../../../kubernetes/client/index.ts';
import { servingTime } from './serving-time.ts';

/** How long the upgrade of a node takes. It is cut short once the evicted pods have been replaced. */
const nodeUpgradeMs = 3 * 60_000;
/** Longer than a controller needs to create a replacement. Each later check waits twice as long. */
const firstCheckMs = 2000;
/** Less than an experiment waits for a change. */
const maxCheckMs = 30_000;
/** `servingTime` can be this early. */
const servingMarginMs = 1000;

export interface UpgradeOptions {
  client: RestClient;
  clock: Clock;
  signal: AbortSignal | undefined;
  /** Resolves with whether every pod was evicted. */
  drain(node: string): Promise<boolean>;
  uncordon(node: string): Promise<void>;
  /** Called before each wait for the replacements. */
  onWait(): void;
}

/** It ends at a drain that fails. A node that was cordoned stays so. */
export async function upgradeNodes(names: readonly string[], options: UpgradeOptions): Promise<void> {
  const { client, clock, signal } = options;
  const allNodes = (await client.list(nodes, '', { signal })).items;
  const cordoned = allNodes.filter(({ spec }) => spec?.unschedulable).map(({ metadata }) => metadata.name);
  const isStarting = (pod: Pod) => keepsRunning(pod) && !hasStarted(pod, clock.now());

  async function awaitReplacements(): Promise<void> {
    const end = clock.now() + nodeUpgradeMs;
    for (let waitMs = firstCheckMs; clock.now() < end; waitMs = Math.min(2 * waitMs, maxCheckMs)) {
      options.onWait();
      await sleep(clock, Math.min(waitMs, end - clock.now()), signal);
      if (!(await client.list(pods, '', { signal })).items.some(isStarting)) return;
    }
  }

  for (const name of names) {
    if (!(await options.drain(name))) return;
    await awaitReplacements();
    if (!cordoned.includes(name)) await options.uncordon(name);
  }
}

const keepsRunning = ({ metadata, spec, status }: Pod) =>
  !metadata.deletionTimestamp && (spec.restartPolicy ?? 'Always') === 'Always' && status?.phase !== 'Failed';

const hasStarted = (pod: Pod, now: number) => isReady(pod) && (servingTime(pod) ?? 0) + servingMarginMs <= now;
