// The images that an engine has under their own names, and its requests to registries.

import { messageOf } from '../../../base/lib/errors.ts';
import { imageRepository, parseImageReference } from '../../../kubernetes/cri/image-reference.ts';
import { type Credentials, type PullOptions, RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { ImageConfig } from '../../image-store/bundled-registry.ts';
import { DockerApiError, type DockerClient } from '../client/client.ts';
import { followProgress } from '../client/progress.ts';
import type { DockerSettings, RegistryLogin } from '../settings.ts';

export interface InspectedImage {
  Id: string;
  RepoTags: string[] | null;
  RepoDigests: string[] | null;
  Size: number;
  Config?: ImageConfig | null;
}

const notFoundMessage = /not found|manifest unknown|does not exist|pull access denied|no such image|name unknown/i;
/** Go's errors for a registry that did not respond, for which a login would make no difference. */
const unreachableMessage = /dial (tcp|udp)|Client\.Timeout|context deadline exceeded/;
const lookupTimeoutMs = 10_000;
/** The statuses of a lookup that the registry has answered. Docker Hub denies access to a missing repository. */
const absentStatuses = [401, 403, 404];

export async function inspectImage(docker: DockerClient, name: string): Promise<InspectedImage | undefined> {
  try {
    return await docker.json<InspectedImage>('GET', `/images/${encodeURIComponent(name)}/json`);
  } catch (error) {
    if (error instanceof DockerApiError && (error.status === 404 || error.status === 400)) return undefined;
    throw error;
  }
}

function repositoryOf(name: string): string | undefined {
  const reference = parseImageReference(name);
  return 'error' in reference ? undefined : imageRepository(reference);
}

/** The image's "nginx@sha256:..." in the repository of `name`, if it has one. */
export const repoDigestOf = ({ RepoDigests }: InspectedImage, name: string): string | undefined =>
  RepoDigests?.find((each) => repositoryOf(each) === repositoryOf(name));

type Login = Credentials | RegistryLogin | undefined;

function authHeaders(credentials: Login) {
  // Go's base64.URLEncoding requires the padding that Node's base64url omits
  const login = Buffer.from(JSON.stringify(credentials ?? {})).toString('base64url');
  return { 'X-Registry-Auth': login.padEnd(Math.ceil(login.length / 4) * 4, '=') };
}

const isOfficial = (reference: string) => reference.startsWith('docker.io/library/');
const digestReference = (image: InspectedImage, name: string) => `${repositoryOf(name)}@${image.Id}`;

export class EngineImages {
  private readonly docker: DockerClient;
  private readonly findLogin: DockerSettings['findLogin'];
  /** Whether a registry has a digest reference, as far as lookups and pulls have shown. */
  private readonly published = new Map<string, boolean>();

  constructor(docker: DockerClient, findLogin: DockerSettings['findLogin']) {
    this.docker = docker;
    this.findLogin = findLogin;
  }

  /**
   * Whether the image was built, loaded or tagged here, and not pushed under this name. The classic image store records
   * a repository digest only on a pull or push. The containerd store reports the image's ID as a digest for every name,
   * so the result is undefined until the registry has been asked.
   */
  isLocal(image: InspectedImage, name: string): boolean | undefined {
    const repoDigest = repoDigestOf(image, name);
    if (!repoDigest) return true;
    if (!repoDigest.endsWith(image.Id)) return false;
    const published = this.published.get(digestReference(image, name));
    return published === undefined ? undefined : !published;
  }

  /** Whether a pull may replace the image: only if it is certain that the registry has it too. */
  async isReplaceable(image: InspectedImage, name: string, { credentials = [] }: PullOptions): Promise<boolean> {
    if (this.isLocal(image, name) === false) return true;
    if (!repoDigestOf(image, name)) return false;
    const reference = digestReference(image, name);
    // Users cannot push official images, so that result is final.
    if (this.published.has(reference) && isOfficial(reference)) return false;

    const lookUp = async (login: Login) => {
      try {
        const call = { headers: authHeaders(login), timeout: lookupTimeoutMs };
        await this.docker.json('GET', `/distribution/${reference}/json`, call);
        return 'found';
      } catch (error) {
        return error instanceof DockerApiError && absentStatuses.includes(error.status) ? 'absent' : 'unknown';
      }
    };
    let result = 'absent';
    for (const each of [...credentials, undefined]) if (result === 'absent') result = await lookUp(each);
    if (result === 'absent' && !isOfficial(reference)) {
      const login = await this.loginFor(name).catch(() => undefined);
      if (login) result = await lookUp(login);
    }
    if (result !== 'unknown') this.published.set(reference, result === 'found');
    return result === 'found';
  }

  /**
   * `name` is a full name. Resolves with the image's ID, or with the error if the registry did not provide it.
   * It tries the pod's credentials, none, and then the user's login, so a public image never waits for a keychain.
   */
  async pull(name: string, { credentials = [], progress }: PullOptions): Promise<string | RuntimeError> {
    const failures: string[] = [];
    for (const each of [...credentials, undefined]) {
      const pulled = await this.pullWith(name, each, progress);
      if ('id' in pulled) return pulled.id;
      failures.push(pulled.failure);
    }
    const [message = ''] = failures;
    const failed = (more = '') =>
      new RuntimeError(notFoundMessage.test(message) ? 'NotFound' : 'Unavailable', message + more);
    if (unreachableMessage.test(message)) return failed();

    let login: Login;
    try {
      login = await this.loginFor(name);
    } catch (error) {
      return failed(`; the credentials of docker login were not tried: ${messageOf(error)}`);
    }
    if (!login) return failed();
    const pulled = await this.pullWith(name, login, progress);
    if ('id' in pulled) return pulled.id;
    return failed(pulled.failure === message ? '' : `; with the credentials of docker login: ${pulled.failure}`);
  }

  private async loginFor(name: string): Promise<RegistryLogin | undefined> {
    const reference = parseImageReference(name);
    return 'error' in reference ? undefined : this.findLogin?.(reference.domain);
  }

  private async pullWith(
    name: string,
    login: Login,
    progress: PullOptions['progress'],
  ): Promise<{ id: string } | { failure: string }> {
    try {
      // No timeout: the engine sends nothing while it waits for a slow registry.
      const call = { query: { fromImage: name }, headers: authHeaders(login), timeout: 0 };
      await followProgress(await this.docker.open('POST', '/images/create', call), progress);
      const image = await inspectImage(this.docker, name);
      if (!image) throw new RuntimeError('Internal', `the Docker engine pulled ${name} and does not have it`);
      this.published.set(digestReference(image, name), true);
      return { id: image.Id };
    } catch (error) {
      if (error instanceof RuntimeError) throw error;
      return { failure: messageOf(error) };
    }
  }
}
