// The host of `explore` without workers, as in a lesson check or a test under Node. Runs take place on the caller's
// thread. If the caller is itself part of a simulation, they take none of its virtual time.

import { runNested } from '../../base/env/simulated/nested.ts';
import type { ExploreHost } from './host.ts';
import { createProgramExplorer } from './simulation/create-explorer.ts';

export const localHost: ExploreHost = {
  openPool() {
    const explorer = createProgramExplorer();
    return {
      simulators: [
        {
          load: (scenario) => runNested(() => explorer.load(scenario)),
          run: (schedule) => runNested(() => explorer.run(schedule)),
          record: (schedule) => runNested(() => explorer.record(schedule)),
        },
      ],
      // A run in progress cannot be interrupted, but it is short.
      close() {},
    };
  },
};
