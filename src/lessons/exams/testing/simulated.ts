// An exam's cluster with hollow nodes in virtual time, started from a copy of a bootstrapped one.

import { lessonClusters } from '../../runner/own-cluster.ts';
import { onSimulatedCluster, smallConfig } from '../../testing/simulated.ts';
import type { ExamName } from '../curricula.ts';
import { clusterFor, extraWorkerFor } from '../paper.ts';
import type { ExamHost } from '../set-up.ts';
import type { TaskTemplate } from '../template.ts';
import { createHost } from '../verify.ts';

const configs = { ckad: smallConfig, cka: lessonClusters.kubeadm() };

/** The `templates` may need a larger cluster, or one of their own. */
export function simulateExam(
  exam: ExamName,
  seed: number,
  work: (host: ExamHost) => Promise<void>,
  templates: readonly TaskTemplate[] = [],
): Promise<void> {
  const own = templates[0]?.cluster;
  const config = extraWorkerFor(templates) ? clusterFor(exam, templates) : configs[exam];
  return onSimulatedCluster(
    seed,
    (cluster) => work(createHost(cluster, cluster.simulation)),
    own ? undefined : config,
    own ?? config,
  );
}
