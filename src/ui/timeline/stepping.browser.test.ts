import { beforeEach, expect, test } from 'vitest';
import { page } from 'vitest/browser';
import { openPage, webDeployment } from '../testing/open-page.ts';

beforeEach(() => page.viewport(1440, 900));

test('a breakpoint stops the cluster before a component acts, and stays', async () => {
  const { screen, cluster } = await openPage();
  await screen.getByRole('button', { name: 'Pause the cluster' }).click();
  await screen.getByText('Run until, breakpoints').click();
  await screen.getByRole('combobox', { name: 'Breakpoint component' }).selectOptions('scheduler');
  const condition = screen.getByRole('textbox', { name: 'Breakpoint condition' });
  await condition.fill('object.kind ==');
  await screen.getByRole('button', { name: 'Add' }).click();
  await expect.element(screen.getByRole('alert')).toMatchTextContent('object.kind ==: ');
  await condition.fill('object.kind == "Pod"');
  await screen.getByRole('button', { name: 'Add' }).click();
  await expect.element(condition).toHaveValue('');
  await screen.getByRole('button', { name: 'Resume the cluster' }).click();
  void cluster.roll(cluster.put('deployments', webDeployment(1)));
  await expect.element(screen.getByRole('button', { name: /^Step: scheduler-1/ })).toBeVisible();
  await screen.getByText('Trace record', { exact: true }).click();
  await expect.element(screen.getByRole('term').first()).toMatchTextContent(/^type$/);
  expect(cluster.conductor.state.paused).toBe(true);
  expect([...cluster.objects.keys()].filter((key) => key.startsWith('pods/')).length).toBe(1);
  await screen.getByRole('button', { name: 'Remove the breakpoint scheduler when object.kind == "Pod"' }).click();
  await screen.getByRole('button', { name: 'Resume the cluster' }).click();
  await expect.element(screen.getByRole('button', { name: /Pod web x7k2p Running/ })).toBeVisible();
});

test('runs until a condition holds, and says so when it never can', async () => {
  let met = () => {};
  const calls: unknown[] = [];
  const { screen, cluster } = await openPage({
    kubectl: (args, io) => {
      calls.push(args);
      if (String(args).includes('nonsense')) {
        io.stderr('error: unrecognized condition: "nonsense"\n');
        return Promise.resolve(1);
      }
      return new Promise((resolve) => {
        met = () => resolve(0);
      });
    },
  });
  await screen.getByRole('button', { name: 'Pause the cluster' }).click();
  await screen.getByText('Run until, breakpoints').click();
  await screen.getByRole('combobox', { name: 'Run until' }).selectOptions('a condition is met');
  await screen.getByRole('textbox', { name: 'kubectl wait' }).fill('--for=condition=Ready pod/web');
  await screen.getByRole('button', { name: 'Run', exact: true }).click();
  await expect.element(screen.getByText('The cluster runs until --for=condition=Ready pod/web.')).toBeVisible();
  expect(cluster.conductor.state.paused).toBe(false);
  met();
  await expect.element(screen.getByRole('button', { name: 'Resume the cluster' })).toBeVisible();
  expect(calls).toEqual(['wait --timeout=24h --for=condition=Ready pod/web']);
  await screen.getByRole('textbox', { name: 'kubectl wait' }).fill('--for=nonsense pod/web');
  await screen.getByRole('button', { name: 'Run', exact: true }).click();
  await expect.element(screen.getByText('error: unrecognized condition: "nonsense"')).toBeVisible();
});

test('asks for a prediction before showing the next component', async () => {
  const { screen, cluster } = await openPage();
  await screen.getByRole('button', { name: 'Pause the cluster' }).click();
  await screen.getByRole('checkbox', { name: 'Predict first' }).click();
  void cluster.roll(cluster.put('deployments', webDeployment(1)));
  await expect.element(screen.getByText('Which component acts next?')).toBeVisible();
  await expect.element(screen.getByRole('button', { name: /^Step: manager-1/ })).not.toBeInTheDocument();
  // The cluster view does not reveal it either.
  const inPicture = screen.getByText('pending step', { exact: true });
  await expect.element(inPicture).not.toBeInTheDocument();
  await expect.element(screen.getByRole('button', { name: /^Step: run/ })).toBeDisabled();
  await screen.getByRole('button', { name: /The scheduler chooses/ }).click();
  await expect.element(inPicture).toBeInTheDocument();
  await expect.element(screen.getByText('Incorrect.')).toBeVisible();
  await screen.getByRole('button', { name: 'Step: manager-1 reconcile' }).click();
  await screen.getByRole('button', { name: /A controller reconciles/ }).click();
  await expect.element(screen.getByText('1 of 2 correct')).toBeVisible();
});

test('time advances until a step is pending', async () => {
  const { screen, cluster } = await openPage();
  await screen.getByRole('button', { name: 'Pause the cluster' }).click();
  await screen.getByRole('button', { name: 'Run to next step' }).click();
  await expect.element(screen.getByText('The cluster runs until a component is about to act.')).toBeVisible();
  expect(cluster.conductor.state.paused).toBe(false);
  void cluster.roll(cluster.put('deployments', webDeployment(1)));
  await expect.element(screen.getByRole('button', { name: /^Step: manager-1/ })).toBeVisible();
  expect(cluster.conductor.state.paused).toBe(true);
});
