// Remembers the files that `docker build` copied into an image, so that a diagnosis can tell that they were edited.
// The record lasts until the page is reloaded.

import { digestOf } from '../../../nodes/image-store/bundled-registry.ts';

export interface Build {
  imageId: string;
  /** Builds it again, from any directory. Undefined if it may contain a credential. */
  command: string | undefined;
  /** The files' contents, by absolute path. */
  files: Map<string, Uint8Array>;
  read(path: string): Promise<Uint8Array | undefined>;
}

const digest = (data: Uint8Array) => digestOf(new Uint8Array(data));

/** By directory. Only the last build counts: earlier images are older than their sources on purpose. */
const builds = new Map<string, Omit<Build, 'files'> & { sources: { path: string; digest: string }[] }>();

export async function recordBuild(directory: string, { files, ...build }: Build): Promise<void> {
  const sources = await Promise.all([...files].map(async ([path, data]) => ({ path, digest: await digest(data) })));
  builds.set(directory, { ...build, sources });
}

export async function editedSource(imageId: string): Promise<{ path: string; command: Build['command'] } | undefined> {
  const build = [...builds.values()].findLast((each) => each.imageId === imageId);
  if (!build) return undefined;
  for (const { path, digest: before } of build.sources) {
    const data = await build.read(path).catch(() => undefined);
    if (data && (await digest(data)) !== before) return { path, command: build.command };
  }
  return undefined;
}
