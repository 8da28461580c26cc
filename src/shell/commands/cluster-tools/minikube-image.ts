// minikube image and docker-env.

import { array, bool, flagList, text } from '../../../base/command/flags.ts';
import { DaemonClient, hasOnlyDockerNodes } from '../../../tools/docker/client.ts';
import type { ToolCommand } from './cli.ts';
import { docker, isFile, loadArchive, loadImage } from './images.ts';

export const dockerEnv: ToolCommand = {
  use: 'docker-env',
  short: 'Print variables for eval. docker already builds into the cluster',
  flags: [bool('unset', 'Unset the variables', { short: 'u' }), ...flagList('shell= no-proxy')],
  // The comment comes last, because an unquoted $(...) joins the lines.
  action: ({ run, flags }) => {
    if (flags.bool('unset')) return 'unset MINIKUBE_ACTIVE_DOCKERD;';
    const where = hasOnlyDockerNodes(run.io) ? 'on your computer' : 'in this terminal';
    return `export MINIKUBE_ACTIVE_DOCKERD="minikube"\n\n# Pods can already use the images that docker builds ${where}.`;
  },
};

/** Starts like a path or with "-", or has the extension of an archive. */
const archiveName = /^[-./]|\.(tar|tgz|gz)$/;

const commands: ToolCommand[] = [
  {
    use: 'build PATH',
    short: 'Build an image, as docker build does',
    flags: [
      text('tag', 'Name of the image', { short: 't' }),
      text('file', 'The Dockerfile, relative to PATH', { short: 'f' }),
      array('build-opt', 'A flag for docker build, as in build-arg=NAME=VALUE'),
      ...flagList('all n|node= push'),
    ],
    action({ run, flags, args: [path] }) {
      if (!path) throw new Error('Please provide a path or url to build');
      const tag = flags.string('tag');
      const file = flags.string('file');
      const options = [...flags.list('build-opt')];
      if (tag) options.push(`tag=${tag}`);
      if (file) options.push(file.startsWith('/') ? `file=${file}` : `file=${path}/${file}`);
      if (flags.bool('push')) options.push('push');
      return docker(run, 'build', ...options.map((option) => `--${option}`), path);
    },
  },
  {
    use: 'load IMAGE|ARCHIVE...',
    aliases: ['pull'],
    short: 'Make images available to pods, pulling those that docker lacks',
    flags: flagList('daemon overwrite pull remote'),
    async action({ run, args }) {
      if (args.length === 0)
        throw new Error(
          'Please provide an image in your local daemon to load into minikube via <minikube image load IMAGE_NAME>',
        );
      for (const name of args) {
        if (archiveName.test(name) || (await isFile(run, name))) await loadArchive(run, name);
        else if (!(await loadImage(run, name))) {
          if ((await docker(run, 'pull', name)) !== 0)
            throw new Error(`The image '${name}' was not found; unable to add it to cache.`);
          await loadImage(run, name);
        }
      }
    },
  },
  {
    use: 'ls',
    aliases: ['list'],
    short: "List docker's images",
    flags: [text('format', 'short or table', { default: 'short' })],
    async action({ run, flags }) {
      if (flags.string('format') === 'table') return docker(run, 'images');
      if (flags.string('format') !== 'short') throw new Error('--format must be short or table here');
      const images = await new DaemonClient({ ...run.io, signal: run.signal }).call('images');
      return images.flatMap(({ names }) => names).join('\n') || undefined;
    },
  },
  {
    use: 'rm IMAGE...',
    aliases: ['remove', 'unload'],
    short: 'No effect: the cluster has no copy of its own',
    action: () =>
      'Nothing was removed: the cluster shares its images with docker. A rebuild replaces an image, and docker rmi deletes it.',
  },
];

export const image: ToolCommand = { use: 'image', short: 'Build, load and list images', commands };
