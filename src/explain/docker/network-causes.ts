// The causes in the names, networks and published ports of containers outside Kubernetes.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import { defineCauses } from '../causes/cause.ts';
import type { OnPlatform } from '../diagnose/containers/wording.ts';
import { code, formatList, joinSentences, type ObjectKey } from '../explanation.ts';
import { didYouMean } from '../request/request-causes.ts';

type At = { object: ObjectKey };
type Host = { host: string };
type Port = { port: number };
/** `host` is a port of localhost, and `port` the container's. */
type Mapping = { host: number; port: number };
type Member = { name: string; networks: string[] };

const describeNetworks = ({ networks }: Member) => formatList(networks.map(code)) || 'no network';

const publish = ({ platform }: OnPlatform, host: number, port: number) =>
  platform === 'compose'
    ? `Use \`ports: ["${host}:${port}"]\` and run docker compose up again`
    : `Use \`-p ${host}:${port}\` in a new container`;

export const dockerNetworkCauses = defineCauses({
  /** `join`: a user-defined network of the server to which the client can be connected. */
  networksSeparate({ platform, client, server, join }: OnPlatform & { client: Member; server: Member; join?: string }) {
    const problem = [client, server].every(({ networks }) => networks.includes('bridge'))
      ? 'share only the default bridge network, which has no DNS'
      : `share no network: the first is on ${describeNetworks(client)}, and the second on ${describeNetworks(server)}`;
    const how = platform === 'compose' ? '`networks` in the Compose file' : 'docker network create and --network';
    const advice = 'Put both containers on one user-defined network';
    return {
      text: `The containers ${client.name} and ${server.name} ${problem}.`,
      advice: join
        ? { text: `${advice}.`, command: `docker network connect ${shellQuote(join)} ${shellQuote(client.name)}` }
        : `${advice}, with ${how}.`,
    };
  },
  containerNameUnknown: ({ host, similar }: Host & { similar: string | undefined }) => ({
    text: `No container has the name or alias ${code(host)}.${didYouMean(similar)}`,
    advice: 'Correct the host name, or start a container of that name on the same user-defined network.',
  }),
  containerAddressUnknown: ({ host }: Host) => ({
    text: `No container has the address ${host}. A container's address can change whenever it is created again.`,
    advice: "Use the container's name, on a user-defined network.",
  }),
  containerHasNoInternet: ({ host }: Host) =>
    `${code(host)} is not a container, and containers here have no internet access.`,
  hostGatewayUndefined({ platform, host }: OnPlatform & Host) {
    const setting =
      platform === 'compose' ? `extra_hosts: ["${host}:host-gateway"]` : `--add-host ${host}:host-gateway`;
    return {
      text: `${code(host)} is defined by Docker Desktop, but not by Docker Engine on Linux.`,
      advice: `Add ${code(setting)}. To reach another container, use its name on a shared network instead.`,
    };
  },
  serverStartedLater: ({ platform, object, host, client }: OnPlatform & At & Host & { client: string }) => ({
    text: `The name ${code(host)} resolves only while its container runs, and the container ${object.name} was started after ${client}.`,
    advice: platform === 'compose' ? 'Add that service to `depends_on`.' : `Start the container ${client} again.`,
  }),
  serverWasNotReady: (c: OnPlatform & At & { dependsOnStart?: boolean }) => ({
    text: joinSentences(
      `The container ${c.object.name} was not ready for connections at that time.`,
      c.dependsOnStart ? '`depends_on` waits only until a container has started, not until it is ready.' : '',
    ),
    advice:
      c.platform === 'compose'
        ? 'Give it a healthcheck and depend on it with `condition: service_healthy`, or make the program retry.'
        : 'Start the client once the server is ready, or make the program retry.',
  }),
  /** `server`: another container that has the port. */
  loopbackIsOwnContainer({ host, server }: Host & { server?: Host & Port & { name: string } }) {
    const text = `Inside a container, ${host} is the container itself, and not the host or another container.`;
    if (!server) return { text, advice: 'If the server is in another container, use its name on a shared network.' };
    return {
      text: `${text} It is the container ${server.name} that serves that port.`,
      advice: `Connect to ${code(`${server.host}:${server.port}`)} instead, on a user-defined network that both are on.`,
    };
  },
  hostPortBetweenContainers: ({ object, host, port, hostName }: At & Mapping & { hostName: string }) => ({
    text: `${host} is the port that the container ${object.name} publishes on the host. Other containers connect to its own port, ${port}.`,
    advice: `Connect to ${code(`${hostName}:${port}`)}.`,
  }),

  mappingReversed: (c: OnPlatform & Mapping) => ({
    text: `Its mapping ${c.host}:${c.port} is the other way round.`,
    advice: `${publish(c, c.port, c.host)}: the host's port comes first.`,
  }),
  mappingToClosedPort: (c: OnPlatform & Mapping & { open: number }) => ({
    text: `Its mapping ${c.host}:${c.port} sends port ${c.host} of localhost to port ${c.port} of the container.`,
    advice: `${publish(c, c.host, c.open)}, or make the program listen on port ${c.port}.`,
  }),
  portPublishedAsOther: ({ object, host, port }: At & Mapping) => ({
    text: `Port ${port} of the container ${object.name} is published as port ${host} of localhost.`,
    advice: `Connect to localhost:${host}.`,
  }),
  portUnpublished: (c: OnPlatform & At & Port & { isListening: boolean }) => ({
    text: `The container ${c.object.name} ${c.isListening ? 'listens on' : 'exposes'} port ${c.port}, but does not publish it.`,
    advice: `${publish(c, c.port, c.port)}. EXPOSE and \`expose\` only document a port.`,
  }),
  portOnHostNetwork: ({ object }: At) => ({
    text: `The container ${object.name} uses the host network, so its ports open on its node, and not on this terminal's localhost.`,
    advice: "Connect to the node's address, or use a bridge network and publish the port.",
  }),
  /** With Services, the request may have been meant for one, so advice would take a side. */
  noContainerPublishes: ({ port, hasServices }: Port & { hasServices: boolean }) => ({
    text: `No running container publishes port ${port} of localhost${hasServices ? ', and no port-forward or nodePort uses it' : ''}.`,
    advice: hasServices ? undefined : 'Use a published port, or publish this one with `-p` or `ports`.',
  }),
  hostPortAllocated: ({ object, port }: At & Port) => ({
    text: `The container ${object.name} already publishes port ${port} of the host.`,
    advice: {
      text: 'Publish another host port, or stop that container.',
      command: `docker stop ${shellQuote(object.name)}`,
    },
  }),
});
