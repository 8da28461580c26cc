// Publishes ports of the cluster on the engine's computer. A container's published ports cannot change, so each port
// has a small container of its own, whose network namespace forwards to the target through the node. The engine's own
// mechanism also reaches the computer where the engine is in a virtual machine.
// Invariant: a forwarder that could not be set up is removed.

import { Serial } from '../../../base/lib/async/serial.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { DockerApiError } from '../client/client.ts';
import {
  clusterLabel,
  configLabel,
  filtersFor,
  kindLabel,
  labelsOf,
  nodeLabel,
  preemptibleLabel,
} from '../client/labels.ts';
import type { DockerHost } from '../host/host.ts';
import { runAgent } from '../host/host-tools.ts';
import { ignoreRemoved } from '../host/node-resources.ts';
import type { NodeRules } from './node-rules.ts';
import { isPortDenied } from './privileged-ports.ts';

export interface Forward {
  protocol: 'TCP' | 'UDP' | 'SCTP';
  /** An address of the computer. */
  localIp: string;
  localPort: number;
  ip: string;
  port: number;
  /** It is removed when another forwarder of the cluster needs its local port. Such forwards must come last. */
  isPreemptible?: boolean | undefined;
}

export interface ForwardFailure {
  /** `inUse`: by a program that is not a container. `notPermitted`: the computer does not let the engine listen there. */
  cause?: 'inUse' | 'notPermitted';
  message: string;
}

interface Listed {
  Id: string;
  Names: string[];
  State: string;
  Ports: { IP?: string; PublicPort?: number; Type: string }[] | null;
  Labels: Record<string, string>;
}

export const loopback = '127.0.0.1';
const anyAddress = '0.0.0.0';
const maxForwarders = 100;
/** The API has no error codes. Docker Desktop passes on the errors of macOS and Windows. */
const addressInUse = /address already in use|port is already allocated|only one usage of each socket address/i;

const keyOf = ({ protocol, localIp, localPort, ip, port, isPreemptible }: Forward) =>
  JSON.stringify({ protocol, localIp, localPort, ip, port, isPreemptible });

export const forwardingRules = ({ protocol, localPort, ip, port }: Forward) => `table ip forward
delete table ip forward
table ip forward {
  chain prerouting {
    type nat hook prerouting priority -100;
    ${protocol.toLowerCase()} dport ${localPort} dnat to ${ip}:${port}
  }
  chain postrouting {
    type nat hook postrouting priority 100;
    masquerade
  }
}`;

export class PortForwarders {
  private readonly host: DockerHost;
  private readonly rules: NodeRules;
  private readonly kind: 'service-port' | 'host-port';
  private readonly work = new Serial();
  /** The IDs of the forwarders that this process has set up or checked. */
  private readonly configured = new Set<string>();

  constructor(host: DockerHost, rules: NodeRules, kind: 'service-port' | 'host-port') {
    this.host = host;
    this.rules = rules;
    this.kind = kind;
  }

  /** Leaves exactly these forwarders. Resolves with a failure, or undefined, for each. */
  set(forwards: readonly Forward[]): Promise<(ForwardFailure | undefined)[]> {
    return this.work.run(async () => {
      const filters = filtersFor(this.host.nodeName, { label: [`${kindLabel}=${this.kind}`] });
      const found = await this.host.docker.json<Listed[]>('GET', '/containers/json', { query: { all: true, filters } });
      const desired = new Set(forwards.map(keyOf));
      const running = new Map<string, string>();
      for (const { Id, State, Labels } of found) {
        const key = Labels[configLabel] ?? '';
        if (State === 'running' && desired.has(key)) running.set(key, Id);
        else await this.remove(Id);
      }
      for (const id of this.configured) if (!found.some(({ Id }) => Id === id)) this.configured.delete(id);
      const errors: (ForwardFailure | undefined)[] = [];
      for (const forward of forwards) {
        const id = running.get(keyOf(forward));
        let holder = id ? undefined : await this.holderOf(forward);
        if (holder && this.preempts(forward, holder)) {
          await this.remove(holder.Id);
          running.delete(holder.Labels[configLabel] ?? '');
          holder = undefined;
        }
        if (id === undefined && this.configured.size >= maxForwarders)
          errors.push({ message: `a node publishes at most ${maxForwarders} ports` });
        else errors.push(await this.ensure(forward, id, holder));
      }
      return errors;
    });
  }

  /** Removes the forwarders of this kind that the cluster's other nodes have on the engine. */
  async removeThoseOfOtherNodes(): Promise<void> {
    const { docker, cluster, nodeName } = this.host;
    const query = { all: true, filters: JSON.stringify({ label: [`${kindLabel}=${this.kind}`] }) };
    for (const { Id, Labels } of await docker.json<Listed[]>('GET', '/containers/json', { query }))
      if (Labels[clusterLabel] === cluster && Labels[nodeLabel] !== nodeName) await this.remove(Id);
  }

  private preempts({ isPreemptible }: Forward, { Labels }: Listed): boolean {
    return !isPreemptible && preemptibleLabel in Labels && Labels[clusterLabel] === this.host.cluster;
  }

  /** A container that publishes the port. Looking it up is much cheaper than a start that fails. */
  private async holderOf({ protocol, localIp, localPort }: Forward): Promise<Listed | undefined> {
    const overlaps = (ip = '') => ip === localIp || ip === anyAddress || localIp === anyAddress;
    const containers = await this.host.docker.json<Listed[]>('GET', '/containers/json');
    return containers.find(({ Ports }) =>
      Ports?.some(
        ({ IP, PublicPort, Type }) => PublicPort === localPort && Type === protocol.toLowerCase() && overlaps(IP),
      ),
    );
  }

  private async ensure(forward: Forward, existing?: string, holder?: Listed): Promise<ForwardFailure | undefined> {
    if (existing && this.configured.has(existing)) return undefined;
    const { docker } = this.host;
    const node = await this.host.node();
    const address = `${forward.localIp}:${forward.localPort}`;
    const inUse = `${address} is already in use`;
    if (holder) return { message: `${inUse} by the container ${holder.Names[0]?.slice('/'.length)}` };
    let id = existing;
    try {
      id ??= await this.create(forward);
      if (!existing) await docker.json('POST', `/containers/${id}/start`);
      const { State } = await docker.json<{ State: { Pid: number } }>('GET', `/containers/${id}/json`);
      await runAgent(node, 'pod-routes', [State.Pid, `${forward.ip}/32`, node.ip]);
      await this.rules.applyIn(State.Pid, forwardingRules(forward));
      this.configured.add(id);
      return undefined;
    } catch (error) {
      if (id) await this.remove(id);
      if (error instanceof DockerApiError && addressInUse.test(error.message))
        return { cause: 'inUse', message: inUse };
      if (isPortDenied(error))
        return { cause: 'notPermitted', message: `this computer does not permit Docker to listen on ${address}` };
      return { message: messageOf(error) };
    }
  }

  private async create(forward: Forward): Promise<string> {
    const { docker, nodeName, cluster, name: network } = this.host;
    const { protocol, localIp, localPort } = forward;
    const port = `${localPort}/${protocol.toLowerCase()}`;
    const body = {
      Image: await this.host.image(),
      Labels: {
        ...labelsOf(nodeName, this.kind),
        [clusterLabel]: cluster,
        [configLabel]: keyOf(forward),
        ...(forward.isPreemptible && { [preemptibleLabel]: 'true' }),
      },
      ExposedPorts: { [port]: {} },
      HostConfig: {
        NetworkMode: network,
        PortBindings: { [port]: [{ HostIp: localIp, HostPort: String(localPort) }] },
        CapDrop: ['ALL'],
        Sysctls: { 'net.ipv4.ip_forward': '1', 'net.ipv4.conf.all.send_redirects': '0' },
        LogConfig: { Type: 'none' },
      },
    };
    const name = [network, this.kind, localIp.replaceAll(':', '.'), localPort, protocol.toLowerCase()].join('-');
    return (await docker.json<{ Id: string }>('POST', '/containers/create', { query: { name }, body })).Id;
  }

  private async remove(id: string): Promise<void> {
    this.configured.delete(id);
    await ignoreRemoved(this.host.docker.json('DELETE', `/containers/${id}`, { query: { force: true } }));
  }
}
