// npm run bench -- npm-limits
//
// Measures npm's shortcut on large projects, with a registry in memory: the CPU time, the longest time without
// yielding, and how much it downloads before it declines.

import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout } from 'node:timers/promises';
import type { Bytes } from '../../src/nodes/image-store/file-tree.ts';
import { PackageControl } from '../../src/package-managers/control.ts';
import type { NpmRegistry } from '../../src/package-managers/npm/registry.ts';
import { tarball } from '../../src/package-managers/testing/registry.ts';

const namesUpTo = (count: number) => Array.from({ length: count }, (_, index) => `p${index}`);
const rangesOf = (names: string[]) => Object.fromEntries(names.map((name) => [name, '1']));

/** Prints the cost of one command, and returns its CPU seconds. */
async function measure(what: string, registry: Partial<NpmRegistry>, args: string, project: object, lock = '') {
  const body = ['/app\n', `${args.replaceAll(' ', '\n')}\n`, '', '', JSON.stringify(project), lock].join('\0');
  const delay = monitorEventLoopDelay();
  delay.enable();
  await setTimeout(20);
  const start = process.cpuUsage();
  const response = await new PackageControl(registry as NpmRegistry, async () => {}).respond('/npm/resolve', { body });
  const { user, system } = process.cpuUsage(start);
  await setTimeout(20);
  delay.disable();

  const seconds = (user + system) / 1e6;
  const result = response.ok ? 'done' : `declined (${await response.text()})`;
  console.log(`${what}: ${seconds.toFixed(2)} s, at most ${Math.round(delay.max / 1e6)} ms at a time, ${result}`);
  return seconds;
}

/** Each package needs one of two releases of the same library, so half of them get their own copy. */
const conflicting: Partial<NpmRegistry> = {
  async packument(name) {
    const dependencies = name === 'lib' ? {} : { lib: String(1 + (Number(name.slice(1)) % 2)) };
    const releases = ['1.0.0', '2.0.0'].map((version) => [version, { name, version, dependencies, dist: {} }]);
    return { name, 'dist-tags': { latest: '2.0.0' }, versions: Object.fromEntries(releases) };
  },
};
const costs: number[] = [];
for (const count of [100, 300, 900, 2700]) {
  const project = { dependencies: rangesOf(namesUpTo(count)) };
  costs.push(await measure(`${count} direct dependencies`, conflicting, 'install --package-lock-only', project));
}
const [, , smaller = 0, larger = 0] = costs;
console.log(`Three times as many dependencies: ${(larger / smaller).toFixed(1)}x the time`);

const names = namesUpTo(100);
const eightMegabytes = (await tarball('package', { 'package.json': '{}', data: 'x'.repeat(8e6) })) as Bytes;
const packages = Object.fromEntries(
  names.map((name) => [`node_modules/${name}`, { version: '1.0.0', integrity: 'x' }]),
);
let downloads = 0;
const large: Partial<NpmRegistry> = {
  async tarball() {
    downloads++;
    return eightMegabytes;
  },
};
const lock = JSON.stringify({ lockfileVersion: 3, packages });
await measure('npm ci with 800 MB', large, 'ci', { dependencies: rangesOf(names) }, lock);
console.log(
  `Downloaded ${downloads} of ${names.length}; peak memory ${Math.round(process.resourceUsage().maxRSS / 1e3)} MB`,
);
