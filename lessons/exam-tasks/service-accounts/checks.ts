import type { Check } from '../../../src/lessons/check.ts';
import { all, criterion, given, must, rolledOut } from '../../_helpers/criteria.ts';
import {
  accountUser,
  grantsAtLeast,
  grantsAtMost,
  haveTokens,
  readBindings,
  tokenVolume,
} from '../../_helpers/rbac.ts';
import { stillRuns } from '../../_helpers/unchanged.ts';

export const checks: Record<string, Check> = {
  watcher: criterion(async (look, { ns }) => {
    await haveTokens(look, await stillRuns(look, 'watcher'));
    const bindings = await readBindings(look);
    for (const name of ['agent-a', 'agent-b', 'agent-c', 'default', 'frontend']) {
      const initial = { namespace: ns, rules: given(look, 'Role', name)?.rules ?? [] };
      grantsAtMost(bindings, accountUser(ns, name), initial);
      grantsAtLeast(bindings, accountUser(ns, name), initial);
    }
  }),
  account: criterion(async (look) => {
    await stillRuns(look, 'frontend');
  }),
  token: criterion(async (look) => {
    for (const pod of await rolledOut(look, 'frontend')) {
      const token = tokenVolume(pod, await all(look, 'Secret'));
      must(!token, `The pod ${pod.metadata.name} has a token in the volume ${token?.name}.`);
    }
  }),
};
