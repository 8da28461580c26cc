// Starts a container: pull, configure, create, start, postStart. Upstream: startContainer in kuberuntime_container.go.
// Invariants: a failed step yields a StartError with upstream's reason and a "Failed" Warning Event; no partially
// started container is left running.

import type { Clock } from '../../../base/env/clock.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Container, EphemeralContainer, Pod, Secret } from '../../api/generated/types.ts';
import { localImageReason } from '../../api/portability.ts';
import { type ImageMap, mappedImage } from '../../cri/image-map.ts';
import type { NodeInfo, NodeOs } from '../../cri/node-os.ts';
import type { Image, StartOptions } from '../../cri/runtime.ts';
import { podKey } from '../pods/pod.ts';
import { podUidLabel } from '../pods/runtime-pod.ts';
import type { CallContext, RuntimeService } from '../runtime-service.ts';
import type { VolumeManager } from '../volumes/manager.ts';
import { containerConfig, verifyRunAsNonRoot } from './config.ts';
import { type HookContext, runHook } from './hooks.ts';
import { type ImageCalls, type ImageManager, imagesOf, rpcMessage } from './images.ts';
import { type Killer, killContainer } from './kill.ts';
import { findPortabilityWarnings, reportPortabilityWarnings } from './portability.ts';
import { pullCredentials, secretTypeWarnings } from './pull-secrets.ts';
import { type ContainerEvents, StartError } from './start-error.ts';

const postStartTimeoutSeconds = 3600;

export interface Starter {
  clock: Clock;
  service: RuntimeService;
  images: ImageManager;
  imageMap?: ImageMap | undefined;
  seccompDefault?: boolean | undefined;
  volumes: VolumeManager;
  os: NodeOs;
  killer: Killer;
  nodeInfo(): NodeInfo;
  isolationError(pod: Pod, container: Container): StartError | undefined;
  environment(pod: Pod, container: Container, podIp: string): Promise<{ key: string; value: string }[]>;
  /** The pod's imagePullSecrets, skipping missing ones. */
  pullSecrets(pod: Pod): Promise<Secret[]>;
  events(pod: Pod, container: Container): ContainerEvents;
}

export interface StartRequest {
  pod: Pod;
  container: Container;
  sandboxId: string;
  podIp: string;
  restartCount: number;
  hooks: HookContext;
  /** Aborted when pod termination is requested. */
  ending: AbortSignal;
}

/** Resolves with the container ID. Rejects with StartError, or with any error once the pod is terminating. */
export async function startContainer(starter: Starter, context: CallContext, request: StartRequest): Promise<string> {
  const { pod, container, restartCount, ending } = request;
  const { service, os } = starter;
  const recordEvent = starter.events(pod, container);
  const events: ContainerEvents = (...words) => {
    if (!ending.aborted) recordEvent(...words);
  };
  const applyImageMap = (image = '') => mappedImage(starter.imageMap, image) ?? image;
  const pullWarnings = new Set<string>();

  try {
    const credentials = async (image: string) => {
      const secrets = await starter.pullSecrets(pod);
      for (const message of secretTypeWarnings(secrets, image)) pullWarnings.add(message);
      return pullCredentials(secrets, image);
    };
    const calls: ImageCalls = {
      credentials,
      pullImage: async (image, progress, onWait) => {
        ending.throwIfAborted();
        return service.pullImage(context, image, { credentials: await credentials(image), progress, onWait });
      },
      imageStatus: (image) => service.runtime.imageStatus(image),
    };
    for (const wanted of imagesOf(pod, container)) {
      const image = applyImageMap(wanted.image);
      if (image && image !== wanted.image)
        events('Normal', 'ImageMapped', `The cluster's image map replaces "${wanted.image}" with "${image}"`);
      const present = starter.images.ensureImageExists(pod, { ...wanted, image }, calls, events);
      // A pull that fails after its pod is gone must not leak a backoff entry.
      void present.catch(() => {
        if (ending.aborted) starter.images.forget(pod.metadata.uid ?? '');
      });
      await abortable(present, ending);
    }
  } catch (error) {
    if (error instanceof StartError && !error.repeated) events('Warning', 'Failed', `Error: ${error.reason}`);
    throw error;
  }

  const unsupported = starter.isolationError(pod, container);
  if (unsupported) throw failed(events, unsupported.reason, unsupported.message);

  let config: ReturnType<typeof containerConfig>;
  let image: Image | undefined;
  try {
    image = await service.runtime.imageStatus(applyImageMap(container.image));
    verifyRunAsNonRoot(pod, container, image);
    const envs = await starter.environment(pod, container, request.podIp);
    const mounts = await starter.volumes.mountsFor(pod, container, envs);
    const terminationFile = await makeTerminationFile(os, pod, container, restartCount);
    config = containerConfig({
      pod,
      container,
      restartCount,
      envs,
      mounts,
      terminationFile,
      nodeMemoryBytes: starter.nodeInfo().memoryBytes,
      seccompDefault: starter.seccompDefault,
      targetId: await targetOf(starter, pod, container),
    });
    config.image = applyImageMap(config.image);
    for (const mount of config.mounts) if (mount.image) mount.image.reference = applyImageMap(mount.image.reference);
  } catch (error) {
    throw failed(events, 'CreateContainerConfigError', messageOf(error));
  }

  if (image?.local)
    events(
      'Normal',
      localImageReason,
      `Image "${config.image}" was built or loaded here. On a real cluster, push it to a registry or load it onto the nodes`,
    );

  ending.throwIfAborted();
  let id: string;
  try {
    id = await service.createContainer(context, request.sandboxId, config);
  } catch (error) {
    throw failed(events, 'CreateContainerError', messageOf(error));
  }
  events('Normal', 'Created', 'Container created');
  const { runtime } = service;
  if ((await runtime.containerStatus(id).catch(() => undefined))?.emulated)
    events('Normal', 'Emulated', 'The container is built for linux/amd64 and runs under QEMU, so it is slow to start');
  const warnings = [
    ...pullWarnings,
    ...(await findPortabilityWarnings(runtime, id, { pod, container, config, image })),
  ];

  try {
    await service.startContainer(context, id, container.name, {
      runsToCompletion: runsToCompletion(pod, container),
      kind: kindOf(pod, container),
      signal: ending,
      recordEvent: (reason, message) => events('Normal', reason, message),
    });
  } catch (error) {
    throw failed(events, 'RunContainerError', messageOf(error));
  }
  events('Normal', 'Started', 'Container started');
  if (warnings.length > 0)
    // Rejects when the pod ends or the container is removed.
    reportPortabilityWarnings({ runtime, clock: starter.clock, events }, id, warnings, ending).catch(() => {});

  const postStart = container.lifecycle?.postStart;
  if (postStart) {
    try {
      await abortable(runHook(request.hooks, container, id, postStart, postStartTimeoutSeconds, events), ending);
    } catch (error) {
      ending.throwIfAborted(); // Pod termination will stop the container.
      events('Warning', 'FailedPostStartHook', 'PostStartHook failed');
      const status = await service.runtime.containerStatus(id).catch(() => undefined);
      if (status)
        await killContainer({ ...starter.killer, hooks: request.hooks }, context, status, {
          pod,
          message: 'FailedPostStartHook',
        }).catch((cause) => {
          const fields = { err: messageOf(cause), pod: podKey(pod), containerName: container.name };
          starter.killer.log?.('E', 'kuberuntime_container.go', 'Failed to kill container', fields);
        });
      throw new StartError('PostStartHookError', `PostStartHookError: ${rpcMessage(error)}`);
    }
  }
  return id;
}

function kindOf({ spec }: Pod, { name, restartPolicy }: Container): NonNullable<StartOptions['kind']> {
  if (spec?.initContainers?.some((each) => each.name === name)) return restartPolicy === 'Always' ? 'sidecar' : 'init';
  return spec?.ephemeralContainers?.some((each) => each.name === name) ? 'ephemeral' : 'regular';
}

/** True for init containers other than sidecars, and for regular containers that are not restarted after success. */
function runsToCompletion(pod: Pod, container: Container): boolean {
  const kind = kindOf(pod, container);
  if (kind !== 'regular') return kind === 'init';
  return (container.restartPolicy ?? pod.spec?.restartPolicy ?? 'Always') !== 'Always';
}

/** Resolves an ephemeral container's targetContainerName to a container ID. */
async function targetOf({ service }: Starter, pod: Pod, container: Container): Promise<string | undefined> {
  const { targetContainerName } = container as EphemeralContainer;
  if (!targetContainerName) return undefined;
  const found = (await service.runtime.listContainers()).find(
    ({ state, labels, metadata }) =>
      state === 'running' && labels[podUidLabel] === pod.metadata.uid && metadata.name === targetContainerName,
  );
  if (!found) throw new Error(`unable to find target container ${JSON.stringify(targetContainerName)}`);
  return found.id;
}

function failed(events: ContainerEvents, reason: string, message: string): StartError {
  events('Warning', 'Failed', `Error: ${message}`);
  return new StartError(reason, message);
}

/** Creates the empty file that is mounted at terminationMessagePath. */
async function makeTerminationFile(
  os: NodeOs,
  pod: Pod,
  container: Container,
  restartCount: number,
): Promise<string | undefined> {
  if (container.terminationMessagePath === '') return undefined;
  const directory = await os.volumePath(pod.metadata.uid ?? '', `termination-log.${container.name}.${restartCount}`);
  await os.writeVolume(directory, [{ path: 'termination-log', content: new Uint8Array(), mode: 0o666 }]);
  return `${directory}/termination-log`;
}
