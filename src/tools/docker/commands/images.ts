// The subcommands that list, name, transfer and remove images.

import { bool, text } from '../../../base/command/flags.ts';
import { humanSize } from '../../../base/command/human-units.ts';
import { streamOf } from '../../../base/lib/encoding/bytes.ts';
import { compileGlob } from '../../../base/lib/glob.ts';
import { localhostPortOf } from '../../../kubernetes/api/localhost-service.ts';
import { familiarName, type ImageRecord, repositoryOf, shortId } from '../../../nodes/dockerd/api.ts';
import {
  type Context,
  checkOutputPath,
  type DockerCommand,
  displayName,
  forEach,
  getImage,
  newName,
  readFile,
  relay,
  writeArchive,
} from '../client.ts';
import { filtered, filterFlag, hasLabel } from './filter.ts';
import { displayId, listFlags, printRows, timeSince, truncated } from './format.ts';

export const sizeOf = ({ layers }: ImageRecord): number => layers.reduce((sum, { size }) => sum + size, 0);

/**
 * An untagged image, or a name in a registry on localhost, has no digest unless it was pushed or pulled.
 * Any other image shows the digest of its manifest, by which pods can find it.
 */
export function digestOf(image: Pick<ImageRecord, 'repoDigests' | 'manifest'> & { name: string }): string {
  const { name, repoDigests, manifest } = image;
  for (const reference of [name, ...repoDigests]) {
    const [, digest] = reference.split('@');
    const isSameRepository = !name || repositoryOf(reference) === repositoryOf(name);
    if (digest !== undefined && isSameRepository) return digest;
  }
  return !name || localhostPortOf(name) ? '<none>' : manifest.digest;
}

const taggedName = /^[^@]*:(?<tag>[\w.-]+)(@|$)/;

/** One entry for each name of an image, or one with an empty name if it has none. */
function entriesOf(image: ImageRecord) {
  const names = image.names.length > 0 ? image.names : [''];
  return names.map((name) => ({ ...image, name }));
}

function matchesReference({ name }: { name: string }, pattern: string): boolean {
  const matches = compileGlob(pattern, 'go');
  const spellings = [name, familiarName(name), name.replace(/^localhost\//, '')];
  return spellings.some((spelling) => matches(spelling) || matches(repositoryOf(spelling)));
}

const createdByWidth = 45;
const createdHeaders = { CreatedSince: 'CREATED', CreatedAt: 'CREATED AT' };
const created = (context: Context, time = '') => ({
  CreatedSince: time ? `${timeSince(context, Date.parse(time))} ago` : 'N/A',
  CreatedAt: time,
});

export const images: DockerCommand = {
  use: 'images [REPOSITORY[:TAG]]',
  short: 'List images',
  arity: [0, 1],
  flags: [
    ...listFlags,
    filterFlag,
    bool('all', 'Show all images, which is the default', { short: 'a' }),
    bool('digests', 'Show digests'),
  ],
  async action(context) {
    const all = (await context.daemon.call('images'))
      .sort((a, b) => (b.document.created ?? '').localeCompare(a.document.created ?? ''))
      .flatMap(entriesOf);
    const rows = filtered(context, all, {
      reference: matchesReference,
      dangling: ({ name }, value) => String(!name) === value,
      label: ({ document }, value) => hasLabel(document.config?.Labels, value),
    })
      .filter((image) => context.args.every((pattern) => matchesReference(image, pattern)))
      .map((image) => ({
        Repository: repositoryOf(displayName(context, image.name)) || '<none>',
        Tag: taggedName.exec(image.name)?.groups?.['tag'] ?? '<none>',
        Digest: digestOf(image),
        ID: displayId(context, image.id),
        ...created(context, image.document.created),
        Size: humanSize(sizeOf(image)),
      }));
    const headers = {
      Repository: 'REPOSITORY',
      Tag: 'TAG',
      Digest: 'DIGEST',
      ID: 'IMAGE ID',
      ...createdHeaders,
      Size: 'SIZE',
    };
    const digest = context.flags.bool('digests') ? (['Digest'] as const) : [];
    return printRows(context, headers, ['Repository', 'Tag', ...digest, 'ID', 'CreatedSince', 'Size'], rows);
  },
};

export const history: DockerCommand = {
  use: 'history IMAGE',
  short: 'Show the history of an image',
  arity: [1, 1],
  flags: listFlags,
  async action(context) {
    const { id, document, layers } = await getImage(context, context.args[0] ?? '');
    const rows = (document.history ?? []).map((step, index, { length }) => ({
      ID: index === length - 1 ? displayId(context, id) : '<missing>',
      ...created(context, step.created),
      CreatedBy: truncated(context, step.created_by ?? '', createdByWidth),
      Size: humanSize(step.empty_layer ? 0 : (layers.shift()?.size ?? 0)),
      Comment: step.comment ?? '',
    }));
    const headers = { ID: 'IMAGE', ...createdHeaders, CreatedBy: 'CREATED BY', Size: 'SIZE', Comment: 'COMMENT' };
    return printRows(context, headers, ['ID', 'CreatedSince', 'CreatedBy', 'Size', 'Comment'], rows.reverse());
  },
};

export const tree: DockerCommand = {
  use: 'tree IMAGE',
  short: 'Show the layers of an image',
  arity: [1, 1],
  async action(context) {
    const image = await getImage(context, context.args[0] ?? '');
    const all = await context.daemon.call('images');
    const layers = image.document.rootfs.diff_ids.map((id, index, ids) => {
      const chain = ids.slice(0, index + 1).join();
      const endingHere = all.filter(({ document }) => document.rootfs.diff_ids.join() === chain);
      const names = endingHere.flatMap((other) => other.names).join(' ');
      const size = humanSize(image.layers[index]?.size ?? 0).padStart(7);
      const branch = index === ids.length - 1 ? '└──' : '├──';
      const note = names ? ` Top Layer of: [${names}]` : '';
      return `${branch} ID: ${shortId(id)} Size: ${size}${note}\n`;
    });
    context.io.stdout(`Image ID: ${shortId(image.id)}\nTags:     [${image.names.join(' ')}]\n`);
    context.io.stdout(`Size:     ${humanSize(sizeOf(image))}\nImage Layers\n${layers.join('')}`);
  },
};

export const tag: DockerCommand = {
  use: 'tag SOURCE_IMAGE[:TAG] TARGET_IMAGE[:TAG]',
  short: 'Give an image another name',
  arity: [2, 2],
  async action(context) {
    const [source = '', target = ''] = context.args;
    await context.daemon.call('tag', (await getImage(context, source)).id, newName(context, target));
  },
};

export const rmi: DockerCommand = {
  use: 'rmi IMAGE...',
  short: 'Remove images',
  arity: [1],
  flags: [
    bool('force', 'Force removal of the image', { short: 'f' }),
    bool('all', 'Remove all images (podman)', { short: 'a' }),
  ],
  async action(context) {
    const { daemon, flags, io } = context;
    let references = context.args;
    if (flags.bool('all')) {
      const all = await daemon.call('images');
      references = all.flatMap(({ id, names }) => (names.length > 0 ? names : [id]));
    }
    return forEach(context, references, async (reference) => {
      if (!(await daemon.call('findImage', reference, context.podman))) {
        const lines = await daemon.call('removeUnusableImage', reference, context.podman);
        for (const line of lines) io.stdout(`${line}\n`);
        if (lines.length > 0 || flags.bool('force')) return;
      }
      const { id, matched = id } = await getImage(context, reference);
      for (const line of await daemon.call('removeImage', matched, flags.bool('force'))) io.stdout(`${line}\n`);
    });
  },
};

export const save: DockerCommand = {
  use: 'save IMAGE...',
  short: 'Save images to a tar archive',
  arity: [1],
  flags: [
    text('output', 'Write to a file instead of standard output', { short: 'o' }),
    text('format', 'docker-archive or oci-archive (podman)', { default: 'docker-archive' }),
  ],
  async action(context) {
    const { flags, daemon, args } = context;
    const format = flags.string('format') || 'docker-archive';
    if (format !== 'docker-archive' && format !== 'oci-archive') {
      throw new Error(`the format "${format}" is not supported here: use docker-archive or oci-archive`);
    }
    await checkOutputPath(context, 'failed to save image');
    const found = await Promise.all(args.map((reference) => getImage(context, reference)));
    const references = found.map(({ id, matched }) => matched ?? id);
    return writeArchive(context, flags.string('output'), () => daemon.open('save', references, format));
  },
};

export const load: DockerCommand = {
  use: 'load',
  short: 'Load images from a tar archive',
  flags: [
    text('input', 'Read from a file instead of standard input', { short: 'i' }),
    bool('quiet', 'Print only the names, which is the default', { short: 'q' }),
  ],
  async action(context) {
    const { flags, io, daemon } = context;
    let stdin = io.tty ? undefined : io.stdin;
    if (flags.changed('input')) stdin = streamOf(await readFile(context, flags.string('input')));
    if (!stdin) throw new Error('requested load from stdin, but stdin is empty');
    return relay(io, await daemon.open('load'), { stdin });
  },
};
