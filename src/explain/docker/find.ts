// Finds the container that a user names.

import type { ContainerRecord } from '../../nodes/dockerd/api.ts';
import { formatList, nearName } from '../explanation.ts';
import { record } from '../observation.ts';
import type { DockerReader } from './reader.ts';
import { composeLabel } from './records.ts';

/** A shorter word, such as "db", is more likely a name than the start of an ID. */
const minIdLength = 3;
const maxListedNames = 6;

function findIn(containers: readonly ContainerRecord[], reference: string): ContainerRecord | undefined {
  const named = containers.find(({ name }) => name === reference);
  if (named || reference.length < minIdLength) return named;
  const [match, ...others] = containers.filter(({ status }) => status.id.startsWith(reference));
  return others.length === 0 ? match : undefined;
}

/** By name, or by the unique start of its ID. */
export const findContainer = ({ containers }: DockerReader, reference: string) => findIn(containers, reference);

export const findRemoved = ({ removed }: DockerReader, reference: string) => findIn(removed, reference);

/** The name of the container that may be meant by a service's name, an image or a typo. */
export function similarContainer({ containers }: DockerReader, reference: string): string | undefined {
  const isOfImage = ({ options }: ContainerRecord) => [options.image, options.image.split(':')[0]].includes(reference);
  const ofService = containers.find((each) => composeLabel(each, 'service') === reference);
  const names = containers.map(({ name }) => name);
  return ofService?.name ?? nearName(reference, names) ?? containers.find(isOfImage)?.name;
}

export const replicasOf = ({ containers }: DockerReader, project: string, service: string): ContainerRecord[] =>
  containers.filter((each) => composeLabel(each, 'project') === project && composeLabel(each, 'service') === service);

export function containerListing({ containers }: DockerReader) {
  const names = containers.map(({ name }) => name);
  return record(undefined, `The containers are: ${formatList(names, maxListedNames) || 'none'}.`, 'docker ps -a');
}
