// Opens files in the built page, and reads the editor's problem list, which has the marks of every source.

import type { Browser, Page } from '@playwright/test';
import { defaultClusterConfig } from '../../../src/cluster/config/config.ts';
import type {} from '../../../src/ui/app/automation.ts';
import { storeConfig } from '../../e2e/learner-database.ts';

export interface Problem {
  severity: string;
  line: number;
  source: string;
  message: string;
}

export type File = [name: string, text: string];

const config = {
  ...defaultClusterConfig,
  controlPlane: { etcd: 1, apiServers: 1, controllerManagers: 1, schedulers: 1 },
  nodes: [{ role: 'control-plane' }, { role: 'worker', runtime: 'hollow' }],
};

export const write = (page: Page, files: File[]) =>
  page.evaluate((all) => {
    for (const [name, text] of all) window.drydock.files.write(name, text);
  }, files);

export async function openProject(browser: Browser, url: string, files: File[]): Promise<Page> {
  const page = await browser.newPage({ serviceWorkers: 'block', reducedMotion: 'reduce' });
  page.setDefaultTimeout(120_000);
  page.on('pageerror', (error) => console.log(`page error: ${error.message}`));
  await storeConfig(page, config, `${url}/`);
  await page.goto(url);
  await page.getByText(/^\d+ nodes? ready/).waitFor();
  // One error each from the API server, the schema and the YAML parser shows that they have loaded.
  const probe = 'apiVersion: v1\nkind: Secret\nmetadata: {name: _}\n';
  await write(page, [...files, ['probe.yaml', `${probe}---\n${probe.replace('_', 'a')}unknown: 1\n---\na: @\n`]]);
  await page.getByLabel('YAML editor').first().focus();
  await page.getByRole('button', { name: /^Problems: 3 errors/ }).waitFor();
  return page;
}

/** Opens a file, and waits at least `quietMs`, and until 100 ms have passed without a request or a new problem. */
export const problemsIn = (page: Page, file: File, quietMs: number): Promise<Problem[]> =>
  page.evaluate(
    async ([[name, text], quiet]) => {
      const cluster = await window.drydock.ready;
      const { fetch } = cluster;
      let [pending, idle, shown] = [0, 0, ''];
      cluster.fetch = (path, init) => {
        if (!new Headers(init?.headers).has('x-drydock-background')) return fetch(path, init);
        pending++;
        idle = Math.min(idle, quiet - 100);
        return fetch(path, init).finally(() => pending--);
      };
      window.drydock.files.write(name, text);
      const list = 'ul[aria-label=Problems]';
      while (idle < quiet) {
        document.querySelector<HTMLElement>('[title^="Problems:"][aria-expanded=false]')?.click();
        await new Promise((resolve) => setTimeout(resolve, 25));
        const now = document.querySelector(list)?.textContent ?? '';
        idle = pending > 0 || now !== shown ? Math.min(idle, quiet - 100) : idle + 25;
        shown = now;
      }
      cluster.fetch = fetch;
      return [...document.querySelectorAll(`${list} .problem`)].map(({ children: [icon, message, place] }) => ({
        severity: icon?.textContent.replace(/\W/g, '') ?? '',
        line: Number(place?.textContent.replace(/\D/g, '')),
        source: place?.getAttribute('title') ?? '',
        message: message?.textContent ?? '',
      }));
    },
    [file, quietMs] as const,
  );

/** Asks kubectl. With `createNamespaces`, it first creates those that the file needs. */
export async function isAccepted(page: Page, name: string, createNamespaces = false): Promise<boolean> {
  const kubectl = (...args: string[]) => page.evaluate((all) => window.drydock.kubectl(all), args);
  const { exitCode, stderr } = await kubectl('apply', '--dry-run=server', '-f', name);
  const missing = createNamespaces && /namespaces "(.*)" not found/.exec(stderr)?.[1];
  if (missing && (await kubectl('create', 'namespace', missing)).exitCode === 0) return isAccepted(page, name, true);
  return exitCode === 0;
}
