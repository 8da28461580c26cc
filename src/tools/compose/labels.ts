// Names and reads the labels that tie containers, networks and volumes to a project.

import type { ContainerRecord } from '../../nodes/dockerd/api.ts';

type LabelName = 'project' | 'project.config_files' | 'service' | 'container-number' | 'oneoff' | 'config-hash';

export const label = (name: LabelName): string => `com.docker.compose.${name}`;

/** Empty if the container does not have the label. */
export function labelOf({ options }: ContainerRecord, name: LabelName): string {
  return options.labels?.[label(name)] ?? '';
}

export const serviceOf = (container: ContainerRecord): string => labelOf(container, 'service');

/** Whether `docker compose run` created the container. */
export const isOneOff = (container: ContainerRecord): boolean => labelOf(container, 'oneoff') === 'True';

/** The containers of a service, without its one-off containers. */
export function replicasOf(containers: ContainerRecord[], service: string): ContainerRecord[] {
  return containers.filter((container) => serviceOf(container) === service && !isOneOff(container));
}
