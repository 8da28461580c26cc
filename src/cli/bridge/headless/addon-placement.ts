// Keeps the pods of add-ons on hollow nodes, if `drydock serve` also has Docker nodes. The two kinds exchange no traffic,
// so a proxy on one could not reach its controller on the other.

import { addons } from '../../../addons/registry.ts';
import { isDockerNode } from '../../../kubernetes/api/docker-nodes.ts';
import { repositoryOf } from '../../../kubernetes/cri/image-reference.ts';
import { imagesOf, type Placement, rejection } from '../../../kubernetes/scheduler/scheduling/image-placement.ts';

/** The images of the add-on programs that hollow nodes run. */
const repositories = new Set(
  addons
    .filter(({ needsLinux }) => !needsLinux)
    .flatMap(({ programs = {} }) => Object.values(programs))
    .flatMap(({ images }) => images.map((image) => repositoryOf(image))),
);

const keptOff = rejection('node(s) are Docker nodes, while add-ons run on hollow nodes');

/** Such a pod gets a Docker node only if no hollow node is feasible, as after a drain. */
export const addonPlacement: Placement = {
  load: () => undefined,
  reject(pod, feasible) {
    const dockerNodes = feasible.filter(({ node }) => isDockerNode(node));
    const runsAddon = imagesOf(pod).some((image) => repositories.has(repositoryOf(image)));
    if (!runsAddon || dockerNodes.length === feasible.length) return new Map();
    return new Map(dockerNodes.map(({ name }) => [name, keptOff]));
  },
};
