// Translates a service's `links`, each SERVICE[:ALIAS], into the daemon's.

import type { ContainerOptions } from '../../nodes/dockerd/api.ts';
import type { Context } from '../docker/client.ts';
import { replicasOf } from './labels.ts';
import type { Model } from './loader/schema.ts';
import { containersOf } from './project.ts';

type Links = NonNullable<ContainerOptions['links']>;

/**
 * On the project's networks, a service's name already resolves to its containers. The default bridge has no DNS, so
 * there a link names a container by ID, and the config hash changes when that container is recreated.
 */
async function targetsOf(context: Context, model: Model, key: string, target: string): Promise<string[]> {
  const mode = model.services[key]!.network_mode;
  if (mode !== 'bridge' && mode !== 'host') return [target];
  if (mode === 'bridge' && model.services[target]?.network_mode === 'bridge') {
    return replicasOf(await containersOf(context, model.name), target).map(({ status }) => status.id);
  }
  throw new Error(`service "${key}" cannot link to "${target}", as they share no network`);
}

/** `replica` is the number of the linking container. */
export async function linksOf(context: Context, model: Model, key: string, replica: number): Promise<Links> {
  const links: Links = [];
  for (const link of model.services[key]!.links ?? []) {
    const [target = '', givenAlias] = link.split(':');
    const alias = givenAlias || target;
    for (const container of await targetsOf(context, model, key, target)) {
      links.push({ container, alias }, { container, alias: `${target}-${replica}` });
    }
  }
  return links;
}
