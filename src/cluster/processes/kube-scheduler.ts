// The process of one scheduler. The Lease holder is active, and the others stand by.

import { loadModule } from '../../base/env/load-module.ts';
import { type SchedulerOptions, startScheduler } from '../../kubernetes/scheduler/index.ts';
import type { FindImageOrigin } from '../../kubernetes/scheduler/scheduling/image-placement.ts';
import type { ClusterConfig } from '../config/config.ts';
import { apiServerUrl, identityOf, tokenOf } from '../config/plan.ts';
import { errorLogging, type StartProcess } from './process.ts';

/** Only a cluster with both Linux and Docker nodes loads the code. */
function lazyImageOrigins(config: ClusterConfig, assets: string): FindImageOrigin {
  let findOrigin: FindImageOrigin | undefined;
  return async (image) => {
    const { imageOrigins } = await loadModule(() => import('./image-origins.ts'));
    findOrigin ??= imageOrigins(config, assets);
    return findOrigin(image);
  };
}

export const schedulerProcess =
  (overrides: Partial<SchedulerOptions> = {}): StartProcess =>
  (env, plan, _, host) =>
    startScheduler(env, {
      server: apiServerUrl,
      token: tokenOf(plan, 'system:kube-scheduler'),
      leaderElect: true,
      ...identityOf(env.name, plan),
      ...errorLogging(host),
      ...(plan.assets !== undefined && { findImageOrigin: lazyImageOrigins(plan.config, plan.assets) }),
      ...plan.launch?.settings['kube-scheduler']?.options,
      ...overrides,
    });
