// What a Linux node needs from the services behind apt, npm and pip in its containers. src/package-managers/ implements it.

import type { Clock } from '../../../base/env/clock.ts';
import type { Mount } from '../../../kubernetes/cri/runtime.ts';
import type { ImageConfig } from '../../image-store/bundled-registry.ts';
import type { ImageStore } from '../../image-store/image-store.ts';
import type { Machine } from '../../machine/machine.ts';

/** The parts of the node that the services use. */
export interface PackageNode {
  clock: Clock;
  machine: Pick<Machine, 'agent' | 'files'>;
  images: ImageStore;
}

export interface PackageAccess {
  /** How many steps of image builds are running. */
  buildSteps: number;
  /** What a container mounts besides `mounts`. */
  mountsFor(image: ImageConfig, mounts: readonly Mount[]): Promise<Mount[]>;
  openMirror(): Promise<void>;
  /** Removes and returns the lines that the mirror has to report to a client. */
  takeNotes(ip: string): string[];
  clearCache(): Promise<void>;
}
