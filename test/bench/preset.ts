// Compares the kubeadm-style preset with the default cluster: time until all nodes are Ready, and idle memory.

import { setTimeout as sleep } from 'node:timers/promises';
import { allNodes, type ClusterConfig, defaultClusterConfig, kubeadmConfig } from '../../src/cluster/config/config.ts';
import { storeConfig } from '../e2e/learner-database.ts';
import { type BareBrowser, openBareBrowser } from './bare-browser.ts';
import { median } from './median.ts';

type Visit = (page: BareBrowser, url: string, nodes: number) => Promise<{ ready: number }>;

async function measure(url: string, config: ClusterConfig, visit: Visit) {
  const page = await openBareBrowser();
  const start = async () => (await visit(page, url, allNodes(config).length)).ready;
  try {
    await storeConfig(page, config, url);
    const first = await start();
    await sleep(15_000);
    const { memory, page: privateMemory } = page.usage();
    const reloads: number[] = [];
    while (reloads.length < 3) {
      await page.goto('about:blank');
      await sleep(1100);
      reloads.push(await start());
    }
    return { first, reload: median(reloads), memory, privateMemory };
  } finally {
    await page.close();
  }
}

export async function measurePreset(url: string, visit: Visit): Promise<void> {
  const plain = await measure(url, defaultClusterConfig, visit);
  const preset = await measure(url, kubeadmConfig(), visit);
  const row = (key: keyof typeof plain, aim: number) => ({
    default: Math.round(plain[key]),
    preset: Math.round(preset[key]),
    ratio: Number((preset[key] / plain[key]).toFixed(2)),
    aim,
  });
  console.table({
    'first visit -> all nodes Ready, ms': row('first', 2),
    'reload -> all nodes Ready, ms': row('reload', 2),
    'whole browser after 15 s, PSS in MiB': row('memory', 1.25),
    "the page's process, private MiB": row('privateMemory', 1.25),
  });
}
