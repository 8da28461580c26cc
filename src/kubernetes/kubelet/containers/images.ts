// Pulls images according to imagePullPolicy. Upstream: pkg/kubelet/images image_manager.go.
// Invariants: pulls run one at a time, in order (serialize-image-pulls, upstream's default); failures back off per pod
// and image: 10 s, 20 s, ... 5 min. A pull that waits for the user leaves the queue, so that it holds up no other.

import type { Clock } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { Serial } from '../../../base/lib/async/serial.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { approvalWaitMessage, type OnApprovalWait } from '../../../base/lib/http/restricted-egress.ts';
import type { Container, Pod } from '../../api/generated/types.ts';
import { localhostPortOf } from '../../api/localhost-service.ts';
import { waitingForApproval } from '../../api/node-messages.ts';
import { ItemBackoff } from '../../client/item-backoff.ts';
import { imageRepository, parseImageReference } from '../../cri/image-reference.ts';
import { type Credentials, type Image, RuntimeError } from '../../cri/runtime.ts';
import { goDuration } from './backoff.ts';
import { type ContainerEvents, StartError } from './start-error.ts';

/** Stands for a pull without credentials. */
const anonymous = '';

/** Delay in ms from a failed pull to the next pod sync, which reports ImagePullBackOff. */
const backOffShownAfter = 3000;

/** Backoff (ms) between pull progress Events, because the spam filter drops a pod's Events after 25. */
const progressWait = { first: 1500, factor: 1.5 };

export interface ImageCalls {
  pullImage(image: string, progress: (message: string) => void, onWait: OnApprovalWait): Promise<string>;
  imageStatus(image: string): Promise<Pick<Image, 'id' | 'size' | 'insteadOf' | 'notPulled' | 'local'> | undefined>;
  /** The credentials that `pullImage` uses for this image. */
  credentials?(image: string): Promise<Credentials[]>;
}

type WantedImage = Pick<Container, 'image' | 'imagePullPolicy'>;

/** The images that a container needs: its image volumes, then its own image. */
export function imagesOf({ spec }: Pod, container: Container): WantedImage[] {
  const mounted = (spec.volumes ?? []).flatMap(({ name, image }) =>
    image && container.volumeMounts?.some((mount) => mount.name === name)
      ? [{ image: image.reference ?? '', imagePullPolicy: image.pullPolicy ?? 'IfNotPresent' }]
      : [],
  );
  return [...mounted, container];
}

export class ImageManager {
  private readonly clock: Clock;
  private readonly backoff: ItemBackoff;
  private readonly lastErrors = new Map<string, string>();
  private readonly pulls = new Serial();
  /**
   * The credentials that each image was pulled with, by repository and ID. As with upstream's
   * KubeletEnsureSecretPulledImages, a pod with others must pull it again. Only for registries on localhost, and
   * not for images that were built or loaded here.
   */
  private readonly pulledWith = new Map<string, Set<string>>();

  constructor(clock: Clock) {
    this.clock = clock;
    this.backoff = new ItemBackoff(clock);
  }

  /**
   * Rejects with StartError: ErrImagePull, ImagePullBackOff, ErrImageNeverPull, InvalidImageName, ImageInspectError.
   */
  async ensureImageExists(pod: Pod, wanted: WantedImage, calls: ImageCalls, events: ContainerEvents): Promise<void> {
    const image = wanted.image ?? '';
    const parsed = parseImageReference(image);
    if ('error' in parsed) {
      const message = `Failed to apply default image tag "${image}": couldn't parse image name "${image}": ${parsed.error}`;
      events('Warning', 'InspectFailed', message);
      throw new StartError('InvalidImageName', message);
    }
    let present: Awaited<ReturnType<ImageCalls['imageStatus']>>;
    try {
      present = await calls.imageStatus(image);
    } catch (error) {
      const message = `Failed to inspect image "${image}": ${rpcMessage(error)}`;
      events('Warning', 'InspectFailed', message);
      throw new StartError('ImageInspectError', message);
    }
    const policy = wanted.imagePullPolicy ?? (parsed.tag === 'latest' ? 'Always' : 'IfNotPresent');
    const recordKey = (id: string) => `${imageRepository(parsed)} ${id}`;
    const tracksCredentials = localhostPortOf(image) !== undefined;
    const offered = tracksCredentials ? await calls.credentials?.(image) : undefined;
    const credentials = (offered ?? []).map((each) => JSON.stringify(each));
    const record = present && !present.local && this.pulledWith.get(recordKey(present.id));
    const isAccessible = !record || [anonymous, ...credentials].some((each) => record.has(each));
    if (present && isAccessible && policy !== 'Always') {
      events(
        'Normal',
        'Pulled',
        `Container image "${image}" already present on machine and can be accessed by the pod`,
      );
      recordSubstitute(image, present, events);
      return;
    }
    if (policy === 'Never') {
      const message = `Container image "${image}" is not present with pull policy of Never`;
      events('Warning', 'ErrImageNeverPull', message);
      throw new StartError('ErrImageNeverPull', message);
    }
    const backoffKey = `${pod.metadata.uid}_${image}`;
    const wait = this.backoff.remainingSinceUpdate(backoffKey);
    const sinceFailure = this.backoff.sinceUpdate(backoffKey);
    if (wait > 0 && sinceFailure < backOffShownAfter) {
      const repeated = true;
      throw new StartError(
        'ErrImagePull',
        this.lastErrors.get(backoffKey) ?? '',
        backOffShownAfter - sinceFailure,
        repeated,
      );
    }
    if (wait > 0) {
      const message = `Back-off pulling image "${image}"`;
      events('Normal', 'BackOff', message);
      const last = this.lastErrors.get(backoffKey);
      throw new StartError('ImagePullBackOff', last ? `${message}: ErrImagePull: ${last}` : message, wait);
    }
    events('Normal', 'Pulling', `Pulling image "${image}"`);
    const requestedAt = monotonic(this.clock);
    let began = requestedAt;
    const pull = this.enqueue((leaveQueue) => {
      began = monotonic(this.clock);
      let reportedAt = began;
      let wait = progressWait.first;
      const progress = (message: string) => {
        if (monotonic(this.clock) < reportedAt + wait) return;
        reportedAt = monotonic(this.clock);
        wait *= progressWait.factor;
        events('Normal', 'Pulling', `Pulling image "${image}": ${message}`);
      };
      return calls.pullImage(image, progress, (host, answered) => {
        leaveQueue();
        events('Normal', waitingForApproval, `${approvalWaitMessage(host)}, to pull image "${image}"`);
        void answered.then(() => events('Normal', 'Pulling', `Pulling image "${image}"`));
      });
    });
    try {
      await pull;
    } catch (error) {
      const message = rpcMessage(error);
      events('Warning', 'Failed', `Failed to pull image "${image}": ${message}`);
      this.backoff.next(backoffKey, this.clock.now());
      this.lastErrors.set(backoffKey, message);
      throw new StartError('ErrImagePull', message, backOffShownAfter);
    }
    const ended = monotonic(this.clock);
    // The pull has succeeded, even if its details cannot be read.
    const pulled = await calls.imageStatus(image).catch(() => undefined);
    if (pulled && tracksCredentials && !pulled.local) {
      const earlier = this.pulledWith.get(recordKey(pulled.id)) ?? [];
      this.pulledWith.set(
        recordKey(pulled.id),
        new Set([...earlier, ...(credentials.length > 0 ? credentials : [anonymous])]),
      );
    }
    events(
      'Normal',
      'Pulled',
      `Successfully pulled image "${image}" in ${goDuration(ended - began)} (${goDuration(ended - requestedAt)} including waiting). Image size: ${pulled?.size ?? 0} bytes.`,
    );
    recordSubstitute(image, pulled ?? {}, events);
    this.backoff.forget(backoffKey);
    this.lastErrors.delete(backoffKey);
  }

  /** The next pull starts when this one settles or calls `leaveQueue`. */
  private enqueue(pull: (leaveQueue: () => void) => Promise<string>): Promise<string> {
    return new Promise((resolve, reject) => {
      const start = (leaveQueue: () => void) => pull(leaveQueue).then(resolve, reject).then(leaveQueue);
      this.pulls.run(() => new Promise<void>(start)).catch(reject);
    });
  }

  forget(podUid: string): void {
    this.backoff.forget(`${podUid}_`);
    for (const key of this.lastErrors.keys()) if (key.startsWith(`${podUid}_`)) this.lastErrors.delete(key);
  }
}

/** Drydock-specific: reports that a built-in image was substituted for the requested version. */
function recordSubstitute(
  image: string,
  { insteadOf, notPulled }: Pick<Image, 'insteadOf' | 'notPulled'>,
  events: ContainerEvents,
): void {
  if (notPulled)
    events(
      'Normal',
      'BundledImage',
      `A bundled stand-in (${insteadOf}) runs in place of "${image}", which was not pulled: ${notPulled}`,
    );
  else if (insteadOf)
    events(
      'Normal',
      'NearestImage',
      `There is no build of "${image}" here: the nearest, ${insteadOf}, runs in its place`,
    );
}

/** Formats a runtime error as upstream receives it over gRPC: "rpc error: code = NotFound desc = ...". */
export function rpcMessage(error: unknown): string {
  if (error instanceof RuntimeError) return `rpc error: code = ${error.reason} desc = ${error.message}`;
  return messageOf(error);
}
