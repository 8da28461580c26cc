// A simulated cluster that records its history as the page does, and can make and open copies.

import { expect, onTestFinished } from 'vitest';
import { createMemoryDisks } from '../../../base/env/simulated/memory-disk.ts';
import { memoryFiles } from '../../../base/files/memory-files.ts';
import { isYours } from '../../../base/trace/event.ts';
import { History } from '../../../base/trace/history.ts';
import { defaultClusterConfig } from '../../../cluster/config/config.ts';
import { startSimulatedCluster } from '../../../cluster/in-process/in-process-cluster.ts';
import type { RecipeSteps } from '../../../cluster/sandbox/sandbox-recipe.ts';
import { collect } from '../../../tools/kubectl/collect.ts';
import * as kubectlModule from '../../../tools/kubectl/index.ts';
import { createKubeconfig } from '../../../tools/kubectl/kubeconfig.ts';
import { markOf } from '../../rewind/marks.ts';
import { contentsOf } from '../contents.ts';
import { assembleCopy } from '../copy.ts';
import { latestReleases } from '../helm-releases.ts';
import { presentSteps } from '../present.ts';
import { reconstructSteps } from '../reconstruct.ts';
import { actionsOf, nodesJoined, runAction } from '../run-recipe.ts';
import { readState, recipeStepsOf } from '../steps.ts';
import { offeredVolumes } from '../volumes.ts';

const config = {
  ...defaultClusterConfig,
  controlPlane: { etcd: 1, apiServers: 1, controllerManagers: 1, schedulers: 1 },
};

export async function open(seed: number) {
  const disks = createMemoryDisks();
  const cluster = startSimulatedCluster({ seed, openDisk: disks.open }, { config });
  onTestFinished(() => cluster.stop());
  const { simulation } = cluster;
  const history = new History();
  cluster.trace.subscribe((events) => {
    history.recordCommits(events);
    for (const event of events.filter(isYours)) history.mark(markOf(event, cluster.trace));
  });
  const io = {
    fetch: cluster.fetch,
    files: memoryFiles(),
    clock: { now: () => simulation.now(), after: (ms: number, then: () => void) => simulation.after(ms, then) },
    config: createKubeconfig(),
  };
  const context = { cluster, kubectlModule, io };
  await simulation.finish(nodesJoined(context));
  const traces = () => ({
    io: { ...io, stdout: () => {}, stderr: () => {} },
    fetch: cluster.fetch,
    history,
    until: simulation.now(),
    processes: new Set(cluster.processes().map(({ name }) => name)),
  });
  const kubectl = async (line: string, manifest = '') => {
    const files = memoryFiles({ 'a.yaml': manifest });
    const { stdout, stderr, exitCode } = await simulation.finish(
      collect((all) => kubectlModule.runKubectl(line, all), { ...io, files }),
    );
    expect(exitCode, stderr).toBe(0);
    return stdout;
  };
  return {
    cluster,
    history,
    simulation,
    kubectl,
    /** Runs each line and waits for its effects. */
    async type(...lines: string[]) {
      for (const line of lines) {
        await kubectl(line);
        await simulation.run(8000);
      }
    },
    setDown(...down: string[]) {
      for (const { name } of cluster.processes()) cluster.faults[down.includes(name) ? 'kill' : 'start'](name);
      history.recordProcessStates({ time: simulation.now(), down, cut: [] });
    },
    items: async <T>(plural: string): Promise<T[]> => JSON.parse(await kubectl(`get ${plural} -o json`)).items,
    way: async () => recipeStepsOf(await simulation.finish(reconstructSteps(traces()))),
    state: async () => recipeStepsOf(await simulation.finish(presentSteps(traces()))),
    /** What the share dialog would pack, given the user's choices by item ID. */
    async share(choices: Record<string, boolean> = {}, { isReplay = false, disks = [] as string[] } = {}) {
      const steps = await simulation.finish((isReplay ? reconstructSteps : presentSteps)(traces()));
      const applied = steps.flatMap(({ apply }) => apply);
      const releases = await latestReleases(applied);
      const stored = { disks, dockerVolumes: [], images: [] };
      const volumes = offeredVolumes(await simulation.finish(readState(traces())), stored);
      const material = { config, steps, isReplay, releases, files: [], volumes, images: [] };
      return assembleCopy(material, new Map(Object.entries(choices)), true);
    },
    async follow(way: RecipeSteps) {
      for (const action of actionsOf(way))
        expect(await simulation.finish(runAction(context, action), 900_000)).toBe('');
      await simulation.run(5000);
    },
  };
}

export const summarize = (way: RecipeSteps) => contentsOf({ note: '', config, files: {}, ...way }).slice(1);
