// Declares what the builder needs from the daemon that runs it: options, images, a build cache and containers for RUN.

import type { Clock } from '../../base/env/clock.ts';
import type { Credentials } from '../../kubernetes/cri/runtime.ts';
import type { Descriptor } from '../image-store/bundled-registry.ts';
import type { Bytes, Entry, FileTree } from '../image-store/file-tree.ts';
import type { OciImage } from '../image-store/oci-image.ts';

/** The options that determine which image is built. */
export interface SolveOptions {
  dockerfile: string;
  filename: string;
  args: Record<string, string>;
  labels: Record<string, string>;
  target?: string;
  noCache?: boolean;
  pull?: boolean;
  /** Credentials, by registry host. */
  logins?: Record<string, Credentials>;
  /** Short names also match images in localhost/. */
  podman?: boolean;
}

/** Mounts the entry named "source" for the lifetime of a container. */
export interface TemporaryMount {
  target: string;
  entries: Entry[];
  readonly: boolean;
}

export interface RunStep {
  image: OciImage;
  tree: FileTree;
  command: string[];
  env: string[];
  mounts: TemporaryMount[];
  print(line: string): Promise<void>;
  signal: AbortSignal;
}

export interface BuildHost {
  images: BuildImages;
  clock: Pick<Clock, 'now'>;
  context: FileTree;
  runStep(step: RunStep): Promise<Entry[]>;
  print(text: string): Promise<void>;
  /** Prints even in a quiet build. */
  warn(text: string): Promise<void>;
  signal: AbortSignal;
}

export interface CachedStep {
  key: string;
  layer: Descriptor;
  created: string;
}

interface BaseImage extends OciImage {
  /** Says what was pulled instead of the requested image. */
  note?: string | undefined;
}

export interface BuildImages {
  find(reference: string, podman?: boolean): Promise<BaseImage | undefined>;
  pull(
    reference: string,
    progress: () => Promise<void>,
    logins: SolveOptions['logins'],
    notify: (line: string) => void,
  ): Promise<BaseImage>;
  entriesOf(layer: Descriptor): Promise<Entry[]>;
  cachedStep(key: string): Promise<CachedStep | undefined>;
  cacheStep(key: string, archive: Bytes, created: string): Promise<CachedStep>;
}
