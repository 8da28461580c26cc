// What `drydock up` prints.

import { pluralize } from '../base/lib/pluralize.ts';
import { firstUnprivilegedPort, substituteFor } from '../nodes/docker/network/privileged-ports.ts';
import type { DockerSettings } from '../nodes/docker/settings.ts';
import { commandLine } from './bridge/up/command-line.ts';
import type { UpPlan } from './bridge/up/plan.ts';
import type { Obstacle } from './bridge/up/readiness.ts';
import type { Launch } from './bridge/up/run.ts';
import { describeSettings } from './bridge/up/settings/settings.ts';
import { contextName, type RunningUp, type UpFiles } from './bridge/up/state.ts';
import { quotePath } from './quote.ts';

type Stored = Pick<Launch, 'settings' | 'site' | 'userKubeconfig'>;

export const waitingForLock = 'Waiting for another drydock up or drydock down to finish.';

/** For a computer that denies privileged ports. Undefined if --publish avoids them, also for an Ingress. */
export function describeMovedPorts(publish: DockerSettings['publish']): string | undefined {
  const moved = Object.values({ 80: 80, 443: 443, ...publish }).filter((port) => port < firstUnprivilegedPort);
  if (moved.length === 0) return undefined;
  return [
    'This computer does not let Docker listen on 127.0.0.1 below port 1024. For an Ingress or any such port, use',
    ...moved.map((port) => `  localhost:${substituteFor(port)} instead of port ${port}`),
  ].join('\n');
}

/** A flag replaces all mounts, so a user who adds one may not expect to lose the others. */
function removedMounts({ previous, settings }: UpPlan): string[] {
  const { mounts = [] } = settings.docker;
  const removed = (previous?.settings?.docker.mounts ?? []).filter(
    (old) => !mounts.some(({ source, target }) => source === old.source && target === old.target),
  );
  return [...new Set(removed.map(({ source, target }) => `${source} at ${target}`))];
}

/** Says beforehand what will be created and removed. */
export function describePlan(plan: UpPlan, stored: Stored, files: UpFiles): string {
  const { isNew, nodeNames, missing, surplus } = plan;
  const steps = [
    ...missing.map(
      ({ name, podCidr }) => `create ${name}: a container, a volume and a network (${podCidr}) named drydock-${name}`,
    ),
    ...surplus.map((name) => `remove ${name} and its pods`),
    ...removedMounts(plan).map((mount) => `stop mounting ${mount}`),
    'create containers and volumes for pods, and load the images drydock/agent and drydock/bundled/*',
    'publish load balancer ports, node ports and hostPorts on 127.0.0.1',
    `keep the cluster's objects and a kubeconfig in ${files.directory}`,
    ...(stored.userKubeconfig ? [`add the context ${contextName} to ${stored.userKubeconfig}`] : []),
  ];
  return [
    `Engine: ${plan.engine}, at unix://${plan.socketPath}`,
    `To ${isNew ? 'start a' : 'resume the'} cluster with ${pluralize(nodeNames.length, 'node')}, Drydock will`,
    ...steps.map((step) => `  - ${step}`),
    ...describeStored(stored),
    ...plan.warnings,
  ].join('\n');
}

/** The settings in effect, which the command line may not show. */
export function describeStored({ settings, site }: Stored): string[] {
  const siteFlags = [
    ...(site.offline ? ['--offline'] : []),
    ...(site.course ? [`--course=${quotePath(site.course)}`] : []),
    ...(site.directory ? [`--directory=${quotePath(site.directory)}`] : []),
    ...site.allow.map((host) => `--allow=${host}`),
    ...site.mirrors.map(({ registry, url }) => `--registry-mirror=${registry}=${url}`),
  ];
  return [...describeSettings(settings), ...(siteFlags.length > 0 ? [`Also in effect: ${siteFlags.join(' ')}`] : [])];
}

export const describeMigration = ({ link }: RunningUp): string =>
  `This cluster's objects are still in your browser. To move them to this computer's disk, open this link in the browser
that you used before. Until then, its pods and volumes stay as they are.
  ${link}
If that browser's data is gone, press Ctrl-C. ${commandLine('up --recover')} then starts without objects or pods, and keeps the volumes.`;

export const describeObstacle = (obstacle: Obstacle): string =>
  obstacle.kind === 'node'
    ? `${obstacle.nodeName} is not Ready: ${obstacle.message}`
    : 'The API server does not respond.';

export const describeReady = ({ nodeNames: { length } }: UpPlan): string =>
  `${pluralize(length, 'node')} ${length === 1 ? 'is' : 'are'} Ready.`;

export function describeAccess({ link, isForeground }: RunningUp, files: UpFiles, { userKubeconfig }: Stored): string {
  return [
    `\nTo point kubectl and Helm at the cluster:\n  export KUBECONFIG=${quotePath(files.kubeconfig)}`,
    ...(userKubeconfig ? [`or, with ${userKubeconfig}:\n  kubectl config use-context ${contextName}`] : []),
    `To watch, pause and break it, open:\n  ${link}`,
    `It runs until ${isForeground ? 'Ctrl-C or ' : ''}you stop it with:\n  ${commandLine('down')}`,
  ].join('\n');
}

/** Adds a remedy to the error of a full disk. The engine's client does so for the engine's disk. */
export function withRemedy(error: unknown, files: UpFiles): unknown {
  if ((error as NodeJS.ErrnoException).code === 'ENOSPC')
    return new Error(`the disk of ${files.directory} is full: free some space, and try again`);
  return error;
}

export interface Ending {
  wasReady: boolean;
  isNew: boolean;
  isByDown: boolean;
}

export function describeEnding({ wasReady, isNew, isByDown }: Ending): string {
  if (isByDown) return `Stopped by ${commandLine('down')}.`;
  if (isNew && !wasReady) return 'Stopped before the nodes were Ready. What this run created is removed.';
  return `Stopped. The pods keep running, and the cluster's objects and data are kept.
  To continue:   ${commandLine('up')}
  To remove it:  ${commandLine('down')}`;
}
