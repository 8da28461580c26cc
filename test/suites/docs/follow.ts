// Runs a docs page and checks its output. Pages use the format of test/fixtures/corpus/snippets.ts, and a title may end in:
//
//   (until)      retries until the output matches, for up to 100 seconds of cluster time
//   (until 600)  the same, for 600 seconds
//   (clean up)   runs even after an earlier snippet has failed
//
// Each page gets its own default namespace, and stops at its first failing snippet.

import type { Page } from '@playwright/test';
import { parseSnippets, type Snippet, unseen } from '../../fixtures/corpus/snippets.ts';
import { eventually } from '../../support/eventually.ts';
import { shell } from './cluster.ts';

const indented = (text: string) => text.trimEnd().replace(/^/gm, '      ');

/** Describes how the snippet's output differs from the expected one, if it does. */
export async function attempt(page: Page, snippet: Snippet): Promise<string | undefined> {
  const until = /\(until(?: (\d+))?\)$/.exec(snippet.title);
  const seconds = Number(until?.[1] ?? (until ? 100 : 400));
  let screen = '';
  const matches = async () => {
    screen = await shell(page, snippet.text, Math.max(60, seconds));
    return unseen(snippet, screen) === undefined;
  };
  if (await (until ? eventually(page, matches, seconds, 500) : matches())) return undefined;
  const state = await shell(
    page,
    'kubectl get pods -o wide; kubectl get events --sort-by=.lastTimestamp | tail -12',
    60,
  );
  return `${snippet.title}\n    wanted: ${unseen(snippet, screen)}\n    seen:\n${indented(screen)}\n    then:\n${indented(state)}`;
}

/** Runs `work` with a namespace as the shell's default, then deletes it. */
export async function inNamespace(page: Page, namespace: string, work: () => Promise<void>): Promise<void> {
  await shell(
    page,
    `cd; kubectl create namespace ${namespace}; kubectl config set-context --current --namespace=${namespace}`,
    60,
  );
  await work();
  await shell(
    page,
    `kill $(jobs -p); unset KUBECONFIG; kubectl config set-context --current --namespace=default; kubectl delete namespace ${namespace} --wait=false`,
    60,
  );
}

/** Runs a docs page and rejects with its first failure. */
export async function follow(page: Page, name: string, text: string): Promise<void> {
  let wrong: string | undefined;
  await inNamespace(page, name.split('/').at(-1) as string, async () => {
    for (const snippet of parseSnippets(text)) {
      if (wrong !== undefined && !snippet.title.endsWith('(clean up)')) continue;
      const fault = await attempt(page, snippet);
      wrong ??= fault;
    }
  });
  if (wrong) throw new Error(wrong);
}
