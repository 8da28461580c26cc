import type { Check } from '../../../src/lessons/check.ts';
import { criterion, must, read, sameQuantity, templateOf } from '../../_helpers/criteria.ts';
import { sameFields, stillRuns } from '../../_helpers/unchanged.ts';

export const checks: Record<string, Check> = {
  range: criterion(async (look, { request, limit }) => {
    const limits = (await read(look, 'LimitRange', 'memory')).spec?.limits ?? [];
    const items = limits.filter(({ type }) => type === 'Container');
    for (const [field, wanted] of [
      ['defaultRequest', request],
      ['default', limit],
      ['max', 256],
    ] as const)
      sameQuantity(
        `${field}.memory for containers`,
        items.find((item) => item[field]?.memory)?.[field]?.memory,
        `${wanted}Mi`,
      );
    for (const { type, ...fields } of limits)
      for (const [field, amounts] of Object.entries(fields))
        for (const resource of Object.keys(amounts))
          must(
            type === 'Container' && resource === 'memory' && ['defaultRequest', 'default', 'max'].includes(field),
            `The LimitRange also sets ${field}.${resource} for the type ${type}.`,
          );
  }),
  quota: criterion(async (look, { pods }) => {
    const { hard = {}, scopes, scopeSelector } = (await read(look, 'ResourceQuota', 'team')).spec ?? {};
    sameQuantity('The quota for pods', hard.pods ?? hard['count/pods'], pods);
    sameQuantity('The quota for memory requests', hard['requests.memory'] ?? hard.memory, '1Gi');
    must(!scopes?.length && !scopeSelector, 'The quota has a scope, so it counts only some pods.');
    must(
      Object.keys(hard).length === 2,
      `The quota limits ${Object.keys(hard).join(', ')}; expected only pods and memory requests.`,
    );
  }),
  applied: criterion(async (look, { app, request, limit }) => {
    const { pod, container } = await templateOf(look, app);
    for (const { resources } of [pod, container]) sameFields('The pod template specifies resources', resources, {});
    for (const { metadata, spec } of await stillRuns(look, app)) {
      const { resources } = spec.containers[0]!;
      sameQuantity(`The memory request of ${metadata.name}`, resources?.requests?.memory, `${request}Mi`);
      sameQuantity(`The memory limit of ${metadata.name}`, resources?.limits?.memory, `${limit}Mi`);
    }
  }),
};
