import { beforeEach, expect, test } from 'vitest';
import { page } from 'vitest/browser';
import { currentStep } from '../state/trace/current-step.ts';
import { choose, openReady, webDeployment } from '../testing/open-page.ts';

beforeEach(() => page.viewport(1440, 900));

const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });

test('the first screen has few controls, and the others appear when they are useful', async () => {
  const { cluster } = await openReady();
  // The diagram's cards are content. A maximise button depends on where the pointer is.
  const controls = [...document.querySelectorAll('button, a[href], input, select, [role="slider"]')].filter(
    (control) => control.checkVisibility() && !control.closest('.drawing, .maximise'),
  );
  expect(controls.length).toBeLessThanOrEqual(23);

  await cluster.roll(cluster.put('deployments', webDeployment(13)));
  await expect.element(page.getByRole('slider', { name: 'Point in time' })).toBeVisible();
  await expect.element(button('Zoom in')).toBeVisible();
  await button('Pause the cluster').click();
  await expect.element(button(/run the next step/)).toBeVisible();
  await choose('Options', 'Show all controls');
  await expect.element(button('+1 min')).toBeVisible();
  await expect.element(page.getByRole('combobox', { name: 'Namespace', exact: true })).toBeVisible();
});

test('the diagram is unmounted behind another view, and replaces one that is unavailable', async () => {
  const { workspace } = await openReady();
  await choose('More views', 'Objects');
  await expect.poll(() => document.querySelector('.docks')).toBeNull();
  workspace.layout.showView('mesh');
  await expect.element(page.getByText('It needs the Istio add-on.')).toBeVisible();
  await expect.element(button(/^etcd-1/)).toBeVisible();
});

test('the current step is the pending one, unless an event is selected or the user is predicting', async () => {
  const { workspace, cluster } = await openReady();
  await cluster.roll(cluster.put('deployments', webDeployment(1)));
  expect(currentStep(workspace).source).toBe('live');
  await button('Pause the cluster').click();
  void cluster.roll(cluster.put('deployments', webDeployment(2)));
  await expect.poll(() => currentStep(workspace).source).toBe('pending');
  const events = cluster.trace.events({}, 1);
  workspace.timeline.select(events);
  expect(currentStep(workspace)).toMatchObject({ source: 'selected', events });
  cluster.conductor.step();
  await expect.poll(() => currentStep(workspace).source).toBe('pending');
  workspace.stepping.predicting = true;
  expect(currentStep(workspace).event).toBeUndefined();
});
