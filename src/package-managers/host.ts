// Declares what the package services need from the node that runs them.

import type { Clock } from '../base/env/clock.ts';
import type { BlobStore } from '../nodes/image-store/blob-cache.ts';
import type { Bytes } from '../nodes/image-store/file-tree.ts';
import type { ImageStore } from '../nodes/image-store/image-store.ts';
import type { OutboundFetch } from '../nodes/image-store/outbound-fetch.ts';

/** The files that the page shares with the guest. */
interface GuestFiles {
  unpack(folder: string, archive: Bytes): Promise<unknown>;
}

export interface PackageSources {
  /** If omitted, only bundled and cached packages are available. */
  fetch?: OutboundFetch | undefined;
  cache?: BlobStore | undefined;
  /** Called when a host first responds to this node. */
  onContact?(host: string): void;
}

export interface PackageHost extends PackageSources {
  clock: Clock;
  machine: { files: GuestFiles };
  images: ImageStore;
  /** Whether a step of an image build is running on the node. Requests do not say which container sent them. */
  isBuilding?(): boolean;
}
