// The worker that runs the schedules of `explore` (src/ui/explore/page-host.ts).

import * as Comlink from 'comlink';
import { createProgramExplorer } from '../src/experiments/explore/simulation/create-explorer.ts';

Comlink.expose(createProgramExplorer());
