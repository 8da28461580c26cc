// Prepares hosted programs for the runtime of a Linux node or a Docker node.

import type { Addon } from '../../addons/addon.ts';
import { hostedPrograms } from '../../addons/programs.ts';
import type { Env } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import type { ContainerHost, HostedContainers } from '../../kubernetes/cri/hosted-container.ts';
import { components } from '../config/config.ts';
import { apiServerUrl } from '../config/plan.ts';
import { staticPodOnly } from './process.ts';

/** The programs of the add-ons and samples, and the node's `own`. Each is loaded when it first starts. */
export function bindPrograms(env: Env, own: Addon['programs']): HostedContainers {
  const programs = Object.entries({ ...hostedPrograms, ...own }).map(([name, { load }]) => [
    name,
    async (host: ContainerHost) => {
      const program = await loadModule(load);
      if (!host.signal.aborted) await program(env, host, apiServerUrl);
    },
  ]);
  const refusals = components.map((name) => [name, () => Promise.reject(staticPodOnly(name))]);
  return Object.fromEntries([...refusals, ...programs]);
}
