// The strategy of each built-in resource. Unlisted kinds use the generic behaviour.

import type { ApiServerConfig } from '../config.ts';
import { flowControlStrategies } from '../flowcontrol/strategy.ts';
import type { ResourceInfo } from '../registry/resource.ts';
import type { Strategy } from '../registry/strategy.ts';
import type { Store } from '../storage/store.ts';
import { accessStrategies } from './access.ts';
import { coreStrategies } from './core.ts';
import { deviceStrategies } from './devices.ts';
import { podStrategy } from './pod.ts';
import { withoutDisabledFields } from './pod-fields.ts';
import { makesPods, templateWarnings } from './pod-warnings.ts';
import { serviceStrategy } from './service.ts';
import { withSupportWarnings } from './support-warnings.ts';
import { workloadStrategies } from './workloads.ts';

/** Builds the strategy lookup for one server. Allocators are stateful, so servers cannot share it. */
export function builtInStrategies(store: Store, config: ApiServerConfig): (resource: ResourceInfo) => Strategy {
  const own: Record<string, Strategy> = {
    ...coreStrategies,
    ...workloadStrategies,
    ...accessStrategies,
    ...deviceStrategies,
    ...flowControlStrategies,
    pods: podStrategy,
    services: serviceStrategy(store, config),
  };
  return ({ group, resource, subresources }) => {
    const key = group === '' ? resource : `${resource}.${group}`;
    return withSupportWarnings(key, {
      hasStatus: subresources.some(({ name }) => name === 'status'),
      ...templateWarnings(key),
      ...(makesPods(key) ? withoutDisabledFields(key, own[key]) : own[key]),
    });
  };
}
