// npm run pack:headless [-- DIR]: writes drydock-headless-VERSION.tgz, by default into the checkout.

import { resolve } from 'node:path';
import { packHeadless } from './lib/headless-package.mjs';
import { ensureDependencies, ensureGenerated, root } from './lib/run.mjs';

await ensureDependencies();
await ensureGenerated();
const [directory = root] = process.argv.slice(2);
// npm runs scripts in the package's root, and passes the user's working directory in INIT_CWD.
console.log(await packHeadless(resolve(process.env.INIT_CWD ?? '.', directory)));
