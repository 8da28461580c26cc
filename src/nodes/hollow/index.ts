// A node without processes, for simulation, scale and browsers that cannot run Linux nodes. It reports osImage "Hollow
// node (no Linux)" and containerRuntimeVersion "hollow://1.0.0", and errors from exec, attach and port-forward give
// that reason. Hosted containers need no process, so they do run.

import type { Env } from '../../base/env/env.ts';
import { FileStore } from '../../kubernetes/cri/file-store.ts';
import type { NodeOs } from '../../kubernetes/cri/node-os.ts';
import type { ContainerRuntime } from '../../kubernetes/cri/runtime.ts';
import { HollowFiles } from './files.ts';
import type { HostingOptions } from './hosting.ts';
import { type HollowImage, HollowImages } from './images.ts';
import { type HollowCapacity, HollowOs } from './os.ts';
import { HollowRuntime } from './runtime.ts';
import { tunnelHost } from './tunnel-host.ts';
import type { UnknownProgramPolicy } from './unknown-programs.ts';

const gibibyte = 2 ** 30;

export interface HollowNodeOptions {
  /** The images that can be pulled; others get a registry's error. Default: every well-formed reference. */
  images?: (string | HollowImage)[];
  /** Default 4 cores, 8 GiB of memory, 100 GiB of disk. */
  capacity?: Partial<HollowCapacity>;
  /** Default: wait. */
  unknownPrograms?: UnknownProgramPolicy | undefined;
  /** If omitted, hosted containers are simulated like any other. */
  hosting?: HostingOptions;
}

export interface HollowNode {
  runtime: ContainerRuntime &
    Pick<HollowRuntime, 'isServing' | 'servingPods' | 'onServingChange' | 'snapshot' | 'restore'>;
  os: NodeOs & { readonly nftables: string };
  /** Simulates a power cycle: all containers exit and the boot ID changes. */
  reboot(): void;
  stop(): void;
}

export function createHollowNode(env: Env, options: HollowNodeOptions = {}): HollowNode {
  const images = options.images?.map((image) => (typeof image === 'string' ? { name: image } : image));
  const files = new HollowFiles(new FileStore(env));
  const runtime = new HollowRuntime(
    env,
    new HollowImages(images),
    files,
    options.unknownPrograms ?? 'wait',
    options.hosting,
  );
  const os = new HollowOs(env, runtime, files, {
    cpu: 4,
    memoryBytes: 8 * gibibyte,
    ephemeralStorageBytes: 100 * gibibyte,
    ...options.capacity,
  });
  const { hosting } = runtime;
  const tunnel =
    hosting &&
    env.network.serve(tunnelHost(env.name), async (request) => (await hosting.load()).network.serve(request));
  return {
    runtime,
    os,
    stop() {
      tunnel?.close();
      runtime.stopHosted();
    },
    reboot() {
      runtime.reboot();
      os.reboot();
    },
  };
}
