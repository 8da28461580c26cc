// Publishes ports on the loopback: each node the hostPorts of its pods, and one node of the engine those of Services.

import { parseIp } from '../../../kubernetes/api/util/ip.ts';
import type { PublishedPort, ServicePortRequest } from '../../../kubernetes/cri/docker-control.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { DockerHost } from '../host/host.ts';
import type { NodeContainer } from '../host/node-container.ts';
import type { NodeRules } from './node-rules.ts';
import { type ForwardFailure, loopback, PortForwarders } from './port-forwarders.ts';
import { firstUnprivilegedPort, substituteFor } from './privileged-ports.ts';

interface Attempt {
  request: ServicePortRequest;
  localPort: number;
  failure?: ForwardFailure | undefined;
}

const airPlayPorts = [5000, 7000];

const isHostPort = ({ containerPort }: ServicePortRequest) => containerPort !== undefined;
const isValid = ({ ip, port, containerPort = port }: ServicePortRequest) =>
  parseIp(ip) !== undefined && Number.isInteger(port) && Number.isInteger(containerPort);

export class PublishedPorts {
  private readonly host: DockerHost;
  private readonly hostPorts: PortForwarders;
  private readonly servicePorts: PortForwarders;
  /** The local ports that the engine may not open. */
  private readonly privilegedPorts = new Set<number>();

  constructor(host: DockerHost, rules: NodeRules) {
    this.host = host;
    this.hostPorts = new PortForwarders(host, rules, 'host-port');
    this.servicePorts = new PortForwarders(host, rules, 'service-port');
  }

  /** See DockerControl.publishPorts. */
  async set(requests: readonly ServicePortRequest[]): Promise<PublishedPort[] | undefined> {
    const { host } = this;
    if (!host.settings.publish) return undefined;
    const invalid = requests.find((request) => !isValid(request));
    if (invalid) throw new RuntimeError('InvalidArgument', `cannot publish ${invalid.ip}:${invalid.port}`);
    // A node that is still starting is not yet the publisher, and would remove the forwarders of its last run.
    const node = await host.node();
    return host.siblings.portChanges.run(async () => {
      const isPublisher = host.siblings.publisher === host;
      // If the node that published before is frozen or has crashed, it does not free the ports itself.
      if (isPublisher) await this.servicePorts.removeThoseOfOtherNodes();
      else await this.servicePorts.set([]);
      const ofPods = await this.publish(this.hostPorts, requests.filter(isHostPort));
      const ofServices = requests.filter((request) => !isHostPort(request));
      return [
        ...ofPods.map((attempt) => this.resultOf(attempt)),
        ...(isPublisher ? await this.publishServices(node, ofServices) : []),
      ];
    });
  }

  /** A registry whose port is taken on the computer is relayed to the engine instead. */
  private async publishServices(node: NodeContainer, requests: ServicePortRequest[]): Promise<PublishedPort[]> {
    const { engineRelays } = this.host.siblings;
    engineRelays.retain(node, requests);
    const forwarded = requests.filter((request) => !engineRelays.has(request));
    const attempts = await this.publish(this.servicePorts, forwarded);
    for (const { request, localPort, failure } of attempts)
      if (request.isRegistry && failure?.cause === 'inUse' && localPort === request.port)
        await engineRelays.open(node, request);
    return requests.map((request) => {
      const attempt = attempts.find((each) => each.request === request);
      if (attempt && !engineRelays.has(request)) return this.resultOf(attempt);
      const note = `Only docker push and image pulls reach it, because the computer's port is in use${holderOf(request.port)}`;
      return { ...request, localPort: request.port, note };
    });
  }

  private async publish(forwarders: PortForwarders, requests: ServicePortRequest[]): Promise<Attempt[]> {
    const attempts = requests.map((request) => ({ request, localPort: this.localPortOf(request.port) }));
    const failures = await forwarders.set(
      attempts.map(({ request, localPort }) => ({
        ...request,
        localIp: loopback,
        localPort,
        port: request.containerPort ?? request.port,
      })),
    );
    for (const [i, { localPort }] of attempts.entries())
      if (failures[i]?.cause === 'notPermitted' && localPort < firstUnprivilegedPort)
        this.privilegedPorts.add(localPort);
    const hasMoved = attempts.some(({ request, localPort }) => localPort !== this.localPortOf(request.port));
    if (hasMoved) return this.publish(forwarders, requests);
    return attempts.map((attempt, i) => ({ ...attempt, failure: failures[i] }));
  }

  private configuredPortOf(port: number): number {
    return this.host.settings.publish?.[port] ?? port;
  }

  /** A configured port moves too, because a course's kind file names 80 and 443 for every computer. */
  private localPortOf(port: number): number {
    const configured = this.configuredPortOf(port);
    return this.privilegedPorts.has(configured) ? substituteFor(configured) : configured;
  }

  private resultOf({ request, localPort, failure }: Attempt): PublishedPort {
    const result = { ...request, localPort };
    if (failure?.cause === 'inUse') return { ...result, error: failure.message + holderOf(localPort) };
    if (failure) return { ...result, error: failure.message };
    const configured = this.configuredPortOf(request.port);
    if (localPort === configured) return result;
    const note = `This computer does not permit Docker to listen on ${loopback}:${configured}. To choose the port, start Drydock with --publish=LOCAL_PORT:${request.port}`;
    return { ...result, note };
  }
}

/** The program that probably has a port, as the end of a sentence. */
const holderOf = (port: number): string =>
  process.platform === 'darwin' && airPlayPorts.includes(port)
    ? ', probably by AirPlay Receiver, which you can turn off in System Settings > General > AirDrop & Handoff'
    : '';
