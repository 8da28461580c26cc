// The released members of window.drydock (docs/reference/console.md).
// They are strings so that a rename in the source fails here.

import { expect } from '@playwright/test';
import manifest from '../../package.json' with { type: 'json' };
import { openPage } from './drydock.ts';
import { test } from './fixtures.ts';
import { hollowNodes } from './options.ts';

test.use(hollowNodes);

const released = {
  '': 'version ready kubectl shell fetch',
  files: 'list read write remove',
  cluster: 'config fetch processes onProcesses inspect nodeShell stop destroy',
  'cluster.nodePool': 'add remove whyNot',
  'cluster.faults': 'kill start cut heal cuts setTrouble troubles setRouter router',
  'cluster.conductor': 'pause step resume stopAt',
  'cluster.conductor.state': 'waiting',
  'cluster.clock': 'now rate paused behind slowdown setRate fastForward subscribe',
  'cluster.storage': 'save saveAt open estimate setAside wasHere move forsake subscribe',
  'cluster.programs': 'all run stop subscribe',
  'cluster.trace': 'events why consequences',
};

test('window.drydock keeps its released members, and Help copies diagnostics', async ({ page, context }) => {
  await openPage(page, { readyNodes: 1 });
  for (const [path, members] of Object.entries(released)) {
    for (const member of members.split(' ')) {
      const name = ['drydock', path, member].filter(Boolean).join('.');
      expect(await page.evaluate(`typeof ${name}`), name).not.toBe('undefined');
    }
  }
  const fault = { frozen: true, delay: 10, loss: 0.5, skew: 1000, diskFull: true };
  await page.evaluate(`drydock.cluster.faults.setTrouble('etcd-1', ${JSON.stringify(fault)})`);
  expect(await page.evaluate(`drydock.cluster.faults.troubles.get('etcd-1')`)).toEqual(fault);
  expect(await page.evaluate('drydock.version')).toBe(manifest.version);

  await page.getByRole('button', { name: 'Menu', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Help' }).click();
  const help = page.getByRole('dialog');
  const copy = help.getByRole('button', { name: 'Copy diagnostics' });
  const report = help.getByRole('textbox', { name: 'Diagnostics' });
  await expect(help).toContainText(`Drydock ${manifest.version}`);

  await context.grantPermissions([]); // Denies all permissions.
  await copy.click();
  await expect(help).toContainText('The browser blocked the clipboard');
  await expect(report).toBeFocused();
  expect(await page.evaluate('String(getSelection())')).toMatch(/^Drydock: .*2 hollow.*Other faults: 5$/s);

  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await copy.click();
  await expect(help).toContainText('Copied.');
  await expect(report).toHaveValue(await page.evaluate(() => navigator.clipboard.readText()));

  await expect(help).toContainText('whoever gave you Drydock');
  const link = help.getByRole('link', { name: 'Report a bug' });
  async function reopenWith(url: string) {
    await page.keyboard.press('Escape');
    await page.evaluate((content) => {
      document.head.prepend(Object.assign(document.createElement('meta'), { name: 'drydock-report-url', content }));
    }, url);
    await page.getByRole('button', { name: 'Menu', exact: true }).click();
    await page.getByRole('menuitem', { name: 'Help' }).click();
    await copy.click();
  }
  await reopenWith('mailto:staff@example.edu');
  await expect(link).toHaveAttribute('href', 'mailto:staff@example.edu');
  await expect(help).toContainText('It goes to staff@example.edu.');
  await reopenWith('javascript:alert(1)');
  await expect(link).toHaveCount(0);
});
