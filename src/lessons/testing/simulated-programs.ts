// Runs the programs of bundled lessons on a simulated cluster, in this thread.

import type { Running } from '../../base/env/env.ts';
import type { UserProgram, UserPrograms } from '../../cluster/cluster.ts';
import { adminUser, apiServerUrl, tokenOf } from '../../cluster/config/plan.ts';
import type { SimulatedCluster } from '../../cluster/in-process/in-process-cluster.ts';
import { runProgram } from '../../cluster/user-code/run-program.ts';

export function simulatedPrograms(cluster: SimulatedCluster): UserPrograms {
  const entries = new Map<string, { program: UserProgram; running: Promise<Running> }>();
  const stop = (name: string) => {
    const entry = entries.get(name);
    if (!entry) return;
    entry.program.state = 'stopped';
    void entry.running.then((running) => running.stop());
    cluster.simulation.kill(name);
  };
  return {
    all: () => [...entries.values()].map(({ program }) => program),
    subscribe: () => () => {},
    run(name, source) {
      stop(name);
      const program = { name, state: 'starting' as UserProgram['state'], lines: [] as string[], source };
      const env = cluster.simulation.env(name);
      const running = runProgram(env, source, {
        server: apiServerUrl,
        token: tokenOf(cluster.plan, adminUser),
        hostClock: env.clock,
        print: (text) => program.lines.push(text),
        onFailure: (message) => Object.assign(program, { state: 'failed', message }),
      });
      void running.then(() => {
        if (program.state === 'starting') program.state = 'running';
      });
      entries.set(name, { program, running });
    },
    stop,
    fetch: (url, init) => cluster.host.outside.fetch(url, init),
  };
}
