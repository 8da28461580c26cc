// The terminal's WebAssembly utilities in their workers.

import { patiently as expect, ok, openPage, seeOnScreen } from './drydock.ts';
import { test } from './fixtures.ts';
import { fullBrowser, smallCluster } from './options.ts';

test.use(fullBrowser);
test.use(smallCluster);

test('utilities load offline, stream, and are interrupted without affecting other jobs', async ({ page, context }) => {
  test.setTimeout(300_000);
  const shell = async (script: string) => {
    const { stdout, stderr } = await page.evaluate((text) => window.drydock.shell(text), script);
    return stdout + stderr;
  };
  const enter = async (line: string) => {
    await page.keyboard.type(line);
    await page.keyboard.press('Enter');
  };
  await openPage(page, { readyNodes: 1 });
  await expect.poll(() => page.evaluate(() => navigator.serviceWorker.controller?.state)).toBe('activated');
  await context.setOffline(true);

  expect(await shell('mkdir d; yes | head -2 > d/f; sed -i s/y/n/ d/f; tar cz d | tar xzO')).toBe('n\nn\n');
  expect(await shell(`timeout 1 awk 'BEGIN {while (1);}'; echo $?`)).toBe('124\n');
  expect(await shell(`timeout 1 sed -i '2{:a;ba}' d/f; ls -A d; cat d/f`)).toBe('f\nn\nn\n');

  await page.locator('section.terminal:not(.hidden) .xterm').click();
  await enter(`kubectl get cm -w | grep later | sed 's/.*/\\U&/' & awk 'BEGIN {print 6 * 7; while (1);}'`);
  await seeOnScreen(page, /^42$/m);
  await page.keyboard.press('Control+c');
  await seeOnScreen(page, /\$$/);
  await ok(page, 'create configmap later');
  await seeOnScreen(page, /LATER/);

  await enter('yes');
  await seeOnScreen(page, /^y\ny$/m);
  await page.keyboard.press('Control+c');
  await seeOnScreen(page, /\$$/);
  await enter('rev');
  await enter('typed');
  await seeOnScreen(page, /^depyt$/m);
});
