// Translates a service's `links`, each SERVICE[:ALIAS], into the Docker daemon's links, each a container and an alias.

import type { ContainerOptions } from '../../nodes/dockerd/api.ts';
import type { Context } from '../docker/client.ts';
import { replicasOf } from './labels.ts';
import type { Model } from './loader/schema.ts';
import { containersOf } from './project.ts';

type Links = NonNullable<ContainerOptions['links']>;

/** The names or IDs by which the containers of `service` reach those of the service `target`. */
async function containersToLink(context: Context, model: Model, service: string, target: string): Promise<string[]> {
  const mode = model.services[service]!.network_mode;
  // On the project's networks, DNS already resolves a service's name to its containers.
  if (mode !== 'bridge' && mode !== 'host') return [target];

  const sharesDefaultBridge = mode === 'bridge' && model.services[target]?.network_mode === 'bridge';
  if (!sharesDefaultBridge)
    throw new Error(`service "${service}" cannot link to "${target}", as they share no network`);
  // The default bridge has no DNS, so a link names a container by ID. When the target is recreated, the link therefore
  // changes, and `up` recreates the linking container too (see `configHash`).
  return replicasOf(await containersOf(context, model.name), target).map(({ status }) => status.id);
}

/** The links of one container of `service`. `replica` is its number, as in web-1. */
export async function linksOf(context: Context, model: Model, service: string, replica: number): Promise<Links> {
  const links: Links = [];
  for (const link of model.services[service]!.links ?? []) {
    const [target = '', givenAlias] = link.split(':');
    const alias = givenAlias || target;
    // As in Compose's getLinks, the number is that of the linking container, not the target's.
    const numberedAlias = `${target}-${replica}`;
    for (const container of await containersToLink(context, model, service, target)) {
      links.push({ container, alias }, { container, alias: numberedAlias });
    }
  }
  return links;
}
