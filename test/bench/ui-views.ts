// Main-thread CPU time of each view of the cluster pane during a real rolling update of 500 pods, relative to the
// cluster diagram. The update is paced, so that all views receive about the same number of changes.

import { ask, deployment, deployments, sleep, until } from './loops-cluster.ts';
import { startInPage } from './loops-page.ts';

const replicas = 500;
const titles = ['Cluster', 'Objects', 'Sequence', 'Scheduling', 'Network', 'Raft', 'etcd keys'];
const path = `${deployments('default')}/web`;

/** Runs in the page. */
async function openView(title: string): Promise<void> {
  async function find<T extends HTMLElement>(selector: string, text = ''): Promise<T> {
    for (let tries = 0; tries < 300; tries++) {
      const found = [...document.querySelectorAll<T>(selector)].find((each) =>
        each.textContent.trim().startsWith(text),
      );
      if (found) return found;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    throw new Error(`not found: ${selector} ${text}`);
  }
  (await find('button[aria-label^="More views"]')).click();
  (await find('[role="menuitemradio"]', title)).click();
  if (title !== 'etcd keys') return;
  // A collapsed tree would draw none of the keys that change.
  const search = await find<HTMLInputElement>('[aria-label="Search keys"]');
  search.value = 'pods web';
  search.dispatchEvent(new Event('input', { bubbles: true }));
}

/** Runs in the page. Shows how much of the view was redrawn. */
async function countMutations(milliseconds: number): Promise<number> {
  let count = 0;
  const observer = new MutationObserver((records) => (count += records.length));
  const pane = document.querySelector('main section[aria-label="Cluster"]') as Element;
  observer.observe(pane, { subtree: true, childList: true, attributes: true, characterData: true });
  await new Promise((resolve) => setTimeout(resolve, milliseconds));
  observer.disconnect();
  return count;
}

/** Measures each view for `seconds` in all. `cores` is the number of cores that the page sees. */
export async function compareViews(seconds: number, cores: number): Promise<void> {
  const cluster = await startInPage(10, cores);
  const { browser } = cluster;
  const status = async () => (await ask(cluster, 'GET', path)).status;
  const totals = titles.map((title) => ({ title, cpu: 0, elapsed: 0, pods: 0, mutations: 0 }));
  try {
    const { metadata, spec } = deployment('web', replicas);
    const pace = { minReadySeconds: 1, strategy: { rollingUpdate: { maxSurge: 10, maxUnavailable: 0 } } };
    await ask(cluster, 'POST', deployments('default'), { metadata, spec: { ...spec, ...pace } });
    await until(async () => (await status()).availableReplicas === replicas, 500);
    // Forwards and then backwards, so that the growth of the trace affects all views equally.
    for (const total of [...totals, ...totals.toReversed()]) {
      if ((await status()).updatedReplicas > replicas - 5 * seconds) {
        await browser.evaluate(() => window.drydock.kubectl('rollout restart deployment/web'));
        await until(async () => (await status()).updatedReplicas < replicas / 2, 500);
        // The first waves are faster than the rest.
        await sleep(6000);
      }
      await browser.evaluate(openView, total.title);
      await sleep(1500);
      const before = await status();
      total.cpu += await browser.mainThreadTime(async () => {
        const began = performance.now();
        total.mutations += await browser.evaluate(countMutations, seconds * 500);
        total.elapsed += (performance.now() - began) / 1000;
      });
      total.pods += (await status()).updatedReplicas - before.updatedReplicas;
    }
  } finally {
    await cluster.stop();
  }
  const [baseline = Number.NaN] = totals.map(({ cpu, elapsed }) => cpu / elapsed);
  console.log(`${replicas} pods rolling, the page sees ${cores} cores (aim: a ratio of at most 1)`);
  console.table(
    totals.map(({ title, cpu, elapsed, pods, mutations }) => ({
      view: title,
      'main thread ms/s': Math.round(cpu / elapsed),
      ratio: Number((cpu / elapsed / baseline).toFixed(2)),
      'pods replaced': pods,
      'DOM mutations': mutations,
    })),
  );
}
