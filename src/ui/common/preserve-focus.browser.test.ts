import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { openReady, webDeployment } from '../testing/open-page.ts';
import { preserveFocus } from './preserve-focus.ts';

beforeEach(() => page.viewport(1440, 900));

/** Waits for the page's lazy modules too, one of which starts `preserveFocus`. */
async function open() {
  const opened = await openReady();
  await vi.dynamicImportSettled();
  return opened;
}

/** Focuses an element as the keyboard would, and presses Enter. */
async function enter(locator: { element(): Element }): Promise<void> {
  await userEvent.keyboard('{Shift}');
  (locator.element() as HTMLElement).focus();
  await userEvent.keyboard('{Enter}');
}

test("focus moves to a button's replacement, and returns on close", async () => {
  const { screen } = await open();
  const member = screen.getByRole('button', { name: /^etcd-3/ });
  await enter(member);
  await expect.element(screen.getByRole('heading', { name: 'etcd-3' })).toHaveFocus();
  await expect
    .element(screen.getByText(/^It follows etcd-1 in term 2 and has applied all entries that it knows are committed/))
    .toBeVisible();
  await enter(screen.getByRole('button', { name: 'Kill', exact: true }));
  await expect.element(screen.getByRole('button', { name: 'Start', exact: true })).toHaveFocus();
  await enter(screen.getByRole('button', { name: 'Close the inspector' }));
  await expect.element(member).toHaveFocus();
});

test('a button that had the focus before the start is followed too', async () => {
  const row = document.body.appendChild(document.createElement('div'));
  onTestFinished(() => row.remove());
  row.innerHTML = '<button>First</button><button>Second</button>';
  const first = row.querySelector('button')!;
  await userEvent.keyboard('{Shift}');
  first.focus();
  onTestFinished(preserveFocus());
  first.remove();
  await expect.element(page.getByRole('button', { name: 'Second' })).toHaveFocus();
});

test('a briefly disabled button regains focus', async () => {
  const { screen, cluster } = await open();
  await screen.getByRole('button', { name: 'Pause the cluster' }).click();
  void cluster.roll(cluster.put('deployments', webDeployment(1)));
  const next = screen.getByRole('button', { name: 'Step: run the next step' });
  await expect.element(next).toBeEnabled();
  for (const steps of [1, 2]) {
    await expect.element(next).toBeEnabled();
    if (steps === 1) await enter(next);
    else await userEvent.keyboard('{Enter}');
    await expect.element(screen.getByText(`${steps} completed`)).toBeVisible();
    await expect.element(next).toHaveFocus();
  }
});

test('after a button is removed, the next key goes to the page and types nothing', async () => {
  const { screen } = await open();
  await screen.getByRole('button', { name: 'Pause the cluster' }).click();
  const run = screen.getByRole('button', { name: 'Run to next step' });
  await expect.element(run).toBeEnabled();
  await enter(run);
  await expect.element(screen.getByRole('button', { name: 'Stop here' })).toHaveFocus();
  await userEvent.keyboard('p');
  await expect.element(screen.getByRole('button', { name: 'Resume the cluster' })).toBeVisible();
  // "Stop here" is removed in turn, and the focus skips the search field and the menus that follow it.
  await expect.element(screen.getByRole('checkbox', { name: 'Follow' })).toHaveFocus();
});

test('in a narrow window the focus goes along from pane to pane', async () => {
  await page.viewport(390, 844);
  const { screen, cluster } = await open();
  await enter(screen.getByRole('button', { name: 'Try an example' }));
  await expect.element(screen.getByRole('button', { name: 'File tree' })).toHaveFocus();
  await enter(screen.getByRole('button', { name: 'Cluster', exact: true }));
  const server = screen.getByRole('button', { name: /^apiserver-1/ });
  await enter(server);
  await expect.element(screen.getByRole('heading', { name: 'kube-apiserver-1' })).toHaveFocus();
  await enter(screen.getByRole('button', { name: 'Close the inspector' }));
  await expect.element(server).toHaveFocus();
  await cluster.roll(cluster.put('deployments', webDeployment(1)));
  // Into lazily loaded content.
  await enter(screen.getByRole('button', { name: /^manager-1/ }));
  await expect.element(screen.getByRole('heading', { name: 'kube-controller-manager-1' })).toHaveFocus();
  screen.getByRole('tab', { name: 'Summary' }).element().focus();
  await userEvent.keyboard('{ArrowRight}');
  await enter(screen.getByRole('button', { name: /controller created ReplicaSet/ }).first());
  await expect.element(screen.getByRole('checkbox', { name: 'Every step' })).toHaveFocus();
});
