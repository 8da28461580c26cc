// Recreates deleted flow control defaults, restores their specs, and maintains each FlowSchema's Dangling condition
// (upstream's config producer and consumer).
//
// Invariant: only differences are written, so API servers that share an etcd converge.

import { rfc3339 } from '../../../base/env/clock.ts';
import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { FlowSchema, PriorityLevelConfiguration } from '../../api/generated/types.ts';
import { ensureFlowControl, updateOwn } from '../bootstrap.ts';
import { deepCopy } from '../object.ts';
import { keep } from '../registry/keeper.ts';
import type { Core } from '../server/core.ts';
import { levelsPrefix, objects, schemasPrefix } from './classifier.ts';
import { autoUpdate, flowSchemas, priorityLevels } from './defaults.ts';

type Dependencies = Pick<Core, 'env' | 'store' | 'catalog'>;

const group = 'flowcontrol.apiserver.k8s.io';

type FlowControlObject = FlowSchema | PriorityLevelConfiguration;
const defaults: [plural: string, prefix: string, all: readonly FlowControlObject[]][] = [
  ['prioritylevelconfigurations', levelsPrefix, priorityLevels],
  ['flowschemas', schemasPrefix, flowSchemas],
];

/** Watches FlowSchemas and priority levels until stopped. */
export function keepFlowControl(core: Dependencies): { stop(): void } {
  const { cache } = core.store;
  return keep(core, {
    stamp: () => `${cache.collection(schemasPrefix).changes} ${cache.collection(levelsPrefix).changes}`,
    settle: () => settle(core),
  });
}

async function settle(core: Dependencies): Promise<void> {
  const all = <T extends FlowControlObject>(prefix: string) => objects<T>(core.store.cache.collection(prefix), prefix);
  for (const [plural, prefix, wanted] of defaults) {
    const existing = new Map(all(prefix).map((object) => [nameOf(object), object]));
    if (wanted.some((object) => !existing.has(nameOf(object)))) await ensureFlowControl(core);
    await Promise.all(wanted.map((object) => restore(core, plural, object, existing.get(nameOf(object)))));
  }
  const levels = new Set(all(levelsPrefix).map(nameOf));
  await Promise.all(all<FlowSchema>(schemasPrefix).map((schema) => updateStatus(core, schema, levels)));
}

const nameOf = ({ metadata }: FlowControlObject) => metadata?.name ?? '';

/** Restores the default spec if auto-update is enabled. */
async function restore(
  core: Pick<Core, 'env' | 'catalog'>,
  plural: string,
  wanted: FlowControlObject,
  existing: FlowControlObject | undefined,
): Promise<void> {
  if (!existing || deepEqual(existing.spec, wanted.spec)) return;
  if (existing.metadata?.annotations?.[autoUpdate] !== 'true') return;
  await updateOwn(core, group, plural, nameOf(existing), '', (it: FlowControlObject) => {
    Object.assign(it, { spec: deepCopy(wanted.spec) });
  });
}

/** Sets the Dangling condition, which is true if the schema's priority level is missing. */
async function updateStatus(
  core: Pick<Core, 'env' | 'catalog'>,
  schema: FlowSchema,
  levels: ReadonlySet<string>,
): Promise<void> {
  const level = schema.spec?.priorityLevelConfiguration.name ?? '';
  const start = `This FlowSchema references the PriorityLevelConfiguration object named ${JSON.stringify(level)}`;
  const [status, reason, message] = levels.has(level)
    ? ['False', 'Found', `${start} and it exists`]
    : ['True', 'NotFound', `${start} but there is no such object`];
  const conditions = schema.status?.conditions ?? [];
  const before = conditions.find(({ type }) => type === 'Dangling');
  if (before?.status === status && before.reason === reason && before.message === message) return;
  const lastTransitionTime = rfc3339(core.env.clock.now());
  await updateOwn(core, group, 'flowschemas', nameOf(schema), 'status', (it: FlowSchema) => {
    const others = (it.status?.conditions ?? []).filter(({ type }) => type !== 'Dangling');
    it.status = { conditions: [...others, { lastTransitionTime, message, reason, status, type: 'Dangling' }] };
  });
}
