// A term's work, written through the interface of 0.4 or later. Only the first sandbox boots Linux.

import type { Page } from 'puppeteer-core';
import type { Coursework } from './coursework.ts';
import {
  click,
  clickAndLoad,
  closeDialog,
  expect,
  log,
  phone,
  renameSandbox,
  setHash,
  shell,
  shows,
  submit,
  switchTo,
} from './tab.ts';
import { writeWork } from './work.ts';

export const titles = {
  linux: 'My sandbox',
  marked: 'CKAD paper marked (imported tasks)',
  unfinished: 'CKAD paper unfinished (imported tasks)',
  practice: 'CKAD practice task - KEEP',
};

/** Prints every file's name, type, mode and checksum. */
export const fileInventory = `find . -mindepth 1 | sort | while read -r f; do stat -c '%n %F %a' "$f"; done &&
  find . -type f | sort | xargs sha256sum`;

/** Also prints the identity of objects. An upgrade may roll add-ons, and adds cluster-info, so it omits those. */
export const inventory = `${fileInventory} &&
  kubectl get namespaces,configmaps,pvc,replicasets -A --no-headers --field-selector=metadata.name!=extension-apiserver-authentication -o custom-columns=N:.metadata.name,U:.metadata.uid,D:.data.mode |
  grep -v -e '^coredns-' -e '^cluster-info '`;

/** Succeeds once each namespace has its kube-root-ca.crt, which a new cluster publishes a little later. */
const hasRootCertificates = `certificates=$(kubectl get configmaps -A -o name | grep -c kube-root-ca.crt) &&
  test "$certificates" = "$(kubectl get namespaces -o name | wc -l)"`;

/** Starts a paper or practice task. The mode "fast" earns 100%, and any other 75%. */
async function answer(page: Page, paper: string, mode: string): Promise<void> {
  await setHash(page, `#exam/ckad/${paper}`);
  await clickAndLoad(page, 'Start in a new cluster');
  await shows(page, /Create the ConfigMap settings/);
  const namespace = await page.$$eval('[data-name]', (names) => names[1]?.textContent);
  await shell(page, `kubectl create configmap settings -n ${namespace} --from-literal=mode=${mode}`);
}

/** Returns the inventory of each sandbox by its title. */
export async function writeTerm(
  page: Page,
  classLink: string,
  folder: string,
  coursework: Coursework,
): Promise<Record<string, string>> {
  const inventories: Record<string, string> = {};
  async function finish(title: string): Promise<void> {
    await shell(
      page,
      `echo '${title}' > title.txt; echo AP+A | base64 -d > data; chmod 750 data; ln -sf data alias; mkdir -p empty`,
    );
    await shell(page, hasRootCertificates);
    const { stdout, stderr } = await page.evaluate((script) => window.drydock.shell(script), coursework.inventory);
    expect(stderr).toBe('');
    inventories[title] = stdout;
    log(`wrote ${title}`);
  }

  await setHash(page, classLink);
  await submit(page, 'Your name', 'Ada');
  await shows(page, /You are in a class as Ada/);
  await closeDialog(page);
  await click(page, 'Menu');
  await click(page, 'Dark');
  await shell(
    page,
    "mkdir -p site; printf 'FROM busybox\\nRUN echo built > /note' > site/Dockerfile; docker build -t site:1 site",
  );
  await writeWork(page, 'main', 'site:1');
  await finish(titles.linux);

  await page.setViewport(phone);
  await coursework.write(page, folder, finish);

  await answer(page, 'marked/~', 'slow');
  await click(page, 'End exam');
  await shows(page, /75%: passed/);
  await finish(titles.marked);

  await answer(page, 'practice/~settings', 'slow');
  await click(page, 'Mark my work');
  await shows(page, /Create a ConfigMap: 75%/);
  await renameSandbox(page, 'CKAD practice task', titles.practice);
  await finish(titles.practice);

  await answer(page, 'unfinished/~', 'fast');
  await finish(titles.unfinished);
  await switchTo(page, coursework.lastTitle);
  return inventories;
}
