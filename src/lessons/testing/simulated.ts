// Runs a lesson's scenario on a simulated cluster with hollow nodes: virtual time, one seed.

import { runNested } from '../../base/env/simulated/nested.ts';
import { getOrInsert } from '../../base/lib/maps.ts';
import { type ClusterConfig, defaultClusterConfig } from '../../cluster/config/config.ts';
import type { SimulatedCluster } from '../../cluster/in-process/in-process-cluster.ts';
import { onReadyCluster } from '../../cluster/in-process/ready-cluster.ts';
import { localHost } from '../../experiments/explore/local-host.ts';
import type { Check, ExploredProgram } from '../check.ts';
import type { Lesson, LessonFile } from '../format/format.ts';
import { exploreProgram, type SearchRequest } from '../runner/explore-program.ts';
import type { Commands } from '../runner/play.ts';
import { lessonProgram } from '../runner/programs.ts';
import { commandsFor, terminalFor } from '../verify/commands.ts';
import type { Scenario } from '../verify/scenarios.ts';
import { runScenario } from '../verify/verify.ts';
import { simulatedPrograms } from './simulated-programs.ts';

const sleep = (cluster: SimulatedCluster, milliseconds: number) =>
  new Promise<void>((resolve) => cluster.simulation.after(milliseconds, resolve));

type Work = (cluster: SimulatedCluster, commands: Commands, wait: () => Promise<void>) => Promise<void>;

/** Enough for lessons that kill or disconnect no process. */
export const smallConfig: ClusterConfig = {
  ...defaultClusterConfig,
  controlPlane: { etcd: 1, apiServers: 1, controllerManagers: 1, schedulers: 1 },
};

/** `onReadyCluster`, with the commands that a lesson runs. */
export const onSimulatedCluster = (seed: number, work: Work, before?: ClusterConfig, config = before): Promise<void> =>
  onReadyCluster(
    seed,
    (cluster) => work(cluster, commandsFor(terminalFor(cluster, cluster.simulation)), () => sleep(cluster, 500)),
    before,
    config,
  );

/** A search is deterministic, so all scenarios and seeds share its result. It takes no virtual time. */
const searches = new Map<string, Promise<ExploredProgram>>();
const searchOnce = (request: SearchRequest) =>
  getOrInsert(searches, JSON.stringify(request), () => runNested(() => exploreProgram(localHost, request)));

const stops = ({ text }: LessonFile) => /^(kill|cut) /m.test(text);

/** Runs a scenario on its own cluster; with `quickly`, on a copy of a bootstrapped one. `observe` is called first. */
export const simulateScenario = (
  loaded: { lesson: Lesson; checks: Record<string, Check> },
  scenario: Scenario,
  seed: number,
  quickly = false,
  observe?: (cluster: SimulatedCluster) => void,
): Promise<void> => {
  const { start, solution, ways, wrong } = loaded.lesson;
  const kind = [...start, ...solution, ...ways, ...wrong].some(stops) ? defaultClusterConfig : smallConfig;
  const own = loaded.lesson.cluster;
  return onSimulatedCluster(
    seed,
    (cluster, commands, wait) => {
      Object.assign(cluster, { programs: simulatedPrograms(cluster) });
      observe?.(cluster);
      const program = lessonProgram(loaded.lesson, cluster, searchOnce);
      return runScenario(loaded, scenario, cluster, { commands, wait, program });
    },
    quickly && !own ? kind : undefined,
    own,
  );
};
