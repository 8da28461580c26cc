// Why a container cannot resolve a name. Docker resolves only the running containers on a shared user-defined network.

import { isIp } from '../../kubernetes/api/names.ts';
import { type ContainerRecord, isPredefined, repositoryOf, shortId } from '../../nodes/dockerd/api.ts';
import { addressesOf } from '../../nodes/dockerd/names.ts';
import type { Cause } from '../causes/cause.ts';
import { nearName } from '../explanation.ts';
import { locatedAt } from '../observation.ts';
import { containerListing } from './find.ts';
import { dockerNetworkCauses } from './network-causes.ts';
import { notRunning } from './ports.ts';
import type { DockerReader } from './reader.ts';
import {
  composeLabel,
  hostNameOf,
  inspected,
  isComposed,
  isRunning,
  networksField,
  networksOf,
  removedItself,
  shareDns,
  shownIn,
  startField,
} from './records.ts';

const hostGateway = /^(?:host|gateway)\.(?:docker|containers)\.internal$/;
const localDomain = /\.(?:local|localhost|internal|docker|svc|default)$|_/;

export function namesOf(container: ContainerRecord): string[] {
  const aliases = Object.values(container.networks).flatMap((endpoint) => endpoint.aliases);
  return [...new Set([hostNameOf(container), container.name, ...aliases, container.hostname])];
}

export const containerAt = ({ containers }: DockerReader, ip: string): ContainerRecord | undefined =>
  containers.find(({ networks }) => Object.values(networks).some((endpoint) => endpoint.ip === ip));

const isInHostsFile = ({ options, hostname }: ContainerRecord, host: string) =>
  host === hostname || (options.extraHosts ?? []).some((entry) => entry.split(/[:=]/)[0] === host);

/** The container that a name leads to now. */
export function resolve(reader: DockerReader, client: ContainerRecord, host: string): ContainerRecord | undefined {
  const link = client.bridgeLinks.find(({ alias, name }) => host === alias || host === name);
  if (link) return reader.containers.find(({ status }) => status.id === link.id);
  const [ip] = addressesOf(host, client, reader.containers);
  return ip ? containerAt(reader, ip) : undefined;
}

/** The container that a name was meant to lead to, whether or not it resolves. */
export function intendedBy(reader: DockerReader, client: ContainerRecord, host: string): ContainerRecord | undefined {
  const hasName = (container: ContainerRecord) =>
    [...namesOf(container), shortId(container.status.id)].some((name) => name.toLowerCase() === host.toLowerCase());
  const crashed = reader.removed.filter(removedItself);
  const named = [...reader.containers, ...crashed].filter((each) => each !== client && hasName(each));
  const isInProject = (each: ContainerRecord) => composeLabel(each, 'project') === composeLabel(client, 'project');
  return (
    resolve(reader, client, host) ?? named.find((each) => shareDns(client, each)) ?? named.find(isInProject) ?? named[0]
  );
}

export const containerFor = (reader: DockerReader, client: ContainerRecord, address: string) =>
  isIp(address) ? containerAt(reader, address) : intendedBy(reader, client, address);

export function separateNetworks(client: ContainerRecord, server: ContainerRecord): Cause {
  const member = (each: ContainerRecord) => ({ name: each.name, networks: networksOf(each) });
  const isAttachable = !networksOf(client).some((name) => name === 'host' || name === 'none');
  const canJoin = isAttachable && !client.removedAt && !isComposed(client);
  const join = canJoin && networksOf(server).find((name) => !isPredefined(name));
  return dockerNetworkCauses.networksSeparate({
    ...shownIn(client, networksField(client), networksField(server)),
    instance: server.name,
    client: member(client),
    server: member(server),
    ...(join && { join }),
  });
}

function unknownName(reader: DockerReader, client: ContainerRecord, host: string): Cause {
  const others = reader.containers.filter((each) => each !== client);
  const neighbours = others.filter((each) => shareDns(client, each));
  const ofImage = neighbours.find(({ options }) => repositoryOf(options.image) === host);
  const similar = ofImage
    ? hostNameOf(ofImage)
    : nearName(host, (neighbours.length > 0 ? neighbours : others).flatMap(namesOf));
  const details = { ...locatedAt(networksField(client), containerListing(reader)), instance: host, host };
  // api.example.com is no typo of api.
  if (host.includes('.') && !(similar && localDomain.test(host)))
    return dockerNetworkCauses.containerHasNoInternet(details);
  return dockerNetworkCauses.containerNameUnknown({ ...details, similar });
}

/** Undefined if nothing is known to keep the name from resolving. */
export function lookupFault(reader: DockerReader, client: ContainerRecord, host: string): Cause | undefined {
  if (host === 'localhost' || isInHostsFile(client, host)) return undefined;
  const resolved = resolve(reader, client, host);
  if (resolved) {
    if (isRunning(client) || resolved.status.startedAt < client.status.startedAt) return undefined;
    const place = shownIn(client, startField(resolved), startField(client));
    return dockerNetworkCauses.serverStartedLater({ ...place, host, client: client.name });
  }
  if (hostGateway.test(host)) {
    const entries = inspected(client, 'HostConfig.ExtraHosts', client.options.extraHosts?.join(', ') || undefined);
    return dockerNetworkCauses.hostGatewayUndefined({ ...shownIn(client, entries), host });
  }
  const server = intendedBy(reader, client, host);
  if (!server) return unknownName(reader, client, host);
  if (!shareDns(client, server)) return separateNetworks(client, server);
  return isRunning(server) ? undefined : notRunning(server, host);
}
