// `why` for containers outside Kubernetes: by name, behind a request, or after a failed docker command.

import { connectNode } from '../../../cluster/node-client.ts';
import type { KubeObject } from '../../../explain/cluster-reader.ts';
import { explainDockerCommand } from '../../../explain/docker/command-failure.ts';
import { explainDockerContainer, explainMissingService } from '../../../explain/docker/diagnose.ts';
import { findContainer, findRemoved, replicasOf, similarContainer } from '../../../explain/docker/find.ts';
import type { DockerReader } from '../../../explain/docker/reader.ts';
import { containerKey } from '../../../explain/docker/records.ts';
import { explainRequestTo, explainServed, explainUnusedPort } from '../../../explain/docker/request.ts';
import { type ClusterObjects, explainUnknownPort } from '../../../explain/docker/unknown-port.ts';
import { code, type Explanation, nearName, type ObjectKey } from '../../../explain/explanation.ts';
import { withoutCredentials } from '../../../explain/masking/redact.ts';
import { dockerSettings } from '../../../explain/masking/settings.ts';
import type { Analysis, Exchange } from '../../../explain/request/model.ts';
import { didYouMean } from '../../../explain/request/request-causes.ts';
import type { Service } from '../../../kubernetes/api/generated/types.ts';
import type { ContainerRecord } from '../../../nodes/dockerd/api.ts';
import { isOneOff, labelOf, serviceOf } from '../../../tools/compose/labels.ts';
import type { CommandContext } from '../../command.ts';
import type { Route } from '../curl/route.ts';
import { type LiveDockerReader, liveDockerReader, type ProjectLocation } from './docker-reader.ts';
import { type FailedCommand, programOf } from './failed-commands.ts';
import { liveReader } from './reader.ts';

/** What a name may stand for. */
type Scope = 'container' | 'service' | 'any';

export interface ExplainedContainer {
  found: true;
  key: ObjectKey;
  /** Not concluded. */
  explanation: Explanation;
}

/** `hint` is empty, or a sentence with a leading space about a similar name or the daemon. */
type NamedContainer = ExplainedContainer | { found: false; hint: string };

const systemNamespace = /^kube-|-system$|^local-path-storage$/;

/** Only this reader knows its daemon's secrets, so the data is masked here, and its words again at the edge. */
async function redacted<Why>(reader: DockerReader, why: Why): Promise<Why> {
  return withoutCredentials(why, await dockerSettings(reader));
}

/** Of several replicas, the first that has a problem. */
async function explainFirstFailing(
  reader: DockerReader,
  containers: ContainerRecord[],
): Promise<NamedContainer | undefined> {
  let first: NamedContainer | undefined;
  for (const container of containers) {
    const explanation = await explainDockerContainer(reader, container);
    const result = {
      found: true,
      key: containerKey(container),
      explanation: await redacted(reader, explanation),
    } as const;
    if (explanation.state !== 'ok' || explanation.warning) return result;
    first ??= result;
  }
  return first;
}

/** A service of the project in the working directory, or else of the project that last created one of that name. */
async function explainService(reader: LiveDockerReader, name: string): Promise<NamedContainer | undefined> {
  const here = (await reader.services()).find((each) => each.name === name);
  const latest = reader.containers.find((each) => serviceOf(each) === name);
  const project = here?.project ?? (latest && labelOf(latest, 'project'));
  const replicas = project ? replicasOf(reader, project, name).filter((each) => !isOneOff(each)) : [];
  if (replicas.length > 0 || !here) return explainFirstFailing(reader, replicas.reverse());
  const explanation = await redacted(reader, await explainMissingService(reader, here));
  return { found: true, key: containerKey({ name: here.options.name ?? name }), explanation };
}

async function similarName(reader: LiveDockerReader, name: string, scope: Scope): Promise<string> {
  const services = [...(await reader.services()).map((each) => each.name), ...reader.containers.map(serviceOf)];
  const service = scope === 'container' ? undefined : nearName(name, services.filter(Boolean));
  if (service) return ` Did you mean the Compose service ${code(service)}?`;
  return scope === 'service' ? '' : didYouMean(similarContainer(reader, name));
}

export async function hasComposeService(name: string, run: CommandContext): Promise<boolean> {
  const reader = await liveDockerReader(run);
  if (!reader) return false;
  if (reader.containers.some((each) => serviceOf(each) === name)) return true;
  return (await reader.services()).some((each) => each.name === name);
}

export async function explainNamedContainer(name: string, scope: Scope, run: CommandContext): Promise<NamedContainer> {
  const reader = await liveDockerReader(run);
  if (!reader) return { found: false, hint: ' Its Docker daemon needs a running Linux node.' };
  const explainOne = (container: ContainerRecord | undefined) => container && explainFirstFailing(reader, [container]);

  const isServiceHere = scope !== 'container' && (await reader.services()).some((each) => each.name === name);
  const container = scope === 'service' ? undefined : findContainer(reader, name);
  const hasReplica = reader.containers.some((each) => serviceOf(each) === name);
  let result = isServiceHere && hasReplica ? undefined : await explainOne(container);
  if (scope !== 'container') result ??= await explainService(reader, name);
  if (scope !== 'service') result ??= await explainOne(findRemoved(reader, name));
  return result ?? { found: false, hint: await similarName(reader, name, scope) };
}

async function userObjects({ io }: CommandContext): Promise<ClusterObjects> {
  const reader = liveReader(io);
  const isOwn = ({ metadata }: KubeObject) =>
    !systemNamespace.test(metadata.namespace ?? '') && metadata.name !== 'kubernetes';
  const list = async <T extends KubeObject>(kind: string) => (await reader.list<T>(kind)).filter(isOwn);
  const [pods, services, ingresses] = await Promise.all([list('Pod'), list<Service>('Service'), list('Ingress')]);
  return { pods, services, ingresses };
}

async function explainPortOfNoContainer(reader: LiveDockerReader, port: number, run: CommandContext) {
  const composed = [...(await reader.services()), ...(await reader.servicesBelow())];
  return explainUnknownPort(reader, port, composed, await userObjects(run));
}

/** For a request from the terminal. Undefined if no container has to do with it. */
export async function explainContainerRequest(
  route: Route,
  exchange: Exchange,
  run: CommandContext,
): Promise<Analysis | undefined> {
  const { container: target, unusedPort } = route;
  const { cluster } = run.io;
  // The port may have been published in an ssh session on another node.
  const node = target?.node && cluster ? connectNode(cluster, target.node) : run.io.node;
  const reader = await liveDockerReader({ ...run, io: { ...run.io, node } });
  if (!reader) return undefined;

  if (target) {
    const container = findContainer(reader, target.id) ?? findRemoved(reader, target.id);
    if (!container) return undefined;
    const hasSucceeded = exchange.response && exchange.response.status < 400;
    const cause = hasSucceeded
      ? explainServed(reader, container)
      : explainRequestTo(reader, container, target.port, exchange);
    return redacted(reader, await cause);
  }
  if (!unusedPort) return undefined;
  const cause =
    (await explainUnusedPort(reader, unusedPort)) ?? (await explainPortOfNoContainer(reader, unusedPort, run));
  return cause && redacted(reader, cause);
}

/** The project that the flags before a Compose subcommand select. */
function locationIn(args: readonly string[]): ProjectLocation {
  const location = { files: [] as string[], name: '' };
  const words = args.flatMap((word) => (word.startsWith('--') ? word.split(/=(.*)/s, 2) : word));
  for (let i = 0; words[i]?.startsWith('-'); i += 2) {
    const [flag = '', value = ''] = words.slice(i);
    if (flag === '-f' || flag === '--file') location.files.push(value);
    if (flag === '-p' || flag === '--project-name') location.name = value;
  }
  return location;
}

/** For a failed docker, podman or docker-compose. Undefined if nothing is known beyond its message. */
export async function explainContainerCommand(
  failed: FailedCommand,
  run: CommandContext,
): Promise<Analysis | undefined> {
  const reader = await liveDockerReader(run);
  if (!reader) return undefined;
  const [, ...args] = failed.words;
  const isPlugin = args[0] === 'compose';
  const isCompose = isPlugin || programOf(failed) === 'docker-compose';
  const services = isCompose ? await reader.services(locationIn(args.slice(isPlugin ? 1 : 0))) : undefined;
  const cause = await explainDockerCommand(reader, { ...failed, services });
  return cause && redacted(reader, cause);
}
