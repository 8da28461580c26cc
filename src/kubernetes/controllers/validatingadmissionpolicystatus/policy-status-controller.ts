// Reports type-checking warnings in each ValidatingAdmissionPolicy's status. Upstream:
// pkg/controller/validatingadmissionpolicystatus.
// Invariants: each generation is checked once, and again when a kind that it names appears; wildcard rules are skipped,
// as is a policy matching more than ten kinds.
// CEL is loaded lazily, with the first policy.

import type { ValidatingAdmissionPolicy } from '../../api/generated/types.ts';
import { semanticEqual } from '../../client/equality.ts';
import {
  type ReconcileContext,
  type ReconcileResult,
  type Resource,
  referenceTo,
  validatingAdmissionPolicies,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';

const name = 'validatingadmissionpolicy-status-controller';
const maxKinds = 10;

export const initPolicyStatusController: InitController = ({
  env,
  client,
  informers,
  discovery,
  config,
  controller,
}) => {
  const queue = new WorkQueue({ clock: env.clock });
  const policies = informers.of(validatingAdmissionPolicies);
  policies.addHandler({ onAddOrUpdate: queue.addObject });

  const served = discovery();
  /** Policies to check although their generation is unchanged. */
  const outdated = new Set<string>();
  served.subscribe((added) => {
    for (const policy of policies.lister.list()) {
      if (kindsOf(policy, added).length === 0) continue;
      outdated.add(policy.metadata.name);
      queue.addObject(policy);
    }
  });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    await served.refreshed();
    const policy = policies.lister.getByKey(key);
    const { generation = 0 } = policy?.metadata ?? {};
    const isOutdated = outdated.delete(key);
    if (!policy || (!isOutdated && (policy.status?.observedGeneration ?? 0) >= generation)) return {};
    try {
      await check(policy, context);
    } catch (error) {
      outdated.add(key);
      throw error;
    }
    return {};
  }

  async function check(policy: ValidatingAdmissionPolicy, context: ReconcileContext): Promise<void> {
    const [{ typeOfKind }, { expressionWarnings }] = await Promise.all([
      import('./open-api-types.ts'),
      import('./type-checking.ts'),
    ]);
    const { trace } = context;
    const kinds = kindsOf(policy, served.resources);
    const known = await Promise.all(
      (kinds.length > maxKinds ? [] : kinds).map(async (kind) => ({
        kind,
        type: await typeOfKind(client, kind, trace),
      })),
    );
    const warnings = expressionWarnings(
      policy,
      known.flatMap(({ kind, type }) => (type ? [{ kind, type }] : [])),
    );
    const typeChecking = warnings.length > 0 ? { expressionWarnings: warnings } : {};
    const status = { ...policy.status, observedGeneration: policy.metadata.generation ?? 0, typeChecking };
    if (semanticEqual(status, policy.status)) return;
    await context.plan({
      subject: referenceTo(policy),
      saw: { kinds: known.length, warnings: warnings.length },
      intent: { type: 'updateStatus' },
    });
    await client.updateStatus(validatingAdmissionPolicies, { ...policy, status }, { trace });
  }

  return controller(name, { queue, reconcile, workers: config.workers });
};

/** Those of the resources that the policy names without wildcards. */
function kindsOf({ spec }: ValidatingAdmissionPolicy, among: readonly Resource[]): Resource[] {
  const exact = (names: readonly string[] = []) => names.length > 0 && names.every((each) => !each.includes('*'));
  const rules = (spec?.matchConstraints?.resourceRules ?? []).filter(
    ({ apiGroups, apiVersions, resources }) => exact(apiGroups) && exact(apiVersions) && exact(resources),
  );
  return among.filter(({ group, version, resource }) =>
    rules.some(
      ({ apiGroups = [], apiVersions = [], resources = [] }) =>
        apiGroups.includes(group) && apiVersions.includes(version) && resources.includes(resource),
    ),
  );
}
