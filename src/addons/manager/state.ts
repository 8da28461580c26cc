// Reads and changes the ConfigMap that holds the state of the add-ons.

import { type AddonSpec, addonSpecOf, addonStateKey, addonStatusOf } from '../../kubernetes/api/addon-state.ts';
import type { ConfigMap } from '../../kubernetes/api/generated/types.ts';
import { configMaps } from '../../kubernetes/client/resources.ts';
import { ignoreNotFound, isAlreadyExists, isConflict } from '../../kubernetes/client/rest/errors.ts';
import type { RestClient } from '../../kubernetes/client/rest/rest-client.ts';

export type Requests = Record<string, Omit<AddonSpec, 'generation'>>;

const maxAttempts = 20;

export const readState = (client: RestClient): Promise<ConfigMap | undefined> =>
  client.get(configMaps, addonStateKey).catch(ignoreNotFound);

/** Stores the requests that `decide` derives from the current state, in one write. */
export async function requestStates(
  client: RestClient,
  decide: (state: ConfigMap | undefined) => Requests | Promise<Requests>,
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const state = await readState(client);
    const entries = Object.entries(await decide(state)).map(([name, request]) => {
      const last = addonSpecOf(state, name)?.generation ?? addonStatusOf(state, name).observedGeneration ?? 0;
      return [name, JSON.stringify({ ...request, generation: last + 1 })];
    });
    if (entries.length === 0) return;
    const data = { ...state?.data, ...Object.fromEntries(entries) };
    try {
      await (state
        ? client.update(configMaps, { ...state, data })
        : client.create(configMaps, { metadata: addonStateKey, data }));
      return;
    } catch (error) {
      if (attempt === maxAttempts || !(isConflict(error) || isAlreadyExists(error))) throw error;
    }
  }
}
