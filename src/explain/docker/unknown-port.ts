// Explains a port of localhost that no container has to do with, unless the request was meant for Kubernetes.

import type { Service } from '../../kubernetes/api/generated/types.ts';
import type { KubeObject } from '../cluster-reader.ts';
import { code } from '../explanation.ts';
import type { Analysis } from '../request/model.ts';
import { outdatedSettings } from './changes.ts';
import { explainMissingService } from './diagnose.ts';
import { containerListing, replicasOf } from './find.ts';
import { dockerNetworkCauses } from './network-causes.ts';
import type { ComposeService, DockerReader } from './reader.ts';
import { containerKey, isRunning, portsField } from './records.ts';
import { aboutContainer } from './request.ts';

/** The user's own objects in the cluster. */
export interface ClusterObjects {
  pods: readonly KubeObject[];
  services: readonly Service[];
  ingresses: readonly KubeObject[];
}

const maxListed = 5;
const ingressPorts = [80, 443];

const usesPort = ({ spec }: Service, port: number) =>
  spec.ports?.some((each) => each.port === port || each.targetPort === port);

const publishes = ({ options }: ComposeService, port: number) => options.ports?.some(({ host }) => host === port);

/** Whether the user has turned to Kubernetes since. While a container runs, a newer object must use the port. */
function isForCluster(reader: DockerReader, port: number, lastUse: number, cluster: ClusterObjects): boolean {
  const isNewer = ({ metadata }: KubeObject) => Date.parse(metadata.creationTimestamp ?? '') > lastUse;
  const services = cluster.services.filter(isNewer);
  const hasIngress = cluster.ingresses.some(isNewer);
  if (!reader.containers.some(isRunning)) return services.length > 0 || hasIngress || cluster.pods.some(isNewer);
  return services.some((each) => usesPort(each, port)) || (hasIngress && ingressPorts.includes(port));
}

function notPublished(reader: DockerReader, port: number, { services }: ClusterObjects): Analysis {
  const running = reader.containers.filter(isRunning).slice(0, maxListed);
  const evidence = running.length > 0 ? running.map(portsField) : [containerListing(reader)];
  const service = services.find((each) => usesPort(each, port));
  return {
    sentence: '',
    findings: [dockerNetworkCauses.noContainerPublishes({ evidence, port, hasServices: services.length > 0 })],
    facts: service
      ? [`The Service ${code(service.metadata.name)} uses port ${port}, but only inside the cluster.`]
      : [],
    path: running.map(containerKey),
  };
}

/** `composed`: the services of the projects in and below the working directory. Undefined unless the user works with containers. */
export async function explainUnknownPort(
  reader: DockerReader,
  port: number,
  composed: readonly ComposeService[],
  cluster: ClusterObjects,
): Promise<Analysis | undefined> {
  const service = composed.find((each) => publishes(each, port));
  const [container] = service ? replicasOf(reader, service.project, service.name) : [];
  const uses = [...reader.containers, ...reader.removed].flatMap(({ status, removedAt = 0 }) => [
    status.createdAt,
    status.startedAt,
    removedAt,
  ]);
  if (service) uses.push(service.modifiedAt);
  const isForContainers = uses.length > 0 && !isForCluster(reader, port, Math.max(...uses), cluster);
  const isClusterPort =
    cluster.services.some((each) => usesPort(each, port)) ||
    (cluster.ingresses.length > 0 && ingressPorts.includes(port));

  // After a reload, only the Compose file is left to show what a port was for.
  if (service && !container && (isForContainers || !isClusterPort)) {
    const { sentence, findings = [], observations } = await explainMissingService(reader, service);
    const missing = aboutContainer({ name: service.options.name ?? service.name }, ...findings);
    return { ...missing, sentence: `A Compose file publishes port ${port} of localhost. ${sentence}`, observations };
  }
  if (!isForContainers) return undefined;
  const outdated = container && (await outdatedSettings(reader, container));
  return outdated ? aboutContainer(container, outdated) : notPublished(reader, port, cluster);
}
