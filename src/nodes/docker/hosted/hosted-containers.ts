// Describes a node's hosted containers to the process that runs their programs, and installs their redirect rules.

import { requireNetAdmin } from '../../../kubernetes/cri/capabilities.ts';
import type { HostedContainerInfo } from '../../../kubernetes/cri/docker-control.ts';
import { hostedContainerLabel } from '../../../kubernetes/cri/hosted-container.ts';
import { nftablesScript, type RedirectRules } from '../../../kubernetes/cri/redirect-rules.ts';
import type { ContainerConfig } from '../../../kubernetes/cri/runtime.ts';
import { placeholder } from '../../v86/containers/hosted-images.ts';
import { configLabel, sandboxLabel } from '../client/labels.ts';
import type { DockerHost } from '../host/host.ts';
import type { NodeRules } from '../network/node-rules.ts';
import { type DockerContainers, type Inspected, sandboxConfigOf, sandboxStatus } from '../runtime/containers.ts';

/** Further fields of /containers/{id}/json. */
type Details = Inspected & {
  Path: string;
  Args: string[];
  Config: { Env: string[] | null };
  HostConfig: { CapAdd: string[] | null; CapDrop: string[] | null; Privileged: boolean };
};

/** In /proc/PID/status. */
const userLines = /^Uid:\s+(?<uid>\d+).*\nGid:\s+(?<gid>\d+)/m;

export class DockerHostedContainers {
  private readonly host: DockerHost;
  private readonly containers: DockerContainers;
  private readonly rules: NodeRules;

  constructor(host: DockerHost, containers: DockerContainers, rules: NodeRules) {
    this.host = host;
    this.containers = containers;
    this.rules = rules;
  }

  async list(id?: string): Promise<HostedContainerInfo[]> {
    // Starting the node's container may kill the pods, so it comes first.
    await this.host.node();
    const found = id === undefined ? await this.containers.list('container') : [await this.containers.find(id)];
    const described = await Promise.all(found.map((each) => each && this.describe(each as Details)));
    return described.filter((each) => each !== undefined);
  }

  async redirect(id: string, rules: RedirectRules): Promise<void> {
    const container = (await this.containers.getRunning(id)) as Details;
    const sandbox = await this.sandboxOf(container);
    if (!sandbox) throw new Error('the pod sandbox is not running');
    const { CapAdd, CapDrop, Privileged: privileged } = container.HostConfig;
    const securityContext = { addCapabilities: CapAdd ?? [], dropCapabilities: CapDrop ?? [], privileged };
    requireNetAdmin(sandboxConfigOf(sandbox), { securityContext }, (await this.userOf(container))?.uid);
    await this.rules.applyIn(sandbox.State.Pid, nftablesScript(rules));
  }

  /** Undefined unless it is a running hosted container. */
  private async describe(container: Details): Promise<HostedContainerInfo | undefined> {
    const { Id, State, Config, Path, Args, Mounts } = container;
    // A container inherits the labels of its image.
    const program = Config.Labels[hostedContainerLabel];
    if (program === undefined || !State.Running) return undefined;
    const [sandbox, user] = await Promise.all([this.sandboxOf(container), this.userOf(container)]);
    if (!sandbox || !user) return undefined;
    const { metadata, hostname } = sandboxConfigOf(sandbox);
    const stored = JSON.parse(Config.Labels[configLabel] ?? '{}') as Pick<ContainerConfig, 'metadata' | 'image'>;
    return {
      id: Id,
      pid: State.Pid,
      hostPid: (await this.host.node()).hostPid,
      program,
      hasPlaceholder: Mounts.some(({ Destination }) => Destination === placeholder),
      namespace: metadata.namespace,
      pod: { name: metadata.name, uid: metadata.uid, ip: sandboxStatus(sandbox).ip, nodeName: this.host.nodeName },
      container: stored.metadata.name,
      image: stored.image,
      command: [Path, ...Args],
      variables: [`HOSTNAME=${hostname}`, ...(Config.Env ?? [])],
      user,
    };
  }

  private async sandboxOf({ Config }: Inspected): Promise<Inspected | undefined> {
    const sandbox = await this.containers.find(Config.Labels[sandboxLabel] ?? '');
    return sandbox?.State.Running ? sandbox : undefined;
  }

  /** The engine knows the user only as the image or the pod names it. Undefined if the process has exited. */
  private async userOf({ State }: Inspected): Promise<HostedContainerInfo['user'] | undefined> {
    const [status] = await (await this.host.node()).agent.read([`/proc/${State.Pid}/status`]);
    const ids = userLines.exec(new TextDecoder().decode(status))?.groups;
    return ids && { uid: Number(ids['uid']), gid: Number(ids['gid']) };
  }
}
