// Runs scripts in the terminal's shell, one after another in one cluster, and prints their output for scoring `why`.
//
//   node test/suites/why/run.ts [--hollow] [--cluster=NAME] [--addons=A,B] [--router=JSON] SCRIPT...
//
// --cluster starts the cluster of the page's ?cluster=NAME.
// --router starts a cluster with racks, and sets the faults of its router: '{"mtu":1400}'.

import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { isPresetSlot, presets } from '../../../src/cluster/sandbox/presets.ts';
import { startAddonCluster } from '../../integration/support/index.ts';

const timeoutMs = 10 * 60_000;

const { values, positionals } = parseArgs({
  options: {
    hollow: { type: 'boolean' },
    cluster: { type: 'string' },
    addons: { type: 'string' },
    router: { type: 'string' },
  },
  allowPositionals: true,
});
const preset = values.cluster ?? (values.router && 'racks');
if (preset !== undefined && !isPresetSlot(preset)) {
  console.error(`unknown cluster "${preset}"; the clusters are ${Object.keys(presets).join(', ')}`);
  process.exit(2);
}
const cluster = await startAddonCluster({
  addons: values.addons?.split(',') ?? [],
  nodes: values.hollow ? 'hollow' : 'linux',
  ...(preset && { config: presets[preset].config() }),
});
if (values.router) cluster.cluster.faults.setRouter(JSON.parse(values.router));
for (const file of positionals) {
  const script = `(\n${readFileSync(file, 'utf8')}\n) 2>&1`;
  const { code, stdout, stderr, hints } = await cluster.sh(script, undefined, AbortSignal.timeout(timeoutMs));
  console.log(`=== ${file}: exit ${code}\n${stdout}${stderr}${hints.map((hint) => `→ ${hint}\n`).join('')}`);
}
await cluster.stop();
process.exit();
