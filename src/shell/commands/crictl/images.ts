// crictl's subcommands for images.

import { bool } from '../../../base/command/flags.ts';
import { humanSize } from '../../../base/command/human-units.ts';
import { wrapError } from '../../../base/lib/errors.ts';
import type { Image } from '../../../kubernetes/cri/runtime.ts';
import { out } from '../../command.ts';
import type { NodeCommand, NodeContext } from '../node-cli.ts';
import { objectFlags, printList, printObjects, shortId, tableFlags } from './common.ts';

const lastColon = /:(?=[^:]*$)/;

const criImage = ({ id, repoTags, repoDigests, size }: Image) => ({ id, repoTags, repoDigests, size: `${size}` });

async function find({ node, args }: NodeContext): Promise<Image[]> {
  if (args.length === 0 || args.includes('')) throw new Error('image name cannot be empty');
  const images = await node.runtime.listImages();
  return Promise.all(
    args.map(async (name) => {
      const prefix = name.replace('sha256:', '');
      const byId = images.filter(({ id }) => prefix && id.includes(`sha256:${prefix}`));
      const image = byId.length === 1 ? byId[0] : await node.runtime.imageStatus(name);
      if (!image) throw new Error(`no such image ${name}`);
      return image;
    }),
  );
}

async function list(context: NodeContext): Promise<void> {
  const { node, flags, args } = context;
  const filter = args.find((arg) => !/^(ls|list)$/.test(arg)) ?? '';
  const images = (await node.runtime.listImages()).filter(({ repoTags }) => repoTags.join(' ').includes(filter));
  const rows = images.flatMap(({ id, repoTags, size }) =>
    (repoTags.length > 0 ? repoTags : ['<none>:<none>']).map((tag) => [
      ...tag.split(lastColon),
      shortId(id, flags),
      humanSize(size),
    ]),
  );
  printList(context, 'images', images.map(criImage), [['IMAGE', 'TAG', 'IMAGE ID', 'SIZE'], ...rows.sort()]);
}

async function inspect(context: NodeContext): Promise<void> {
  const images = (await find(context)).map((image) => ({ status: criImage(image) }));
  printObjects(context, images);
}

async function pull({ node, run, args: [name] }: NodeContext): Promise<void> {
  if (!name) throw new Error('image name cannot be empty');
  out(run, `Image is up to date for ${await node.runtime.pullImage(name).catch(wrapError('pulling image'))}\n`);
}

async function remove(context: NodeContext): Promise<void> {
  const { node, flags, run } = context;
  const used = (await node.runtime.listContainers()).flatMap(({ imageRef, mountedImageRefs = [] }) => [
    imageRef,
    ...mountedImageRefs,
  ]);
  const images = await (flags.bool('prune') ? node.runtime.listImages() : find(context));
  for (const { id, repoTags, repoDigests } of images) {
    if ([id, ...repoDigests].some((reference) => used.includes(reference))) {
      if (flags.bool('prune')) continue;
      throw new Error(`image ${repoTags[0] ?? id} is in use by a container`);
    }
    await node.runtime.removeImage(repoTags[0] ?? id);
    for (const name of repoTags.length > 0 ? repoTags : [id]) out(run, `Deleted: ${name}\n`);
  }
}

export const imageCommands: NodeCommand[] = [
  { use: 'images [REPOSITORY]', aliases: ['image', 'img'], short: 'List images', action: list, flags: tableFlags },
  { use: 'inspecti IMAGE...', short: 'Show the status of images', action: inspect, flags: objectFlags },
  { use: 'pull IMAGE', short: 'Pull an image', action: pull },
  { use: 'rmi IMAGE...', short: 'Remove images', action: remove, flags: [bool('prune', 'Remove all unused images')] },
];
