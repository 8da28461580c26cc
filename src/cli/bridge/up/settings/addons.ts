// Applies --addons to the running cluster. Its configuration affects only add-ons that have no state yet.

import { addonClient, disableAddons, enableAddons, listAddons } from '../../../../addons/manager/operations.ts';
import { requestStates } from '../../../../addons/manager/state.ts';
import { withDependencies } from '../../../../addons/registry.ts';
import { messageOf } from '../../../../base/lib/errors.ts';
import { type Wait, waitForEnabledAddons } from '../../headless/readiness.ts';

/** Enables those of `after`, and undoes that for those that only `before` names. The cluster is usable if that fails. */
export async function changeAddons(
  wait: Wait,
  before: readonly string[],
  after: readonly string[],
  print: (line: string) => void,
): Promise<void> {
  const client = addonClient(wait.cluster.fetch);
  const warn = (error: unknown) => print(`Warning: ${messageOf(error)}`);
  const needed = withDependencies(after);
  // Dependents come first.
  const dropped = withDependencies(before)
    .toReversed()
    .filter((addon) => before.includes(addon.name) && !needed.includes(addon));
  for (const { name, onDemand, default: isDefault } of dropped) {
    if (onDemand) await requestStates(client, () => ({ [name]: { state: 'enabled', triggered: true } })).catch(warn);
    else if (!isDefault)
      await disableAddons(client, [name]).catch((error) => warn(`${name} stays enabled: ${messageOf(error)}`));
  }
  if (needed.length === 0) return;
  const listed = await listAddons(client, needed).catch(warn);
  if (!listed) return;
  const missing = listed.filter(({ enabled }) => !enabled).map(({ addon }) => addon.name);
  if (missing.length > 0) await enableAddons(client, missing).catch(warn);
  await waitForEnabledAddons(wait, after).catch(warn);
}
