// Rules for the error output of a command that Docker refused because of a name, before it started any container.

import { familiarName } from '../../nodes/dockerd/api.ts';
import { formatList, nearName } from '../explanation.ts';
import { locatedAt, record } from '../observation.ts';
import { dockerCauses } from './container-causes.ts';
import { containerListing, similarContainer } from './find.ts';
import type { DockerRule } from './reader.ts';
import { isRunning, stateField } from './records.ts';

const nameConflict = /The container name "\/(?<name>[^"]+)" is already in use/;
export const noSuchContainer = /No such container: (?<name>\S+)/;
const missingImage = /Unable to find image '(?<image>[^']+)' locally/;
const failedPull = /pull access denied|manifest unknown|not found|failed to resolve/i;

export const takenName: DockerRule<'refusedDockerCommand'> = (reader, errors) => {
  const taken = nameConflict.exec(errors)?.groups?.name;
  const owner = reader.containers.find(({ name }) => name === taken);
  return owner && dockerCauses.containerNameTaken({ ...locatedAt(stateField(owner)), isRunning: isRunning(owner) });
};

export const unknownContainer: DockerRule<'refusedDockerCommand'> = (reader, errors) => {
  const name = noSuchContainer.exec(errors)?.groups?.name;
  if (!name) return undefined;
  return dockerCauses.noSuchContainer({
    evidence: [containerListing(reader)],
    name,
    similar: similarContainer(reader, name),
  });
};

export const misnamedImage: DockerRule<'refusedDockerCommand'> = async (reader, errors) => {
  const image = missingImage.exec(errors)?.groups?.image;
  if (!image || !failedPull.test(errors) || (await reader.findImage(image))) return undefined;
  const local = ((await reader.images()) ?? []).flatMap(({ names }) => names.map(familiarName));
  const [repository] = image.split(':');
  const similar = local.find((name) => name.startsWith(`${repository}:`)) ?? nearName(image, local);
  const evidence = [record(undefined, `The local images are: ${formatList(local)}.`, 'docker images')];
  return similar ? dockerCauses.localImageHasOtherName({ evidence, image, similar }) : undefined;
};
