import { expect, onTestFinished, test } from 'vitest';
import { addonClient, disableAddons, listAddons } from '../../../../addons/manager/operations.ts';
import { realClock } from '../../../../base/env/scaled-clock.ts';
import { parseFlags } from '../../../dispatch.ts';
import { readServeOptions } from '../../../serve-flags.ts';
import { startHeadless } from '../../headless/headless.ts';
import { changeAddons } from './addons.ts';

test('a changed --addons enables and disables add-ons of a running cluster', { timeout: 120_000 }, async () => {
  const cluster = await startHeadless(readServeOptions(parseFlags(['serve', '--secure-port=0', '--hollow-nodes=1'])));
  onTestFinished(() => cluster.stop());
  const client = addonClient(cluster.fetch);
  const enabled = async () => (await listAddons(client)).filter((each) => each.enabled).map(({ addon }) => addon.name);
  const warnings: string[] = [];
  const wait = { cluster, clock: realClock, signal: new AbortController().signal };
  const change = (before: string[], after: string[]) =>
    changeAddons(wait, before, after, (line) => warnings.push(line));

  await change([], ['gateway-api']);
  expect(await enabled()).toEqual(['gateway-api']);
  await disableAddons(client, ['gateway-api']);
  await change(['gateway-api'], ['gateway-api']);
  expect(await enabled()).toEqual(['gateway-api']);
  await change(['gateway-api'], []);
  expect(await enabled()).toEqual([]);
  expect(warnings).toEqual([]);
});
