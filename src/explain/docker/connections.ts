// Why a container cannot connect to an address, and which containers it talks to.

import { elapsedSince } from '../../base/lib/async/date-steps.ts';
import { isIp } from '../../kubernetes/api/names.ts';
import { type ContainerRecord, defaultGateway } from '../../nodes/dockerd/api.ts';
import type { Cause } from '../causes/cause.ts';
import { destinationIn } from '../diagnose/containers/error-lines.ts';
import type { Destination } from '../diagnose/containers/view.ts';
import { isLoopback } from '../diagnose/network/listeners.ts';
import { portCauses } from '../diagnose/network/port-causes.ts';
import { code } from '../explanation.ts';
import { locatedAt, record } from '../observation.ts';
import { dockerCauses } from './container-causes.ts';
import { containerAt, containerFor, intendedBy, lookupFault, namesOf, resolve, separateNetworks } from './names.ts';
import { dockerNetworkCauses } from './network-causes.ts';
import { closedPort, listensOn, notRunning, openPorts, socketsOf } from './ports.ts';
import type { DockerReader, DockerRule } from './reader.ts';
import {
  composeLabel,
  containerKey,
  exposedPorts,
  hostNameOf,
  inspected,
  isComposed,
  isRunning,
  networksField,
  networksOf,
  portsField,
  shareDns,
  sharedNetworks,
  shownIn,
  startField,
  variablesIn,
} from './records.ts';

const privateAddress = /^(?:10\.|172\.(?:1[6-9]|2\d|3[01])\.|192\.168\.)/;
const dockerAddress = /^172\.(?:17|19|2\d|3[01])\./;
const dnsPort = 53;
/** An older connection or lookup is not taken to explain an error. */
const recentMs = 120_000;

const othersOf = ({ containers }: DockerReader, client: ContainerRecord) =>
  containers.filter((each) => each !== client);

/** Another container that serves a port, or publishes it on the host. Those that the client can reach come first. */
async function serverOf(reader: DockerReader, client: ContainerRecord, port: number) {
  const isRelated = (each: ContainerRecord) =>
    shareDns(client, each) || (isComposed(client) && composeLabel(each, 'project') === composeLabel(client, 'project'));
  const others = othersOf(reader, client).filter((each) => !networksOf(each).includes('host'));
  const candidates = [...others.filter(isRelated), ...others.filter((each) => !isRelated(each) && isRunning(each))];
  for (const server of candidates) {
    const activity = await reader.activity(server);
    if (activity && listensOn(activity, port)) return { server, port, evidence: socketsOf(server, activity) };
    const mapping = server.options.ports?.find(({ host }) => host === port);
    if (mapping) return { server, port: mapping.container, evidence: portsField(server) };
    const exposed = exposedPorts(server);
    if (exposed.includes(port))
      return { server, port, evidence: inspected(server, 'Config.ExposedPorts', exposed.join(', ')) };
  }
  return undefined;
}

async function loopbackFault(reader: DockerReader, client: ContainerRecord, { address, port }: Destination) {
  const activity = await reader.activity(client);
  if (networksOf(client).includes('host') || (port && listensOn(activity, port))) return undefined;
  const evidence = [activity ? socketsOf(client, activity) : networksField(client)];
  const details = { object: containerKey(client), instance: String(port), host: address, evidence };
  const found = port ? await serverOf(reader, client, port) : undefined;
  if (found) {
    const server = { name: found.server.name, host: hostNameOf(found.server), port: found.port };
    return dockerNetworkCauses.loopbackIsOwnContainer({ ...details, server, evidence: [...evidence, found.evidence] });
  }
  const isProven = port ? activity : othersOf(reader, client).some((each) => shareDns(client, each));
  return dockerNetworkCauses.loopbackIsOwnContainer({ ...details, basis: isProven ? 'observed' : 'inferred' });
}

async function serverFault(reader: DockerReader, client: ContainerRecord, server: ContainerRecord, port?: number) {
  if (!isRunning(server)) return notRunning(server);
  const activity = await reader.activity(server);
  const closed = port && activity && closedPort(server, activity, port, reader.instant);
  if (!closed) return undefined;

  const sockets = socketsOf(server, activity);
  const mapping = server.options.ports?.find(({ host, container }) => host === port && container !== port);
  if (mapping) {
    const details = { host: port, port: mapping.container, hostName: hostNameOf(server) };
    return dockerNetworkCauses.hostPortBetweenContainers({ ...locatedAt(portsField(server), sockets), ...details });
  }
  // Waiting does not help a client that has given up.
  const hasGivenUp = closed.transient && !isRunning(client) && !dockerCauses.serverRestarted.is(closed);
  return hasGivenUp ? dockerNetworkCauses.serverWasNotReady(shownIn(client, startField(server), sockets)) : closed;
}

function unknownAddress(client: ContainerRecord, host: string): Cause | undefined {
  const isGateway = host === defaultGateway || /\.0\.1$/.test(host);
  if (isGateway) return undefined;
  const details = { ...locatedAt(networksField(client)), instance: host, host };
  if (!privateAddress.test(host)) return dockerNetworkCauses.containerHasNoInternet(details);
  return dockerAddress.test(host) ? dockerNetworkCauses.containerAddressUnknown(details) : undefined;
}

/** Undefined if no obstacle is found. */
export async function dialFault(
  reader: DockerReader,
  client: ContainerRecord,
  destination: Destination,
): Promise<Cause | undefined> {
  const { address, port } = destination;
  if (isLoopback(address) || address === '0.0.0.0') return loopbackFault(reader, client, destination);
  if (!isIp(address)) {
    const server = resolve(reader, client, address);
    return server ? serverFault(reader, client, server, port) : lookupFault(reader, client, address);
  }
  const server = containerAt(reader, address);
  if (!server) return unknownAddress(client, address);
  const isIsolated = sharedNetworks(client, server).length === 0 && !networksOf(client).includes('host');
  return isIsolated ? separateNetworks(client, server) : serverFault(reader, client, server, port);
}

/** The connections that it opened shortly before now, or before it exited. Newest first. */
async function recentConnections(reader: DockerReader, client: ContainerRecord) {
  const { attempts = [], failedLookups = [] } = (await reader.connections(client)) ?? {};
  const sinceExit = isRunning(client) ? 0 : elapsedSince(client.status.finishedAt, reader.instant);
  const isRecent = (ageMs: number) => ageMs < sinceExit + recentMs;
  return {
    attempts: attempts.filter(({ ageMs, port }) => port !== dnsPort && isRecent(ageMs)),
    failedLookups: failedLookups.filter(({ time }) => isRecent(elapsedSince(time, reader.instant))),
  };
}

/** For an error that names no destination. */
export async function recentDialFault(reader: DockerReader, client: ContainerRecord): Promise<Cause | undefined> {
  const { attempts, failedLookups } = await recentConnections(reader, client);
  const object = containerKey(client);
  // Programs also contact the internet for updates and telemetry, and carry on without it.
  for (const { name } of failedLookups.filter((each) => !each.name.includes('.'))) {
    const fault = lookupFault(reader, client, name);
    const lookup = record(object, `It looked up ${code(name)}.`);
    if (fault) return { ...fault, evidence: [lookup, ...fault.evidence], relevance: 'onPath' };
  }
  for (const { address, port, protocol, ageMs } of attempts) {
    if (protocol !== 'TCP' || !privateAddress.test(address)) continue;
    const because = await dialFault(reader, client, { address, port });
    if (!because) continue;
    const value = `${address}:${port}`;
    const evidence = [record(object, `It tried to connect to ${value}.`)];
    const { transient } = because;
    return portCauses.dialledBlockedAddress({
      object,
      value,
      ageMs,
      evidence,
      because,
      transient,
      relevance: 'onPath',
    });
  }
  return undefined;
}

const wordsIn = (text: string) => text.split(/[^\w.-]+/);

/** The containers that it recently connected to, or that its variables or arguments name. */
export async function peersOf(reader: DockerReader, client: ContainerRecord): Promise<ContainerRecord[]> {
  const { attempts, failedLookups } = await recentConnections(reader, client);
  const { env, args = [] } = client.options;
  const words = [...variablesIn(env).values(), ...args].flatMap(wordsIn);
  const named = othersOf(reader, client).filter(
    (each) => shareDns(client, each) && namesOf(each).some((name) => words.includes(name)),
  );
  const peers = [
    ...attempts.map(({ address }) => containerAt(reader, address)),
    ...failedLookups.map(({ name }) => intendedBy(reader, client, name)),
    ...named,
  ];
  return [...new Set(peers)].filter((each) => each !== undefined).filter((each) => each !== client);
}

const notListening = /refused|Errno 111|\((?:111|115)\)|system is starting up/i;
/** A server that has run for longer is not taken to have been starting. Emulation makes databases slow. */
const maxStartupMs = 300_000;

/** The server and port of the connection that an error is about. */
async function serverIn(reader: DockerReader, client: ContainerRecord, line: string) {
  const { attempts } = await recentConnections(reader, client);
  const { address, port } = destinationIn(line) ?? {};
  const server = address ? containerFor(reader, client, address) : undefined;
  if (port) return server && { server, port };
  const [only, other] = attempts.filter((each) => !address || containerAt(reader, each.address) === server);
  const dialled = only && !other ? containerAt(reader, only.address) : undefined;
  return only && dialled && { server: dialled, port: only.port };
}

/** For a refused connection to a server that accepts connections now. */
export const startedTooEarly: DockerRule<'dockerError'> = async (reader, { container: client, line, time }) => {
  const destination = notListening.test(line) ? await serverIn(reader, client, line) : undefined;
  if (!destination || time === undefined) return undefined;
  const { server, port } = destination;
  const activity = await reader.activity(server);
  const isOpen = activity && openPorts(activity).includes(port) && sharedNetworks(client, server).length > 0;
  // The error may be about a container that this one has replaced.
  if (time < server.status.createdAt) return undefined;
  if (!isOpen || server === client || time - server.status.startedAt > maxStartupMs) return undefined;

  const dependency = (await reader.serviceOf(client))?.dependsOn[hostNameOf(server)];
  return dockerNetworkCauses.serverWasNotReady({
    ...shownIn(client, startField(server), socketsOf(server, activity)),
    dependsOnStart: dependency?.condition === 'service_started',
    resolved: isRunning(client),
  });
};
