import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import type { Run } from '../../experiments/whatif/host.ts';
import type { TestedEdit } from '../../experiments/whatif/report.ts';
import { deploymentNamed, serviceNamed } from '../../experiments/whatif/testing/reports.ts';
import { examMode } from '../state/exam-mode.svelte.ts';
import { openReady } from '../testing/open-page.ts';
import { pageHostOf } from './page-host.ts';
import { down, lostEndpoint, reappliedReplicas, reduced, runOf, webDeployment, webService } from './testing/runs.ts';

beforeEach(() => page.viewport(1440, 900));

const failing = runOf({ 'Lose node-1': { [webService]: down, [webDeployment]: reduced } });

/** Opens the dialog after a run, as if the terminal had made it. */
async function openWith(run: Run) {
  const { cluster, screen, workspace } = await openReady();
  const host = pageHostOf(workspace);
  await host.saveRun(run);
  const open = async () => {
    await screen.getByRole('button', { name: 'Faults', exact: true }).click();
    await screen.getByRole('button', { name: 'What if…' }).click();
  };
  await open();
  const dialog = screen.getByRole('dialog', { name: 'What if…' });
  await expect.element(dialog.getByRole('grid')).toBeVisible();
  return { dialog, details: dialog.getByRole('region', { name: 'Selected cell' }), cluster, host, open, workspace };
}

test('a cell names its deciding field, leads to the object, and is still selected afterwards', async () => {
  const { dialog, details, open, workspace } = await openWith(failing);
  await dialog.getByRole('gridcell', { name: /^down 42 s dead traffic 40 s 2 of 3 seeds/ }).click();
  await expect.element(details).toMatchTextContent('spec.replicas: 1');
  await expect.element(dialog.getByText(/^Containers are simulated/)).toBeVisible();
  await details.getByRole('button', { name: 'Inspect Deployment web' }).click();
  await expect.element(dialog).not.toBeInTheDocument();
  expect(workspace.selection.current).toMatchObject({ kind: 'Deployment', name: 'web', fieldPath: 'spec.replicas' });
  await open();
  await expect.element(details).toMatchTextContent('Service web: × down 42 s');
});

test('a cell with dead traffic has the causes that the terminal gives it', async () => {
  const { dialog, details } = await openWith(runOf({ 'Lose node-1': { [webService]: lostEndpoint } }));
  await dialog.getByRole('gridcell', { name: /^reduced/ }).click();
  await expect.element(details).toMatchTextContent('--node-monitor-grace-period');
  await expect.element(details).not.toMatchTextContent('tolerations');
});

test('the legend explains the notes in the table, and a reduced cell says why it fails', async () => {
  const slow = { ...down, isSlowStart: true, currentPlacement: reduced };
  const cells = { [webService]: slow, [webDeployment]: reappliedReplicas };
  const { dialog, details } = await openWith(runOf({ 'Lose node-1': cells }));
  const side = dialog.getByRole('region', { name: 'Details and model' });
  await expect.element(side).toMatchTextContent(/slow start-up\s*It occurs only if/);
  await expect.element(side).not.toMatchTextContent('worst placement');
  await dialog.getByRole('gridcell', { name: /slow start-up/ }).click();
  await expect.element(details).not.toMatchTextContent('As placed now');
  await dialog.getByRole('gridcell', { name: 'reduced from 5 pods to 2' }).click();
  await expect.element(details).toMatchTextContent('This is a failure, because an apply');
});

test('an edit that arrives later keeps the focus in place, and can be copied', async () => {
  const { dialog, details, host } = await openWith(failing);
  await dialog.getByRole('gridcell', { name: /^down 42 s/ }).click();
  const replay = details.getByRole('button', { name: 'Open the replay' });
  replay.element().focus();
  const edit: TestedEdit = {
    changes: [{ type: 'patch', object: deploymentNamed('web'), patch: { spec: { replicas: 2 } } }],
    improvements: [{ disruptions: [{ type: 'loseNode', node: 'node-1' }], column: webService }],
  };
  const advice = { edits: [edit], simulations: 1, budget: 1, isBudgetSpent: false };
  await host.saveRun({ ...failing, report: { ...failing.report, advice } });
  const help = details.getByRole('region', { name: 'What would help' });
  await expect.element(help).toMatchTextContent('down 42 s becomes unaffected');
  await expect.element(replay).toHaveFocus();
  await details.getByRole('button', { name: 'Show what would help' }).click();
  await expect.element(help).toHaveFocus();

  const write = vi
    .spyOn(navigator.clipboard, 'writeText')
    .mockRejectedValueOnce(new Error('denied'))
    .mockResolvedValue();
  await help.getByRole('button', { name: 'Copy' }).click();
  await expect.poll(() => getSelection()?.toString().trimEnd()).toBe('spec:\n  replicas: 2');
  await help.getByRole('button', { name: 'Copy' }).click();
  await expect.element(help.getByRole('button', { name: 'Copied' })).toBeVisible();
  expect(write).toHaveBeenLastCalledWith('spec:\n  replicas: 2\n');
});

test('a narrow table says how many columns are out of sight, and scrolls to them', async () => {
  const { dialog } = await openWith(failing);
  expect(dialog.getByRole('button', { name: /column/ }).elements()).toEqual([]);
  await page.viewport(390, 844);
  await dialog.getByRole('button', { name: '2 more columns' }).click();
  await expect.element(dialog.getByRole('button', { name: '2 earlier columns' })).toBeVisible();
  await expect.element(dialog.getByRole('columnheader', { name: 'Deployment web' })).toBeInViewport({ ratio: 0.9 });
});

test('at 200 % zoom the first rows are in view, and the options are one click away', async () => {
  const { dialog } = await openWith(failing);
  await page.viewport(683, 340);
  await expect.element(dialog.getByRole('rowheader', { name: 'Delete a pod of web' })).toBeInViewport({ ratio: 0.9 });
  await dialog.getByRole('button', { name: 'Options' }).click();
  await expect.element(dialog.getByLabelText('Seeds')).toBeVisible();
});

test('the table is one tab stop, and the details follow the arrow keys', async () => {
  const { dialog, details } = await openWith(failing);
  dialog.getByRole('button', { name: 'Limits of the model' }).element().focus();
  await userEvent.keyboard('{Tab}{ArrowDown}{ArrowRight}');
  await expect.element(details).toMatchTextContent(/Delete a pod of Deployment web\s*Service web: ✓ unaffected/);
  await expect.element(dialog.getByRole('gridcell', { selected: true })).toHaveFocus();
  expect(details.getByRole('button').elements()).toEqual([]);
  await userEvent.keyboard('{Tab}');
  await expect.element(dialog.getByRole('region', { name: 'Details and model' })).toHaveFocus();
});

test('a replay is linked once it exists, and a failure is explained', async () => {
  const { dialog, details, host } = await openWith(failing);
  const openReplay = vi.spyOn(host, 'openReplay');
  openReplay.mockRejectedValueOnce(new Error('storage is full')).mockResolvedValue({ title: 'Replay', url: '#replay' });
  await dialog.getByRole('gridcell', { name: 'reduced' }).click();
  const button = details.getByRole('button', { name: 'Open the replay' });
  await button.click();
  await expect.element(details).toMatchTextContent('The replay could not be opened. Storage is full.');
  await button.click();
  await expect.element(details.getByRole('link', { name: 'Replay' })).toHaveAttribute('href', '#replay');
  const request = { disruptions: [{ type: 'loseNode', node: 'node-1' }], column: webDeployment };
  expect(openReplay).toHaveBeenLastCalledWith(request);
});

test('a new run shows what changed, also among the problems', async () => {
  const { dialog, host } = await openWith(failing);
  await dialog.getByRole('checkbox', { name: 'Problems only' }).click();
  await host.saveRun({ ...runOf({ 'Lose node-1': { [webDeployment]: reduced } }), previous: failing.report });
  await expect.element(dialog.getByText('Since the previous run, 1 cell got better.')).toBeVisible();
  await expect.element(dialog.getByRole('gridcell', { name: 'unaffected better, was down 42 s' })).toBeVisible();
  await expect.element(dialog.getByText('1 of 12 rows, 1 of 4 columns')).toBeVisible();
});

test('a result from files says so, and is not offered for repetition', async () => {
  const { dialog } = await openWith({ ...failing, scenario: { ...failing.scenario, source: 'files' } });
  await expect.element(dialog.getByText(/This result is from files/)).toBeVisible();
  await expect.element(dialog.getByRole('button', { name: 'Run', exact: true })).toBeVisible();
});

test('a run with --accept is not shown as surviving', async () => {
  const accepted = [serviceNamed('web')];
  const { dialog } = await openWith({ ...failing, report: { ...failing.report, result: 'accepted', accepted } });
  await expect
    .element(dialog.getByRole('heading', { name: /^Passes with exceptions.*web \(goes down\)/ }))
    .toBeVisible();
  await expect.element(dialog.getByRole('columnheader', { name: 'Service (accepted) web' })).toBeVisible();
  await expect.element(dialog.getByRole('gridcell', { name: /^down 42 s/ })).toBeVisible();
  await expect.element(dialog.getByText(/A run in this dialog accepts nothing/)).toBeVisible();
});

test('an error is gone once the dialog has been closed', async () => {
  const { cluster, dialog, open } = await openWith(failing);
  vi.spyOn(cluster, 'fetch').mockRejectedValue(new Error('no route'));
  await dialog.getByRole('button', { name: 'Run again' }).click();
  await expect.element(dialog.getByText(/could not be read/)).toBeVisible();
  await dialog.getByRole('button', { name: 'Close' }).click();
  await open();
  await expect.element(dialog.getByRole('grid')).toBeVisible();
  expect(dialog.getByText(/could not be read|have changed since/).elements()).toEqual([]);
});

test('a cluster that cannot be read is reported before a run', async () => {
  const { cluster, screen, workspace } = await openReady();
  const host = pageHostOf(workspace);
  // Earlier tests have stored a run.
  vi.spyOn(host, 'lastRun').mockResolvedValue(undefined);
  vi.spyOn(cluster, 'fetch').mockRejectedValue(new Error('no route'));
  workspace.dialogs.whatIfOpen = true;
  await expect.element(screen.getByRole('dialog').getByText(/could not be read from the API server/)).toBeVisible();
});

test('Faults does not offer it during an exam', async () => {
  const { screen } = await openReady();
  examMode.on = true;
  onTestFinished(() => {
    examMode.on = false;
  });
  await screen.getByRole('button', { name: 'Faults', exact: true }).click();
  await expect.element(screen.getByRole('dialog', { name: 'Inject a fault' })).toBeVisible();
  expect(screen.getByRole('button', { name: 'What if…' }).elements()).toEqual([]);
});
