// The contents, dependencies and grading commands of the package that serve-package.mjs installs.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { unzipSync } from 'fflate';
import { blobParts } from '../../src/nodes/image-store/blob-parts.ts';
import { programsOf } from '../course/assignments/programs.ts';
import { test } from './fixtures.ts';
import { withoutLinux } from './options.ts';
import { isReleaseTier } from './tier.ts';

const folder = process.env['E2E_PACKAGE'] ?? '';
const modules = join(folder, 'user', 'node_modules');

test.skip(isReleaseTier && folder === '', 'E2E_DIST is served without packing');

// A budget, so that growth is noticed: users download the whole package.
test('is under 260 MB and has no dependencies', { tag: '@release' }, () => {
  const [tarball = ''] = readdirSync(folder).filter((file) => file.endsWith('.tgz'));
  expect(statSync(join(folder, tarball)).size).toBeLessThan(260e6);
  expect(readdirSync(modules).filter((name) => !name.startsWith('.'))).toEqual(['drydock']);
});

test('exports the library', { tag: '@release' }, () => {
  const script = `const cluster = await (await import('drydock/cluster')).startCluster({ nodes: 1 });
    console.log((await cluster.kubectl('get nodes -o name')).stdout.trim());
    await cluster.stop();`;
  const args = ['--input-type=module', '--eval', script];
  const result = spawnSync(process.execPath, args, { cwd: join(folder, 'user'), encoding: 'utf8', timeout: 60_000 });
  expect(result).toMatchObject({ status: 0, stdout: 'node/node-1\n' });
});

test('has every image of the recipes, with all of its layers', { tag: '@release' }, () => {
  const json = (...path: string[]) => JSON.parse(readFileSync(join(...path), 'utf8'));
  const layout = join(modules, 'drydock', 'dist', 'images');
  const blob = (digest: string) => join(layout, 'blobs', ...digest.split(':'));
  const recipes = readdirSync('images/containers').filter((name) =>
    existsSync(`images/containers/${name}/recipe.json`),
  );
  const { manifests } = json(layout, 'index.json');
  expect(manifests).toHaveLength(
    recipes.flatMap((name) => json('images/containers', name, 'recipe.json').images ?? []).length,
  );
  for (const { digest } of manifests)
    for (const layer of json(blob(digest)).layers)
      for (const { name, start, end } of blobParts(layer))
        expect(statSync(blob(`sha256:${name}`)).size).toBe(end - start);
});

test('gives the same starter and the same grades as the page', { tag: '@release' }, async ({ page }) => {
  test.setTimeout(600_000);
  const cli = join(modules, 'drydock', 'cli');
  const cwd = mkdtempSync(join(folder, 'class-'));
  const drydock = (...args: string[]) =>
    spawnSync(process.execPath, [join(cli, 'drydock.mjs'), ...args], { cwd, encoding: 'utf8' });
  const click = (name: string) => page.getByRole('button', { name, exact: true }).click();
  const download = async (button: string) => {
    const [file] = await Promise.all([page.waitForEvent('download'), click(button)]);
    return readFileSync(await file.path());
  };
  const upload = async (button: string, names: string[]) => {
    const [chooser] = await Promise.all([page.waitForEvent('filechooser'), click(button)]);
    await chooser.setFiles(names.map((name) => join(cwd, name)));
  };
  expect(readFileSync(join(cli, 'THIRD-PARTY-NOTICES.txt'), 'utf8')).toContain('Fabrice Bellard');

  expect(drydock('starter', 'replicaset', '.').status).toBe(0);
  await withoutLinux(page);
  await page.goto('/#lesson/assignment-replicaset/1');
  await expect(page.locator('[data-pane=editor]')).toContainText('reconcile', { timeout: 90_000 });
  const zip = unzipSync(await download('Download for your editor'));
  for (const name of readdirSync(cwd))
    expect(new TextDecoder().decode(zip[`replicaset/${name}`])).toBe(readFileSync(join(cwd, name), 'utf8'));

  writeFileSync(join(cwd, 'ada-replicaset.ts'), programsOf('replicaset', 'correct')[0]!.source);
  await upload('Open a submission or .ts file', ['ada-replicaset.ts']);
  await expect(page.getByText('Your program is now the one from ada-replicaset.ts.')).toBeVisible();

  await page.evaluate(() => (location.hash = '#teaching'));
  await upload('Open submissions', readdirSync(cwd));
  await expect(page.getByText('2 of 2 submissions done.')).toBeVisible({ timeout: 240_000 });
  const seed = await page.getByLabel('First seed').inputValue();
  const stdout = String(await download('Download grades'));
  expect(drydock('grade', `--first-seed=${seed}`, '--output=csv', '.')).toMatchObject({ status: 2, stdout });
});
