import { beforeEach, expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { openReady } from '../testing/open-page.ts';

beforeEach(() => page.viewport(1440, 900));

test('a Service is put under load from its inspector, and a banner is shown until the load stops', async () => {
  const { screen, cluster, workspace } = await openReady();
  cluster.put('services', { metadata: { name: 'shop', namespace: 'default' }, spec: { ports: [{ port: 80 }] } });
  await expect.poll(() => workspace.lists.services.now.size).toBeGreaterThan(0);
  workspace.selection.selectObject('Service', 'default', 'shop');
  const slider = screen.getByRole('slider', { name: 'Load' });
  await expect.element(slider).toHaveAttribute('aria-valuetext', 'none');
  (slider.element() as HTMLElement).focus();
  await userEvent.keyboard('{ArrowRight}{ArrowRight}{ArrowRight}');
  await expect.element(slider).toHaveAttribute('aria-valuetext', '5 requests per second');
  await expect.element(screen.getByText(/load of 5 requests per second\. Responses: [1-9]/)).toBeVisible();
  await screen.getByRole('button', { name: 'Stop load' }).click();
  await expect.element(slider).toHaveAttribute('aria-valuetext', 'none');
  expect(workspace.serviceLoad.current).toBe(undefined);
});
