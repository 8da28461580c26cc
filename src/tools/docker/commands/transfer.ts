// docker pull and docker push.

import { bool } from '../../../base/command/flags.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { localhostPortOf } from '../../../kubernetes/api/localhost-service.ts';
import { fullName } from '../../../kubernetes/cri/image-reference.ts';
import type { Process } from '../../../kubernetes/cri/runtime.ts';
import { familiarName, hostOf, repositoryOf, shortId } from '../../../nodes/dockerd/api.ts';
import { type Context, type DockerCommand, getImage, relay } from '../client.ts';
import { hintAfter, publicRegistryError, tlsVerifyFlag } from '../registry-hints.ts';
import { readLogins } from './logins.ts';
import { checkPlatform, platformFlag } from './platform.ts';

type Print = (data: string | Uint8Array) => void;

const quietFlag = bool('quiet', 'Print only the name', { short: 'q' });
const hasTag = (text: string) => repositoryOf(text) !== text;

async function relayTransfer(context: Context, name: string, process: Process, stdout: Print): Promise<number> {
  let error = '';
  const stderr: Print = (data) => {
    error += new TextDecoder().decode(toBytes(data));
    context.io.stderr(data);
  };
  const code = await relay({ ...context.io, stderr }, process, { stdout });
  if (code !== 0 && localhostPortOf(name)) await hintAfter(context, hostOf(name), error);
  return code;
}

export async function pullImage(context: Context, name: string, print: Print): Promise<number> {
  return relayTransfer(context, name, await context.daemon.open('pull', name, await readLogins(context)), print);
}

async function rejectPublicPush({ daemon }: Context, id: string, name: string): Promise<never> {
  // Podman can push under a name that the image does not have.
  const usePodmanNames = false;
  const hasName = (await daemon.call('findImage', name, usePodmanNames))?.id === id;
  const source = hasName ? familiarName(name) : shortId(id);
  const advice = hasName
    ? `Pods in this cluster can already use ${source}, so you can skip the push.`
    : `Pods in this cluster can use that name without a push, after: podman tag ${source} ${name}`;
  const target = `localhost:5000/${name.slice(name.lastIndexOf('/') + 1)}`;
  throw publicRegistryError(
    `push to ${hostOf(name)}`,
    advice,
    `docker tag ${source} ${target} && docker push ${target}`,
  );
}

/** Pushes images under full names, which may differ from their own, and stops at the first failure. */
export async function pushImages(context: Context, images: { id: string; name: string }[], print: Print) {
  const logins = await readLogins(context);
  for (const { id, name } of images) {
    if (!localhostPortOf(name)) return rejectPublicPush(context, id, name);
    const code = await relayTransfer(context, name, await context.daemon.open('push', id, name, logins), print);
    if (code !== 0) return code;
  }
  return 0;
}

export const pull: DockerCommand = {
  use: 'pull NAME[:TAG|@DIGEST]',
  short: 'Download an image',
  arity: [1, 1],
  flags: [platformFlag, quietFlag, tlsVerifyFlag],
  async action(context) {
    const { io, flags } = context;
    const [name = ''] = context.args;
    checkPlatform(context);
    const code = await pullImage(context, name, flags.bool('quiet') ? () => {} : io.stdout);
    if (code === 0) io.stdout(`${fullName(name)}\n`);
    return code;
  },
};

async function imagesToPush(context: Context, source: string, name: string) {
  const { daemon, flags, podman } = context;
  if (podman) return [{ id: (await getImage(context, source)).id, name }];
  const tagged = (await daemon.call('images'))
    .flatMap(({ id, names }) => names.map((each) => ({ id, name: each })))
    .filter((image) => repositoryOf(image.name) === repositoryOf(name) && !image.name.includes('@'))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  if (tagged.length === 0) throw new Error(`An image does not exist locally with the tag: ${repositoryOf(name)}`);
  const wanted = flags.bool('all-tags') ? tagged : tagged.filter((image) => image.name === name);
  if (wanted.length === 0) throw new Error(`tag does not exist: ${name}`);
  return wanted;
}

export const push = (program: 'docker' | 'podman'): DockerCommand => ({
  use: program === 'podman' ? 'push IMAGE [DESTINATION]' : 'push IMAGE[:TAG]',
  short: 'Upload an image to a registry on localhost',
  arity: [1, program === 'podman' ? 2 : 1],
  flags: [
    quietFlag,
    program === 'podman' ? tlsVerifyFlag : bool('all-tags', 'Push all tags of the repository', { short: 'a' }),
  ],
  async action(context) {
    const { io, flags, podman } = context;
    const [source = '', destination = source] = context.args;
    const name = fullName(destination.replace(/^docker:\/\//, ''));
    const print = flags.bool('quiet') ? () => {} : io.stdout;
    if (flags.bool('all-tags') && hasTag(source)) throw new Error("tag can't be used with --all-tags/-a");
    if (name.includes('@')) throw new Error('cannot push a digest reference');
    if (!flags.bool('all-tags') && !hasTag(destination)) print('Using default tag: latest\n');
    print(`The push refers to repository [${repositoryOf(name)}]\n`);
    const code = await pushImages(context, await imagesToPush(context, source, name), print);
    if (code === 0 && flags.bool('quiet') && !podman) {
      io.stdout(`${flags.bool('all-tags') ? repositoryOf(name) : name}\n`);
    }
    return code;
  },
});
