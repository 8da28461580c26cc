// What set-up and marking get from the page: commands, the home directory and time.

import { sleep } from '../../../base/env/clock.ts';
import { dilatedClock } from '../../../base/env/dilation/clock.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import type { ExamHost } from '../../../lessons/exams/set-up.ts';
import type { Features } from '../../state/features.ts';
import { scriptCommands } from '../session/run-host.ts';

const restMs = 300;

export const createExamHost = (page: Pick<Features, 'commands' | 'files'>, cluster: Cluster): ExamHost => ({
  cluster,
  timer: dilatedClock,
  home: page.files.forKubectl(),
  commandsIn: (files) => scriptCommands(page, () => files),
  rest: () => sleep(dilatedClock, restMs),
  pass: (seconds) => cluster.clock.fastForward(seconds * 1000),
});
