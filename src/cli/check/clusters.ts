// The clusters of a check. They live in memory, and can read only the site's files.

import { sleep } from '../../base/env/clock.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { type ClusterConfig, defaultClusterConfig } from '../../cluster/config/config.ts';
import { onReadyCluster } from '../../cluster/in-process/ready-cluster.ts';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { isReady, lookAt } from '../../lessons/check.ts';
import { type Terminal, terminalFor } from '../../lessons/verify/commands.ts';
import { siteFetch } from '../course/site-files.ts';
import type { Job } from './job.ts';

export type Session = Terminal & { cluster: Cluster };

/** In ms. A lesson may start with pods that never become ready. */
const settleTimeout = 30_000;
const listTimeout = 5000;
const maxDescribedPods = 3;
const simulationSeed = 1;

/** Empty if the lesson has paused or broken the control plane. */
export function listPods({ cluster, clock }: Session): Promise<Pod[]> {
  const listing = lookAt(cluster).list<Pod>('/api/v1/pods');
  return Promise.race([listing.catch(() => []), sleep(clock, listTimeout).then(() => [])]);
}

const isUnready = (pod: Pod) => !isReady(pod) && !pod.metadata.deletionTimestamp && pod.status?.phase !== 'Succeeded';

export async function waitForPods(session: Session): Promise<void> {
  for (let waited = 0; waited < settleTimeout; waited += 1000) {
    await sleep(session.clock, 1000);
    if (!(await listPods(session)).some(isUnready)) return;
  }
}

/** A task that does not pass is usually waiting for one of these. */
export async function describeUnreadyPods(session: Session): Promise<string[]> {
  const pods = (await listPods(session)).filter(isUnready).slice(0, maxDescribedPods);
  return pods.map(({ metadata, status }) => {
    const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
    const state = containers.find(({ ready }) => !ready)?.state;
    const cause = state?.waiting ?? state?.terminated ?? status?.conditions?.find((each) => each.status === 'False');
    return [`pod ${metadata.name} is not ready`, cause?.reason, cause?.message].filter(Boolean).join(': ');
  });
}

/** Runs `work` on a new cluster with ready nodes. */
export async function onCluster(job: Job, config: ClusterConfig, work: (session: Session) => Promise<void>) {
  const fetchFile = siteFetch(job.site, job.files);
  const origin = 'https://course.invalid/';
  const charts = { url: `${origin}course/charts`, fetch: (url: string) => fetchFile(url.slice(origin.length)) };
  const start = (cluster: Cluster, terminal: Terminal) => {
    const recentWrites: Terminal['recentWrites'] = [];
    return work({
      ...terminal,
      cluster,
      courseCharts: job.course?.charts.length ? charts : undefined,
      // kubectl records its writes here, and the next command waits for the controllers to react to them, as in the
      // page. Paused controllers would never react.
      get recentWrites() {
        return cluster.conductor.state.paused ? undefined : recentWrites;
      },
    });
  };
  if (job.nodes === 'hollow') {
    // Most lessons use the default configuration, so they start from a copy of one bootstrapped cluster.
    const bootstrapped = config === defaultClusterConfig ? config : undefined;
    return onReadyCluster(
      simulationSeed,
      (cluster) => start(cluster, terminalFor(cluster, cluster.simulation)),
      bootstrapped,
      config,
    );
  }
  const { openTerminal, startLinuxCluster } = await import('../course/linux-cluster.ts');
  const cluster = await startLinuxCluster(config, fetchFile);
  try {
    await start(cluster, await openTerminal(cluster));
  } finally {
    await cluster.stop();
  }
}
