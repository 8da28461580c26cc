// Reports an add-on that could not be installed or removed. There may be no terminal command to show that error.

import { addons } from '../../addons/registry.ts';
import { addonStatusOf } from '../../kubernetes/api/addon-state.ts';
import type { ClusterReader } from '../cluster-reader.ts';
import type { Explanation } from '../explanation.ts';
import { record } from '../observation.ts';
import { addonCauses } from './common.ts';

export async function explainAddonFailure(reader: ClusterReader): Promise<Explanation | undefined> {
  const state = await reader.addonState();
  for (const { name } of addons) {
    const { error } = addonStatusOf(state, name);
    if (!error) continue;
    const cause = addonCauses.addonOperationFailed({
      error,
      evidence: [record(undefined, `${name}: ${error}`, 'addons list')],
    });
    return { state: 'stuck', sentence: `The add-on ${name} failed:`, findings: [cause] };
  }
  return undefined;
}
