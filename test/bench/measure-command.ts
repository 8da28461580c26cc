// Measures one run of the `drydock` command.

import { spawnSync } from 'node:child_process';

const reportUsage = `data:text/javascript,process.on('exit', () => console.error(JSON.stringify(process.resourceUsage())))`;
const drydock = (...args: string[]) =>
  spawnSync(process.execPath, ['--import', reportUsage, 'scripts/drydock.mjs', ...args], { encoding: 'utf8' });

/** Describes its time and peak memory. Throws if it fails. */
export function measureCommand(...args: string[]): string {
  // Bundles the command before the measurement.
  drydock('--version');
  const began = performance.now();
  const { status, stdout, stderr } = drydock(...args);
  const seconds = (performance.now() - began) / 1000;
  if (status !== 0) throw new Error(`drydock ${args[0]} exited with ${status}:\n${stdout}${stderr}`);
  const usage: NodeJS.ResourceUsage = JSON.parse(stderr.slice(stderr.lastIndexOf('{')));
  const cpu = (usage.userCPUTime + usage.systemCPUTime) / 1e6;
  return `${seconds.toFixed(1)} s, CPU ${cpu.toFixed(1)} s, peak memory ${Math.round(usage.maxRSS / 1024)} MiB`;
}
