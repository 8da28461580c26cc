// npm test: installs the npm packages, which the runner (test/main.ts) needs, and starts it.

import { ensureDependencies, ensureGenerated } from './lib/run.mjs';

await ensureDependencies();
await ensureGenerated();
// in this process, so that the runner receives signals and has time to stop its steps
await import('./test/main.ts');
