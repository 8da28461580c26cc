// Images are stored and pulled by the engine. They belong to the host, so the kubelet never garbage-collects them.

import { messageOf } from '../../../lib/errors.ts';
import { formatImageReference, imageRepository, parseImageReference } from '../../image-reference.ts';
import { type Credentials, type Image, type PullOptions, RuntimeError } from '../../runtime.ts';
import { DockerApiError, type DockerClient } from '../client/client.ts';
import { followProgress } from '../client/progress.ts';

interface InspectedImage {
  Id: string;
  RepoTags: string[] | null;
  RepoDigests: string[] | null;
  Size: number;
  Config?: { User?: string } | null;
}

const notFoundMessage = /not found|manifest unknown|does not exist|pull access denied|no such image|name unknown/i;

export class DockerImages {
  private readonly docker: DockerClient;

  constructor(docker: DockerClient) {
    this.docker = docker;
  }

  async pull(name: string, { credentials = [], progress }: PullOptions = {}): Promise<string> {
    const reference = parseImageReference(name);
    if ('error' in reference)
      throw new RuntimeError('InvalidArgument', `failed to parse image reference "${name}": ${reference.error}`);
    const present = await this.status(name);
    // An image that was built, loaded or tagged locally has no digest in its repository. Like an image imported into
    // the page, it is not pulled.
    if (present && !present.repoDigests.some((each) => repositoryOf(each) === repositoryOf(name))) return present.id;
    const full = formatImageReference(reference);
    let failure: unknown;
    // The last attempt is anonymous.
    for (const each of [...credentials, undefined])
      try {
        await this.fetch(full, each, progress);
        const image = await this.status(name);
        if (image) return image.id;
        throw new RuntimeError('Internal', `the Docker engine pulled ${full} and does not have it`);
      } catch (error) {
        if (error instanceof RuntimeError) throw error;
        failure ??= error;
      }
    const message = messageOf(failure);
    const hint = present ? '; the host has an image of this name, which imagePullPolicy: IfNotPresent would use' : '';
    throw new RuntimeError(
      notFoundMessage.test(message) ? 'NotFound' : 'Unavailable',
      `failed to pull and unpack image "${full}": ${message}${hint}`,
    );
  }

  private async fetch(
    image: string,
    credentials: Credentials | undefined,
    progress: PullOptions['progress'],
  ): Promise<void> {
    // Go's base64.URLEncoding requires the padding that Node's base64url omits
    const login = Buffer.from(JSON.stringify(credentials ?? {})).toString('base64url');
    const headers = { 'X-Registry-Auth': login.padEnd(Math.ceil(login.length / 4) * 4, '=') };
    // No timeout: the engine sends nothing while it waits for a slow registry.
    const call = { query: { fromImage: image }, headers, timeout: 0 };
    await followProgress(await this.docker.open('POST', '/images/create', call), progress);
  }

  async status(name: string): Promise<Image | undefined> {
    try {
      const image = await this.docker.json<InspectedImage>('GET', `/images/${encodeURIComponent(name)}/json`);
      const user = Number.parseInt(image.Config?.User || '0', 10);
      return { ...toImage(image), ...(Number.isNaN(user) ? {} : { uid: user }) };
    } catch (error) {
      if (error instanceof DockerApiError && (error.status === 404 || error.status === 400)) return undefined;
      throw error;
    }
  }

  async list(): Promise<Image[]> {
    return (await this.docker.json<InspectedImage[]>('GET', '/images/json')).map(toImage);
  }

  async remove(name: string): Promise<void> {
    try {
      await this.docker.json('DELETE', `/images/${encodeURIComponent(name)}`);
    } catch (error) {
      if (!(error instanceof DockerApiError)) throw error;
      if (error.status === 409) throw new RuntimeError('FailedPrecondition', error.message);
      if (error.status !== 404) throw new RuntimeError('Internal', error.message);
    }
  }
}

function repositoryOf(name: string): string | undefined {
  const reference = parseImageReference(name);
  return 'error' in reference ? undefined : imageRepository(reference);
}

const named = (names: string[] | null) => (names ?? []).filter((name) => !name.startsWith('<none>'));

function toImage({ Id, RepoTags, RepoDigests, Size }: InspectedImage): Image {
  return { id: Id, repoTags: named(RepoTags), repoDigests: named(RepoDigests), size: Size };
}
