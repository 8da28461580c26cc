// The worker that runs the simulations of `whatif` (src/ui/whatif/page-pool.ts).

import * as Comlink from 'comlink';
import { createSimulator } from '../src/experiments/whatif/experiment/create-simulator.ts';

Comlink.expose(createSimulator());
