// Drops the values that the daemon refuses from keys that an earlier release ignored, so that such a project still runs.

import { isCapability } from '../cri/capabilities.ts';
import type { Context } from '../docker/client.ts';
import type { ContainerOptions } from '../dockerd/api.ts';
import { minCpus } from '../dockerd/resources.ts';
import { warn } from './output.ts';

export function withoutRefusedValues(context: Context, service: string, options: ContainerOptions): ContainerOptions {
  const { cpus = 0, capAdd = [], capDrop = [] } = options;
  const report = (what: string) => warn(context, `Service "${service}": ${what} is ignored. Real Compose fails here.`);

  const isTooFewCpus = cpus !== 0 && cpus < minCpus;
  if (isTooFewCpus) report(`a CPU limit below ${minCpus}`);
  for (const name of [...capAdd, ...capDrop]) {
    if (!isCapability(name)) report(`the unknown capability ${JSON.stringify(name)}`);
  }
  return {
    ...options,
    cpus: isTooFewCpus ? 0 : cpus,
    capAdd: capAdd.filter(isCapability),
    capDrop: capDrop.filter(isCapability),
  };
}
