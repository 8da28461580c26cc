import { afterAll, beforeAll, expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { rewindOf } from '../../rewind/rewind.svelte.ts';
import { openRealPage, type RealPage, startTimeoutMs } from '../../testing/real-cluster.ts';

let real: RealPage;
const view = page.getByRole('region', { name: 'etcd keys' });
const text = () => expect.poll(() => view.query()?.textContent?.replace(/\s+/g, ' '), { timeout: 30_000 });
const click = (name: string) => page.getByRole('button', { name, exact: true }).click();
const revisionOf = async (command: string) =>
  Number(await real.shell(`kubectl ${command} -o jsonpath='{.metadata.resourceVersion}'`));

beforeAll(async () => {
  await page.viewport(1440, 900);
  real = await openRealPage({ nodes: 1 });
  real.workspace.layout.showView('keys');
}, startTimeoutMs);
afterAll(() => real.close());

test('follows a key through steps, rewind and compaction', async () => {
  const { cluster, workspace } = real;
  const created = await revisionOf('create configmap release --from-literal=stage=test');
  await click('Pause the cluster');
  workspace.stepping.setEveryStep(true);
  const patching = revisionOf(`patch configmap release -p '{"data":{"stage":"canary"}}'`);
  for (let isWrite = false; !isWrite;) {
    const { id, event } = await real.pendingStep();
    isWrite = event.gate === 'write' && event.subject?.name === 'release';
    if (isWrite)
      await text().toContain(`create revision ${created} mod revision (resourceVersion) ${created} version 1`);
    cluster.conductor.step(id);
  }
  cluster.conductor.resume();
  const patched = await patching;
  await expect.poll(() => cluster.trace.commitOf(String(patched))).toBeDefined();
  workspace.timeline.select([cluster.trace.commitOf(String(patched))!]);
  await text().toContain(`(resourceVersion) ${patched} version 2`);
  await text().toContain('data.stage: test → canary');
  workspace.timeline.select();

  const rewind = rewindOf(workspace);
  rewind.show({ revision: created, time: cluster.trace.commitOf(String(created))!.time });
  await text().toContain(`(resourceVersion) ${created} version 1`);
  await click('Compact…');
  await page.getByLabelText('Oldest revision to keep').fill(String(patched));
  await click('Compact');
  await text().toContain(`Compacted: 1–${patched - 1}`);
  await text().toContain('Earlier versions were compacted.');
  expect(workspace.connection.past).toBeUndefined();
  expect(rewind.history.oldest?.revision).toBe(patched);
}, 120_000);

test('finds a Secret by keyboard, and shows its data only on request', async () => {
  await real.shell('kubectl create secret generic smtp --from-literal=password=swordfish');
  await view.getByRole('searchbox').fill('secrets smtp');
  await text().toContain('1 key found');
  (view.getByRole('tree').element() as HTMLElement).focus();
  await userEvent.keyboard('{End}{Enter}');
  await text().toContain('not encrypted');
  await text().not.toMatch(new RegExp(`swordfish|${btoa('swordfish')}`));
  await click('Reveal');
  await text().toContain('password: swordfish');
}, 120_000);

test('revoking a lease deletes its key, also while paused', async () => {
  real.workspace.stepping.setEveryStep(false);
  await click('Pause the cluster');
  await click('Leases');
  await click('Put a key with a 30 s lease');
  await text().toMatch(/of 30 s left \/demo\//);
  await click('Revoke');
  await text().toContain('There are no leases');
  await view.getByRole('searchbox').fill('/demo/');
  await text().toMatch(/\/demo\/\w{16} deleted at \d+/);
}, 120_000);
