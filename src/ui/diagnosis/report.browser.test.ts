import { beforeEach, expect, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { openReady } from '../testing/open-page.ts';

beforeEach(() => page.viewport(1366, 680));

test("the Why? tab shows an object's report, and copies or downloads the same text", async () => {
  const { screen, cluster, workspace } = await openReady();
  const metadata = { name: 'shop', namespace: 'default', annotations: { note: '<b>password=hunter22</b>' } };
  cluster.put('services', { metadata, spec: { selector: { app: 'shop' }, ports: [{ port: 80 }] } });
  await expect.poll(() => workspace.lists.services.now.size).toBeGreaterThan(0);
  workspace.selection.selectObject('Service', 'default', 'shop');
  await screen.getByRole('tab', { name: 'Why?' }).click();
  const opener = screen.getByRole('button', { name: 'Create a report' });
  await opener.click();

  const dialog = screen.getByRole('dialog', { name: 'Report on Service shop' });
  await expect.element(dialog.getByRole('status'), { timeout: 20_000 }).toMatchTextContent('characters of Markdown');
  const { value } = dialog.getByRole('textbox', { name: 'Report' }).element() as HTMLTextAreaElement;
  expect(value).toContain('$ kubectl get service/shop -n default -o yaml');
  expect(value).toContain('<b>password=[redacted 1]');

  const writeText = vi.spyOn(navigator.clipboard, 'writeText').mockResolvedValueOnce();
  await dialog.getByRole('button', { name: 'Copy' }).click();
  await expect.element(dialog.getByRole('status')).toMatchTextContent('Copied.');
  expect(writeText).toHaveBeenCalledWith(value);

  const click = vi.spyOn(HTMLAnchorElement.prototype, 'click').mockReturnValueOnce();
  await dialog.getByRole('button', { name: 'Download' }).click();
  const link = click.mock.contexts[0] as HTMLAnchorElement;
  expect(link.download).toBe('service-shop-report.md');
  expect(await (await fetch(link.href)).text()).toBe(value);
  vi.restoreAllMocks();

  await userEvent.keyboard('{Escape}');
  await expect.element(opener).toHaveFocus();
});
