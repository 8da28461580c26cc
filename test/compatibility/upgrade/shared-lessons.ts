// Until 0.6, lessons ran in the learner's own sandbox, and opening one deleted what seemed to belong to the last.
// After the upgrade, a lesson that was begun there continues there, and no other lesson changes that sandbox.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'puppeteer-core';
import { serving } from './processes.ts';
import type { Setup } from './scenario.ts';
import {
  checkBuild,
  checkStores,
  click,
  createSandbox,
  expect,
  log,
  openLesson,
  openTab,
  phone,
  setHash,
  shell,
  shows,
  switchTo,
} from './tab.ts';
import { fileInventory } from './term.ts';

/** A sandbox whose last lesson is `id`. */
export interface SharedLesson {
  id: string;
  /** "Show me" is used on this step, which also solves those before it. */
  solvedStep: string;
  /** If the lesson is half-finished, its last step with tasks. */
  remainingStep?: string;
  /** What the learner does afterwards. */
  ownWork: string;
  /** The lesson to open after the upgrade, and an object of its set-up. */
  next: { id: string; object: string };
}

export const ownNamespace = (solvedStep: string): SharedLesson => ({
  id: 'namespaces-and-quotas',
  solvedStep,
  ownWork: `kubectl delete namespace team-c --ignore-not-found && kubectl create namespace team-c &&
    kubectl create configmap thesis -n team-c`,
  next: { id: 'labels-and-selectors', object: 'deployment/frontend' },
});

/** Its name matches a pattern that the lesson's reset.txt deleted. */
export const ownClaim: SharedLesson = {
  id: 'checkpoint-storage',
  solvedStep: 'require-the-password',
  ownWork: `kubectl apply -f - <<END
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data-shopping-cart-0}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
END`,
  next: { id: 'reconciliation', object: 'replicaset/worker' },
};

/** The next lesson has objects of the same names. */
export const halfFinished: SharedLesson = {
  id: 'checkpoint-workloads',
  solvedStep: 'update-at-full-capacity',
  remainingStep: 'an-agent-on-every-node',
  ownWork: `test -f bookshop-3.yaml && echo '# my notes' >> bookshop-3.yaml && kubectl scale deployment catalog --replicas=3`,
  next: { id: 'checkpoint-networking', object: 'deployment/storefront' },
};

/** A changed spec has another generation, and a replaced object another UID. An upgrade adds cluster-info. */
const inventory = `${fileInventory} &&
  kubectl get namespaces,deployments,statefulsets,services,configmaps,secrets,pvc,quota,limitranges -A --no-headers \
    --field-selector=metadata.name!=extension-apiserver-authentication \
    -o custom-columns=N:.metadata.name,U:.metadata.uid,G:.metadata.generation,D:.metadata.deletionTimestamp |
  grep -v '^cluster-info '`;

/** An origin of its own, because the other scenarios count their sandboxes. */
const serverOf = (setup: Setup, build: string) => ({ ...setup, build, host: 'localhost', port: setup.port + 1 });
const inventoriesFile = ({ profile }: Setup) => join(profile, 'shared-lessons.json');

async function solve(page: Page, id: string, step: string, confirmations: string[] = []): Promise<void> {
  await setHash(page, `#lesson/${id}/${step}`);
  await shows(page, /Tasks 0\/\d/);
  for (const label of ['Show me', ...confirmations]) await click(page, label);
  await shows(page, /Tasks (\d)\/\1 Show me/);
}

async function checkCompleted(page: Page, id: string): Promise<void> {
  await setHash(page, `#lesson/${id}/recap`);
  await shows(page, /Lesson completed/);
}

export async function writeSharedLessons(setup: Setup, lessons: readonly SharedLesson[]): Promise<void> {
  const inventories: Record<string, string> = {};
  await serving(serverOf(setup, setup.oldBuild), async (url) => {
    const page = await openTab(setup.browser, url, phone);
    for (const { id, solvedStep, remainingStep, ownWork } of lessons) {
      await createSandbox(page, id);
      await solve(page, id, solvedStep);
      if (!remainingStep) await checkCompleted(page, id);
      await shell(page, ownWork);
      inventories[id] = await shell(page, inventory);
      log(`took ${id} in a shared sandbox`);
    }
    await page.close();
  });
  writeFileSync(inventoriesFile(setup), JSON.stringify(inventories));
}

/** Starts in the lesson's shared sandbox. */
async function checkSharedLesson(page: Page, lesson: SharedLesson, written: string): Promise<void> {
  const { id, solvedStep, remainingStep, next } = lesson;
  async function checkIntact(): Promise<void> {
    await shows(page, remainingStep ? /Tasks (\d)\/\1 Show me/ : /Lesson completed/);
    await shell(page, inventory, written);
  }
  await checkIntact();

  await openLesson(page, `#lesson/${next.id}`);
  const uid = await shell(page, `kubectl get ${next.object} -o jsonpath={.metadata.uid}`);
  expect(written, `${next.id} has objects of its own`).not.toContain(uid);

  await openLesson(page, `#lesson/${id}/${remainingStep ? solvedStep : 'recap'}`);
  await checkIntact();
  if (remainingStep) {
    await solve(page, id, remainingStep, ['Show the solution', 'Apply the solution']);
    await checkCompleted(page, id);
  }
  log(`${id} is intact after a visit to ${next.id}`);
}

export async function upgradeSharedLessons(setup: Setup, lessons: readonly SharedLesson[]): Promise<void> {
  const inventories: Record<string, string> = JSON.parse(readFileSync(inventoriesFile(setup), 'utf8'));
  await serving(serverOf(setup, setup.newBuild), async (url) => {
    const page = await openTab(setup.browser, url, phone);
    await checkBuild(page, setup.newBuild);
    // The page opens the sandbox that was written last.
    for (const lesson of lessons.toReversed()) {
      if (lesson !== lessons.at(-1)) await switchTo(page, lesson.id);
      await checkSharedLesson(page, lesson, inventories[lesson.id]!);
    }
    await checkStores(page);
    await page.close();
  });
}
