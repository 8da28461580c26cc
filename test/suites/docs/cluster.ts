// Drives the page's default cluster, which has two Linux nodes.

import { existsSync } from 'node:fs';
import type { Page } from '@playwright/test';
import type {} from '../../../src/ui/app/automation.ts';
import { eventually } from '../../support/eventually.ts';

/** Runs a script in the page's shell and returns stdout and stderr combined. Times out after `seconds`. */
export async function shell(page: Page, text: string, seconds = 120): Promise<string> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<string>((resolve) => {
    timer = setTimeout(() => resolve(`(no end within ${seconds} s)`), seconds * 1000);
  });
  const output = page.evaluate(async (script) => {
    const { stdout, stderr } = await window.drydock.shell(script);
    return stdout + stderr;
  }, `{\n${text}\n} 2>&1`);
  return Promise.race([output, late]).finally(() => clearTimeout(timer));
}

/** Reruns a script until its output matches. Rejects with the last output. */
export async function until(
  page: Page,
  text: string,
  isRight: (output: string) => boolean,
  seconds = 300,
): Promise<string> {
  let output = '';
  const matches = async () => {
    output = await shell(page, text);
    return isRight(output);
  };
  if (await eventually(page, matches, seconds, 1000)) return output;
  throw new Error(`not within ${seconds} s: ${text}\n${output}`);
}

/** Exits unless the page and the node image are built. */
export function requireBuild(dist: string): void {
  const missing = ['index.html', 'node/manifest.json'].find((file) => !existsSync(`${dist}/${file}`));
  if (!missing) return;
  console.error(`There is no ${dist}/${missing}: run \`npm run image && npm run build\` first`);
  process.exit(1);
}

export async function nodesTakePods(page: Page): Promise<void> {
  await page.waitForFunction(() => 'drydock' in window);
  await page.evaluate(() => window.drydock.ready);
  const nodes = `kubectl get nodes -o custom-columns='OS:.status.nodeInfo.osImage,TAINTS:.spec.taints' --no-headers`;
  await until(page, nodes, (output) => output.match(/Debian.* <none>$/gm)?.length === 2);
}

export async function openCluster(page: Page): Promise<void> {
  page.setDefaultTimeout(180_000);
  await page.goto('/');
  await nodesTakePods(page);
}
