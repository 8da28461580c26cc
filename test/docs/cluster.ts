// Runs the page in Chromium with two Linux nodes. DOCS_DIST and DOCS_PORT select the build and port.

import { existsSync } from 'node:fs';
import { type Browser, chromium, type Page } from '@playwright/test';
import { preview } from 'vite';
import { chromiumArgs, chromiumPath } from '../../scripts/lib/browsers.ts';
import type {} from '../../src/ui/app/automation.ts';
import { eventually } from '../support/eventually.ts';
import { saveScreenshot } from '../support/screenshot.ts';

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

const dist = process.env.DOCS_DIST ?? 'dist';

/** The build step that is still needed, or undefined if the page and the node image exist. */
export function notBuilt(): string | undefined {
  const missing = ['index.html', 'node/manifest.json'].find((file) => !existsSync(`${dist}/${file}`));
  return missing && `There is no ${dist}/${missing}: run \`npm run image && npm run build\` first`;
}

export async function nodesTakePods(page: Page): Promise<void> {
  await page.waitForFunction(() => 'drydock' in window);
  await page.evaluate(() => window.drydock.ready);
  const nodes = `kubectl get nodes -o custom-columns='OS:.status.nodeInfo.osImage,TAINTS:.spec.taints' --no-headers`;
  await until(page, nodes, (output) => output.match(/Debian.* <none>$/gm)?.length === 2);
}

/** Opens the page, runs `work` when both nodes are schedulable, and closes everything. */
export async function withCluster(
  work: (page: Page) => Promise<void>,
  before?: (browser: Browser) => Promise<void>,
): Promise<void> {
  const server = await preview({
    logLevel: 'error',
    build: { outDir: dist },
    preview: { port: Number(process.env.DOCS_PORT ?? 0), host: '127.0.0.1' },
  });
  const browser = await chromium.launch({ executablePath: chromiumPath, args: chromiumArgs });
  try {
    await before?.(browser);
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
    page.setDefaultTimeout(180_000);
    await page.goto(server.resolvedUrls?.local[0] as string);
    await nodesTakePods(page);
    await work(page);
  } catch (error) {
    for (const page of browser.contexts().flatMap((context) => context.pages())) await saveScreenshot(page, 'error');
    throw error;
  } finally {
    await browser.close();
    await server.close();
  }
}
