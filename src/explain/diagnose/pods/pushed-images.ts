// Compares an image that cannot be pulled with those in the registries on the nodes' localhost.

import type { Node, Service } from '../../../kubernetes/api/generated/types.ts';
import { localhostLabel, localhostPortOf } from '../../../kubernetes/api/localhost-service.ts';
import { parseImageReference } from '../../../kubernetes/cri/image-reference.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { closestMatch } from '../../explanation.ts';

const lastSegment = (path: string) => path.slice(path.lastIndexOf('/') + 1);

/** The repositories at a port, and their tags. If the registry requires a login, those that nodes have pulled. */
async function contentsOf(reader: ClusterReader, { metadata }: Service, port: number) {
  const api = `/api/v1/namespaces/${metadata.namespace}/services/${metadata.name}:${port}/proxy/v2`;
  const paths = (await reader.get<{ repositories?: string[] }>(`${api}/_catalog`))?.repositories;
  if (paths) {
    const tagsOf = async (path: string) =>
      (await reader.get<{ tags?: string[] }>(`${api}/${path}/tags/list`))?.tags ?? [];
    return { paths, tagsOf, isCurrent: true };
  }
  const pulled = (await reader.list<Node>('Node'))
    .flatMap(({ status }) => status?.images ?? [])
    .flatMap(({ names = [] }) => names.filter((name) => localhostPortOf(name) === port && !name.includes('@')))
    .map(parseImageReference)
    .flatMap((parsed) => ('error' in parsed ? [] : parsed));
  const tagsOf = async (path: string) => pulled.filter((each) => each.path === path).map(({ tag }) => tag);
  return { paths: pulled.map(({ path }) => path), tagsOf, isCurrent: false };
}

/** The pushed image that `image` most likely means, which is `image` itself if the registry has it now. */
export async function findPushedImage(reader: ClusterReader, image: string): Promise<string | undefined> {
  const wanted = parseImageReference(image);
  if ('error' in wanted || wanted.digest) return undefined;
  const services = await reader.list<Service>('Service');
  for (const service of services.filter(({ metadata }) => metadata.labels?.[localhostLabel] === 'true')) {
    for (const { port } of service.spec?.ports ?? []) {
      const { paths, tagsOf, isCurrent } = await contentsOf(reader, service, port);
      const isHere = localhostPortOf(image) === port;
      // With another host, the rest of the name must be right.
      let path = paths.find((each) => each === wanted.path);
      if (isHere) {
        path ??= closestMatch(wanted.path, paths, { sameDigits: true });
        path ??= paths.find((each) => lastSegment(each) === lastSegment(wanted.path));
      }
      if (!path) continue;

      const tags = await tagsOf(path);
      let tag = tags.find((each) => each === wanted.tag);
      if (isHere) tag ??= closestMatch(wanted.tag, tags, { sameDigits: true });
      if (isHere && path === wanted.path && tag === wanted.tag) return isCurrent ? image : undefined;
      if (tag) return `localhost:${port}/${path}:${tag}`;
    }
  }
  return undefined;
}
