// Resolves the names of containers on user-defined networks.

import { type ContainerRecord, endpointOf, isPredefined, shortId } from './api.ts';

/** A container is known by its name, short ID, hostname and aliases, each optionally followed by the network. */
function hasName(record: ContainerRecord, aliases: string[], network: string, name: string): boolean {
  const matches = (candidate: string) => candidate.toLowerCase() === name.toLowerCase();
  const names = [record.name, shortId(record.status.id), record.hostname, ...aliases];
  return names.some((each) => each && (matches(each) || matches(`${each}.${network}`)));
}

/** The running containers with that name, on the first of the client's networks that has any. */
function addressesByName(name: string, client: ContainerRecord, all: readonly ContainerRecord[]): string[] {
  for (const network of Object.keys(client.networks).filter((each) => !isPredefined(each))) {
    const found: string[] = [];
    for (const record of all) {
      const endpoint = endpointOf(record, network);
      if (record.status.state !== 'running' || !endpoint?.ip) continue;
      if (hasName(record, endpoint.aliases, network, name)) found.push(endpoint.ip);
    }
    if (found.length > 0) return found;
  }
  return [];
}

/** The alias of a link takes precedence, and only the linking container knows it. */
export function addressesOf(name: string, client: ContainerRecord, all: readonly ContainerRecord[]): string[] {
  const links = (client.options.links ?? []).filter(({ alias }) => alias.toLowerCase() === name.toLowerCase());
  const linked = links.flatMap(({ container }) => addressesByName(container, client, all));
  return linked.length > 0 ? [...new Set(linked)] : addressesByName(name, client, all);
}
