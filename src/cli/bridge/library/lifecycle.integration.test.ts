// What a stopped cluster leaves in its process.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const library = JSON.stringify(new URL('./index.ts', import.meta.url).href);
const clusters = 200;
/** The first ones load and compile code. */
const warmUp = 40;

/** It must end by itself, although each cluster stops with a fault, a watch, a timer and a command in progress. */
const script = `
import { startCluster } from ${library};
const time = process.argv[1];
const heap = async () => {
  for (let i = 0; i < 3; i++) await new Promise((resolve) => setTimeout(resolve, 10)).then(() => gc());
  return process.memoryUsage().heapUsed;
};
let before;
for (let i = 0; i < ${clusters}; i++) {
  if (i === ${warmUp}) before = await heap();
  const cluster = await startCluster({ time });
  await cluster.kubectl('run web --image=nginx');
  await cluster.fetch('/api/v1/pods?watch=1');
  cluster.clock.after(3600000, () => {});
  cluster.faults.kill('node-1');
  cluster.kubectl('wait pod/web --for=delete --timeout=50m').catch(() => {});
  await cluster.stop();
}
console.log((await heap()) - before);
`;

test.each(['real', 'virtual'])(
  `${clusters} clusters in %s time leave no memory or handles`,
  { timeout: 400_000 },
  async (time) => {
    const args = ['--expose-gc', '--input-type=module', '--eval', script, time];
    const { stdout, stderr } = await promisify(execFile)(process.execPath, args, { timeout: 390_000 });
    expect(stderr).toBe('');
    // One cluster takes several megabytes, and the compiler keeps adding code.
    expect(Number(stdout) / (clusters - warmUp)).toBeLessThan(20_000);
  },
);
