// kubectl debug: runs a debugging container in a running pod, in a copy of a pod, or on a node.

import { CliError } from '../../../base/command/errors.ts';
import { array, bool, text } from '../../../base/command/flags.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import type { Container, EphemeralContainer, Pod, PodSpec } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { applyProfile, customized, profileNames } from '../debug/profiles.ts';
import { attachToContainer } from '../debug/session.ts';
import { clone, type KubeObject } from '../object.ts';
import { fetchInfos, fileFlags, filenamesOf, type Info } from '../resource/builder.ts';
import { parseDocuments } from '../resource/documents.ts';
import { readText } from '../resource/files.ts';
import { createObject, patchObject, patchTypes } from '../resource/helper.ts';
import { apiVersionOf } from '../rest/discovery.ts';

const alphabet = 'bcdfghjklmnpqrstvwxz2456789';
const suffixLength = 5;
/** A random suffix like that of generateName. */
const randomSuffix = (): string =>
  Array.from({ length: suffixLength }, () => alphabet[Math.floor(systemRandom.next() * alphabet.length)]).join('');

/** Builds the debugging container from the flags. */
function containerOf({ flags, args, dashAt }: CommandContext, name: string): Container {
  const words = dashAt >= 0 ? args.slice(dashAt) : [];
  const env = flags.list('env').map((each) => {
    const at = each.indexOf('=');
    if (at <= 0)
      throw new CliError(
        `invalid argument ${JSON.stringify(each)} for "--env" flag: ${each} must be formatted as key=value`,
      );
    return { name: each.slice(0, at), value: each.slice(at + 1) };
  });
  const pull = flags.string('image-pull-policy') as Container['imagePullPolicy'];
  return {
    name,
    image: flags.string('image'),
    ...(pull ? { imagePullPolicy: pull } : {}),
    ...(words.length > 0 ? { [flags.bool('arguments-only') ? 'args' : 'command']: words } : {}),
    ...(env.length > 0 ? { env } : {}),
    ...(flags.bool('stdin') ? { stdin: true } : {}),
    ...(flags.bool('tty') ? { tty: true } : {}),
    resources: {},
    terminationMessagePolicy: 'File',
  } as Container;
}

/** Merges the --custom profile into a container. */
async function customize({ kube, flags }: CommandContext, container: Container): Promise<void> {
  const file = flags.string('custom');
  if (!file) return;
  const [custom] = parseDocuments(await readText(kube.io, file), file);
  Object.assign(container, customized(container, custom as Partial<Container>));
}

const podOf = (info: Info): Pod => info.object as unknown as Pod;

/** The new container's name, which is printed if it was generated. */
function newName({ kube, flags }: CommandContext, taken: string[]): string {
  const given = flags.string('container');
  if (given) return given;
  let name: string;
  do name = `debugger-${randomSuffix()}`;
  while (taken.includes(name));
  if (!flags.bool('quiet')) kube.out(`Defaulting debug container name to ${name}.\n`);
  return name;
}

const namesIn = ({ spec }: Pod) =>
  [...spec.containers, ...(spec.initContainers ?? []), ...(spec.ephemeralContainers ?? [])].map((each) => each.name);

/** Adds an ephemeral container to the running pod. */
async function addEphemeralContainer(context: CommandContext, info: Info): Promise<{ pod: string; container: string }> {
  const { kube, flags } = context;
  const pod = podOf(info);
  const target = flags.string('target');
  if (target && !flags.bool('quiet'))
    kube.out(
      `Targeting container ${JSON.stringify(target)}. If you don't see processes from this container it may be because the container runtime doesn't support this feature.\n`,
    );
  const name = newName(context, namesIn(pod));
  const container = { ...containerOf(context, name), ...(target ? { targetContainerName: target } : {}) };
  applyProfile(flags.string('profile'), 'ephemeral', pod, container);
  await customize(context, container);
  const ephemeralContainers = [...(pod.spec.ephemeralContainers ?? []), container as EphemeralContainer];
  await patchObject(
    kube,
    info,
    patchTypes.strategic,
    { spec: { ephemeralContainers } },
    { subresource: 'ephemeralcontainers' },
  );
  return { pod: info.name, container: name };
}

function setImages(spec: PodSpec, images: string[]): void {
  for (const each of images) {
    const [name, image] = each.split('=') as [string, string | undefined];
    if (!name || !image) throw new CliError(`invalid argument ${JSON.stringify(each)} for "--set-image" flag`);
    for (const container of [...spec.containers, ...(spec.initContainers ?? [])])
      if (name === '*' || container.name === name) container.image = image;
  }
}

/** Creates a copy of the pod with the debugging container in it, or with one of its own containers changed. */
async function createPodCopy(context: CommandContext, info: Info): Promise<{ pod: string; container: string }> {
  const { kube, flags, args, dashAt } = context;
  const { metadata, spec } = clone(podOf(info));
  const copy: Pod = {
    metadata: {
      name: flags.string('copy-to'),
      ...(metadata.namespace ? { namespace: metadata.namespace } : {}),
      ...(metadata.annotations ? { annotations: metadata.annotations } : {}),
      ...(metadata.labels ? { labels: metadata.labels } : {}),
    },
    spec,
  } as Pod;
  delete spec.ephemeralContainers;
  if (!flags.bool('same-node')) delete spec.nodeName;
  if (flags.changed('share-processes')) spec.shareProcessNamespace = flags.bool('share-processes');
  setImages(spec, flags.list('set-image'));
  let name = flags.string('container');
  const image = flags.string('image');
  const words = dashAt >= 0 ? args.slice(dashAt) : [];
  const existing = spec.containers.find((each) => each.name === name);
  if (existing) {
    const changes = containerOf(context, name);
    if (image) existing.image = image;
    if (words.length > 0) {
      delete existing.args;
      if (flags.bool('arguments-only')) existing.args = words;
      else existing.command = words;
    }
    if (changes.env) existing.env = changes.env;
    if (changes.stdin) existing.stdin = true;
    if (changes.tty) existing.tty = true;
  } else if (image || name) {
    if (!image) throw new CliError('you must specify image when creating new container');
    name = newName(context, namesIn({ metadata, spec } as Pod));
    spec.containers.push(containerOf(context, name));
  }
  const container = spec.containers.find((each) => each.name === name);
  if (container) {
    applyProfile(flags.string('profile'), 'copy', copy, container, flags);
    await customize(context, container);
  }
  const old = podOf(info);
  await createObject(kube, info.resource, info.namespace, { ...copy, apiVersion: 'v1', kind: 'Pod' }, {});
  if (flags.bool('replace'))
    await kube.client.json(apiPath`/api/v1/namespaces/${info.namespace}/pods/${old.metadata.name}`, {
      method: 'DELETE',
    });
  return { pod: copy.metadata.name ?? '', container: name || (spec.containers[0]?.name ?? '') };
}

/** Creates a pod on the node, with the node's file system at /host. */
async function createNodePod(context: CommandContext, info: Info): Promise<{ pod: string; container: string }> {
  const { kube, flags } = context;
  const container = containerOf(context, flags.string('container') || 'debugger');
  const name = `node-debugger-${info.name}-${randomSuffix()}`;
  const pod = {
    metadata: { name, labels: { 'app.kubernetes.io/managed-by': 'kubectl-debug' } },
    spec: {
      containers: [container],
      nodeName: info.name,
      restartPolicy: 'Never',
      tolerations: [{ operator: 'Exists' }],
    },
  } as unknown as Pod;
  applyProfile(flags.string('profile'), 'node', pod, container);
  await customize(context, container);
  if (!flags.bool('quiet'))
    kube.out(`Creating debugging pod ${name} with container ${container.name} on node ${info.name}.\n`);
  const resource = await kube.discovery.find('pods');
  const object = { ...pod, apiVersion: 'v1', kind: 'Pod' } as unknown as KubeObject;
  object.metadata.namespace = kube.namespace;
  await createObject(kube, resource, kube.namespace, object, {});
  return { pod: name, container: container.name };
}

function validateFlags({ flags, args, dashAt, usage }: CommandContext): void {
  const copy = flags.string('copy-to') !== '';
  if (!copy) {
    if (flags.list('set-image').length > 0) throw new CliError('--set-image may only be used with --copy-to.');
    if (!flags.string('image')) throw new CliError('you must specify --image when not using --copy-to.');
    for (const name of ['replace', 'same-node'])
      if (flags.bool(name)) throw new CliError(`--${name} may only be used with --copy-to.`);
  } else {
    if (!flags.string('image') && flags.list('set-image').length === 0 && dashAt < 0)
      throw new CliError('you must specify --image, --set-image or command arguments.');
    if (dashAt >= 0 && !flags.string('image') && !flags.string('container'))
      throw new CliError('you must specify an existing container or a new image when specifying args.');
    if (flags.string('target'))
      throw new CliError('--target is incompatible with --copy-to. Use --share-processes instead.');
  }
  if (flags.bool('tty') && !flags.bool('stdin'))
    throw new CliError('-i/--stdin is required for containers with -t/--tty=true');
  if (!profileNames.includes(flags.string('profile')))
    throw new CliError(`unknown profile: ${flags.string('profile')}`);
  const targets = dashAt >= 0 ? args.slice(0, dashAt) : args;
  if (targets.length === 0 && !flags.changed('filename')) throw usage('NAME or filename is required for debug');
}

export const command: Command = {
  use: 'debug (POD | TYPE[[.VERSION].GROUP]/NAME) [ -- COMMAND [args...] ]',
  short: 'Create debugging sessions for troubleshooting workloads and nodes',
  long: 'Debug a pod or a node with tools that its containers lack: add an ephemeral container to the running pod, create a copy of the pod (--copy-to), or run a pod on the node.',
  arguments: 'pod-or-type',
  flags: [
    ...fileFlags('debug').filter((spec) => spec.name === 'filename'),
    bool('arguments-only', 'The words after -- are the arguments of the container, not its command.'),
    bool(
      'attach',
      'Wait for the container to start running, then attach to it. Default false, unless -i or -t is given.',
    ),
    text('container', 'Container name to use for debug container.', { short: 'c' }),
    text('copy-to', 'Create a copy of the target Pod with this name.'),
    array('env', 'Environment variables to set in the container.'),
    text('image', 'Container image to use for debug container.'),
    text('image-pull-policy', "The image pull policy for the container; the server's default when omitted."),
    bool('keep-annotations', 'Keep the original pod annotations; only with --copy-to.'),
    bool('keep-init-containers', 'Run the init containers for the pod; only with --copy-to.', { default: 'true' }),
    bool('keep-labels', 'Keep the original pod labels; only with --copy-to.'),
    bool('keep-liveness', 'Keep the original pod liveness probes; only with --copy-to.'),
    bool('keep-readiness', 'Keep the original pod readiness probes; only with --copy-to.'),
    bool('keep-startup', 'Keep the original startup probes; only with --copy-to.'),
    text('custom', 'A YAML or JSON file with fields of a container that override the profile.'),
    text('profile', `Options are ${profileNames.map((name) => JSON.stringify(name)).join(', ')}.`, {
      default: 'general',
    }),
    bool('quiet', 'Suppress informational messages.', { short: 'q' }),
    bool('replace', 'When used with --copy-to, delete the original Pod.'),
    bool('same-node', 'When used with --copy-to, schedule the copy of target Pod on the same node.'),
    array('set-image', 'When used with --copy-to, a list of name=image pairs for changing container images.'),
    bool('share-processes', 'When used with --copy-to, enable process namespace sharing in the copy.', {
      default: 'true',
    }),
    bool('stdin', 'Keep stdin open on the container(s) in the pod, even if nothing is attached.', { short: 'i' }),
    text('target', 'When using an ephemeral container, target processes in this container name.'),
    bool('tty', 'Allocate a TTY for the debugging container.', { short: 't' }),
  ],
  async run(context) {
    const { kube, flags, args, dashAt } = context;
    validateFlags(context);
    if (flags.string('profile') === 'legacy')
      kube.err(
        '--profile=legacy is deprecated and will be removed in the future. It is recommended to explicitly specify a profile, for example "--profile=general".\n',
      );
    const targets = dashAt >= 0 ? args.slice(0, dashAt) : args;
    const filenames = filenamesOf(flags);
    const { infos, errors } = await fetchInfos(
      kube,
      filenames.length > 0 ? { args: [], filenames } : { args: targets, defaultType: 'pods' },
    );
    if (errors.length > 0) throw errors[0];
    const attach = flags.changed('attach') ? flags.bool('attach') : flags.bool('stdin') || flags.bool('tty');
    for (const info of infos) {
      const { kind } = info.resource;
      if (kind !== 'Pod' && kind !== 'Node') {
        const emptyGroup = info.resource.group ? '' : '/';
        const groupVersionKind = `${emptyGroup}${apiVersionOf(info.resource)}, Kind=${kind}`;
        throw new CliError(`${JSON.stringify(groupVersionKind)} not supported by debug`);
      }
      const debugPod = flags.string('copy-to') ? createPodCopy : addEphemeralContainer;
      const created = kind === 'Node' ? await createNodePod(context, info) : await debugPod(context, info);
      if (attach) await attachToContainer(context, kind === 'Node' ? kube.namespace : info.namespace, created);
    }
    return 0;
  },
};
