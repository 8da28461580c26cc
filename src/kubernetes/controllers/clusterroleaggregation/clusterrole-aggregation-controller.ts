// Fills a ClusterRole that has an aggregationRule with the rules of the ClusterRoles it selects. Upstream:
// pkg/controller/clusterroleaggregation.

import type { ClusterRole, PolicyRule } from '../../api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../api/selection/labels.ts';
import { semanticEqual } from '../../client/equality.ts';
import {
  causeOf,
  clusterRoles,
  ignoreNotFound,
  keyOf,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';

type Role = ClusterRole & { metadata: NonNullable<ClusterRole['metadata']> };

const name = 'clusterrole-aggregation-controller';

export const initClusterRoleAggregationController: InitController = ({ env, client, informers, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const informer = informers.of(clusterRoles);
  // Any change may affect any aggregated role.
  const enqueue = (changed: Role) => {
    for (const role of informer.lister.list()) if (role.aggregationRule) queue.add(keyOf(role), causeOf(changed));
  };
  informer.addHandler({ onAnyEvent: enqueue });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const role = informer.lister.getByKey(key);
    if (!role?.aggregationRule) return {};
    const rules = aggregate(role, informer.lister.list());
    if (semanticEqual(rules, role.rules ?? [])) return {};
    await context.plan({
      subject: referenceTo(role),
      intent: { type: 'aggregateRules' },
    });
    const { apiVersion, kind, metadata } = role;
    await client
      .request('PATCH', client.path(clusterRoles, '', metadata.name), {
        body: { apiVersion, kind, metadata: { name: metadata.name }, rules },
        contentType: 'application/apply-patch+yaml',
        query: { fieldManager: name, force: true },
        trace: context.trace,
      })
      .catch(ignoreNotFound);
    return {};
  }

  return controller(name, { queue, reconcile });
};

/** The selected roles' rules, deduplicated, ordered by selector and then by role name. */
function aggregate(role: Role, all: readonly Role[]): PolicyRule[] {
  const rules: PolicyRule[] = [];
  const sorted = [...all].sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  for (const labels of role.aggregationRule?.clusterRoleSelectors ?? []) {
    const selector = labelSelectorAsSelector(labels);
    for (const { metadata, rules: sourceRules } of sorted) {
      if (metadata.name === role.metadata.name || !selectorMatches(selector, metadata.labels)) continue;
      for (const rule of sourceRules ?? []) if (!rules.some((known) => semanticEqual(known, rule))) rules.push(rule);
    }
  }
  return rules;
}
