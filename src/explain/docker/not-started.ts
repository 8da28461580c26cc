// Why a container, or a Compose service, has not been started.

import { type ContainerRecord, isActive } from '../../nodes/dockerd/api.ts';
import type { Cause } from '../causes/cause.ts';
import { code, type Explanation } from '../explanation.ts';
import { field, locatedAt } from '../observation.ts';
import { type DependencyState, dockerCauses } from './container-causes.ts';
import { containerListing, replicasOf } from './find.ts';
import { healthyTooLate } from './health.ts';
import { dockerNetworkCauses } from './network-causes.ts';
import { notRunning } from './ports.ts';
import type { ComposeService, DockerReader } from './reader.ts';
import { inspected, portsField, serviceKey, stateField } from './records.ts';

const allocatedPort = /Bind for \S+:(?<port>\d+) failed/;

function startFault(reader: DockerReader, container: ContainerRecord, message: string): Cause {
  const error = inspected(container, 'State.Error', message);
  const port = Number(allocatedPort.exec(message)?.groups?.port);
  const owner = reader.containers.find(
    (each) => each !== container && isActive(each) && each.options.ports?.some(({ host }) => host === port),
  );
  if (!owner) return dockerCauses.dockerReported({ ...locatedAt(error), message });
  return dockerNetworkCauses.hostPortAllocated({ ...locatedAt(portsField(owner), portsField(container), error), port });
}

/** Undefined if the dependency met the condition in time. */
function unmetState(dependency: ContainerRecord, condition: string): DependencyState | undefined {
  const { status, health, restarting } = dependency;
  if (status.state === 'created' || status.reason === 'StartError') return 'notStarted';
  if (condition === 'service_completed_successfully') {
    if (status.state === 'running') return 'running';
    return status.state === 'exited' && status.exitCode === 0 && !restarting ? undefined : 'failed';
  }
  if (condition !== 'service_healthy') return undefined;
  if (status.state !== 'running') return 'exited';
  if (!health) return 'unchecked';
  if (health.status !== 'healthy') return health.status;
  return healthyTooLate(dependency) && 'late';
}

function unmetDependencies(reader: DockerReader, service: ComposeService): Cause[] {
  return Object.entries(service.dependsOn).flatMap(([name, { condition = 'service_started', required }]) => {
    const setting = field(serviceKey(service), `depends_on.${name}.condition`, condition);
    return (required === false ? [] : replicasOf(reader, service.project, name)).flatMap((dependency) => {
      const state = unmetState(dependency, condition);
      if (!state) return [];
      return dockerCauses.dependencyUnmet({
        ...locatedAt(setting, stateField(dependency)),
        service: name,
        container: dependency.name,
        state,
        transient: state === 'running' || state === 'starting',
        because: state === 'late' ? healthyTooLate(dependency) : undefined,
      });
    });
  });
}

const stateFor = (findings: Cause[]) => (findings.every(({ transient }) => transient) ? 'waiting' : 'stuck');

/** For a container whose process was never run, or whose last start the daemon refused. */
export async function explainNotStarted(reader: DockerReader, container: ContainerRecord): Promise<Explanation> {
  const fault = container.startError && startFault(reader, container, container.startError);
  if (fault) return { state: 'stuck', sentence: 'It could not be started.', findings: [fault] };
  const service = await reader.serviceOf(container);
  const findings = service ? unmetDependencies(reader, service) : [];
  if (findings.length === 0) return { state: 'waiting', sentence: '', findings: [notRunning(container)] };
  return { state: stateFor(findings), sentence: 'It was created, but not started.', findings };
}

/** For a service of the Compose file that has no container. */
export function explainNotCreated(reader: DockerReader, service: ComposeService): Explanation {
  const findings = unmetDependencies(reader, service);
  if (findings.length === 0) {
    const evidence = [containerListing(reader)];
    findings.push(dockerCauses.serviceNotCreated({ object: serviceKey(service), evidence, files: service.files }));
  }
  return { state: stateFor(findings), sentence: `The service ${code(service.name)} has no container.`, findings };
}
