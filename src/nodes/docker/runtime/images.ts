// The image service of a Docker node. Images belong to the host, so the kubelet never garbage-collects them.
// A name means the first of: a bundled image that has no substitute, the engine's own image, a course's image, the
// registry's, and a bundled stand-in. Offline, the stand-in comes before the registry's.
// Invariant: a pull never replaces an image that exists only in the engine.

import { formatImageAdvice, type ImageAdvice } from '../../../kubernetes/api/node-messages.ts';
import { formatImageReference, fullName, parseImageReference } from '../../../kubernetes/cri/image-reference.ts';
import { type Image, type PullOptions, RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { ImageConfig } from '../../image-store/bundled-registry.ts';
import { defaultUser, imageUserName } from '../../image-store/image-user.ts';
import { DockerApiError, type DockerClient } from '../client/client.ts';
import type { DockerHost } from '../host/host.ts';
import { runsAgent } from '../hosted/placeholder.ts';
import { checkRuns386 } from './binfmt.ts';
import { Bundle, type BundledImage, type MissingImage } from './bundle.ts';
import { EngineImages, type InspectedImage, inspectImage } from './engine-images.ts';

/** The image exists, so its name is right. */
const otherPlatformMessage = /no match for platform|no matching manifest/;

/** What a name means in the engine. */
interface Resolved {
  /** The name in the engine. */
  name: string;
  image: InspectedImage;
  /** Set if it is the copy of a bundled image. */
  bundled?: BundledImage;
}

export class DockerImages {
  private readonly docker: DockerClient;
  private readonly nodeName: string;
  private readonly offline: boolean;
  private readonly engine: EngineImages;
  private readonly bundle: Bundle;
  /**
   * The errors of the pulls that ended with a stand-in, by full name. A stand-in is present only under these names,
   * so that another name, or this one after a restart, tries the registry first.
   */
  private readonly failedPulls = new Map<string, string>();
  private runs386 = false;

  constructor({ docker, nodeName, settings }: Pick<DockerHost, 'docker' | 'nodeName' | 'settings'>) {
    this.docker = docker;
    this.nodeName = nodeName;
    this.offline = settings.bundledImages?.offline ?? false;
    this.engine = new EngineImages(docker, settings.findLogin);
    this.bundle = new Bundle(docker, settings.bundledImages);
  }

  async pull(name: string, options: PullOptions = {}): Promise<string> {
    const reference = parseImageReference(name);
    if ('error' in reference)
      throw new RuntimeError('InvalidArgument', `failed to parse image reference "${name}": ${reference.error}`);
    const full = formatImageReference(reference);
    const bundled = await this.bundle.find(reference);
    if (bundled?.role === 'exclusive') return this.load(full, bundled);

    const present = await inspectImage(this.docker, name);
    if (bundled && this.skipsRegistry(bundled)) return present?.Id ?? this.load(full, bundled);
    if (present && !(await this.engine.isReplaceable(present, name, options))) return present.Id;

    const pulled = await this.engine.pull(full, options);
    if (typeof pulled === 'string') return pulled;
    if (!bundled && present) {
      const hint = 'the host has an image of this name, which imagePullPolicy: IfNotPresent would use';
      throw pullError(full, pulled.reason, `${pulled.message}; ${hint}`);
    }
    if (!bundled)
      throw pullError(full, pulled.reason, withAdvice(full, pulled.message, await this.bundle.correct(reference)));
    // An earlier pull is closer to the real image than a stand-in is.
    if (present) return present.Id;
    const id = await this.load(full, bundled, `${pulled.message}; no stand-in can be used: `);
    this.failedPulls.set(full, pulled.message);
    return id;
  }

  private skipsRegistry(bundled: BundledImage | MissingImage): boolean {
    return bundled.role !== 'stand-in' || (this.offline && 'copy' in bundled);
  }

  /** `context` precedes the reason of a failure. */
  private async load(full: string, bundled: BundledImage | MissingImage, context = ''): Promise<string> {
    if ('reason' in bundled) throw pullError(full, 'FailedPrecondition', context + bundled.reason);
    try {
      if (needs386(bundled)) await this.checkArchitecture();
      return (await this.bundle.load(bundled)).Id;
    } catch (error) {
      throw error instanceof RuntimeError ? pullError(full, error.reason, context + error.message) : error;
    }
  }

  /** A failed check is repeated, since the user may have installed an emulator. */
  private async checkArchitecture(): Promise<void> {
    if (this.runs386) return;
    await checkRuns386(this.docker, this.nodeName, async () => {
      const busybox = await this.bundle.find({
        domain: 'docker.io',
        path: 'library/busybox',
        tag: 'latest',
        digest: '',
      });
      return busybox && 'copy' in busybox ? (await this.bundle.load(busybox)).Id : undefined;
    });
    this.runs386 = true;
  }

  /** Depends only on the engine and the bundle, so it holds across a restart of Drydock. */
  private async resolve(name: string): Promise<Resolved | undefined> {
    const reference = parseImageReference(name);
    const bundled = 'error' in reference ? undefined : await this.bundle.find(reference);
    const own = bundled?.role === 'exclusive' ? undefined : await inspectImage(this.docker, name);
    if (own) return { name, image: own };
    if (!bundled || 'reason' in bundled) return undefined;
    const image = await inspectImage(this.docker, bundled.copy);
    return image && { name: bundled.copy, image, bundled };
  }

  /** What the engine needs to create a container of this image, and the image's user without its group. */
  async forContainer(
    name: string,
    command: readonly string[] = [],
  ): Promise<{ name: string; user: string; config: ImageConfig; platform?: string }> {
    const found = await this.resolve(name);
    if (!found) throw new RuntimeError('NotFound', `failed to resolve image "${name}": not found`);
    const { bundled, image } = found;
    if (bundled?.architecture === '386' && !runsAgent(command, image.Config ?? {})) await this.checkArchitecture();
    return {
      name: found.name,
      user: imageUserName(image.Config?.User),
      config: image.Config ?? {},
      ...(bundled && { platform: `linux/${bundled.architecture}` }),
    };
  }

  async status(name: string): Promise<Image | undefined> {
    const found = await this.resolve(name);
    if (!found) return undefined;
    const { image, bundled } = found;
    const status = { ...toImage(image), ...defaultUser(image.Config?.User) };
    if (!bundled) return { ...status, native: true, ...(this.engine.isLocal(image, name) && { local: true }) };

    // The copy is reported as absent until a pull has checked that it can run.
    if (needs386(bundled) && !this.runs386) return undefined;
    if (bundled.role !== 'stand-in') return bundled.insteadOf ? { ...status, insteadOf: bundled.insteadOf } : status;
    const notPulled = this.offline ? 'Drydock runs with --offline' : this.failedPulls.get(fullName(name));
    return notPulled ? { ...status, insteadOf: bundled.insteadOf ?? bundled.description, notPulled } : undefined;
  }

  async list(): Promise<Image[]> {
    return (await this.docker.json<InspectedImage[]>('GET', '/images/json')).map(toImage);
  }

  async remove(name: string): Promise<void> {
    const found = await this.resolve(name);
    if (!found) return;
    try {
      await this.docker.json('DELETE', `/images/${encodeURIComponent(found.name)}`);
    } catch (error) {
      if (!(error instanceof DockerApiError)) throw error;
      if (error.status === 409) throw new RuntimeError('FailedPrecondition', error.message);
      if (error.status !== 404) throw new RuntimeError('Internal', error.message);
    }
  }
}

const needs386 = ({ architecture, isIdle }: BundledImage) => architecture === '386' && !isIdle;

const pullError = (full: string, reason: RuntimeError['reason'], message: string) =>
  new RuntimeError(reason, `failed to pull and unpack image "${full}": ${message}`);

/** Words an error as Linux nodes do. Only the engine's containerd store starts it with containerd's prefix. */
function withAdvice(full: string, message: string, advice: ImageAdvice | undefined): string {
  if (!advice || otherPlatformMessage.test(message)) return message;
  const prefix = `failed to resolve reference "${full}": `;
  return `${message.includes(prefix) ? '' : prefix}${message} ${formatImageAdvice(advice)}`;
}

const named = (names: string[] | null) => (names ?? []).filter((name) => !name.startsWith('<none>'));

function toImage({ Id, RepoTags, RepoDigests, Size }: InspectedImage): Image {
  return { id: Id, repoTags: named(RepoTags), repoDigests: named(RepoDigests), size: Size };
}
