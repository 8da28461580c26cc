// Assembles a node's package services. The tools and the bundled packages are images, downloaded on first use.
// A course adds its packages as a further layer.

import { messageOf } from '../base/lib/errors.ts';
import { getOrInsert } from '../base/lib/maps.ts';
import { type Bytes, type Entry, FileTree, packEntries, readEntries } from '../nodes/image-store/file-tree.ts';
import { DebianArchive } from './apt/archive.ts';
import type { FindFile } from './apt/bundle.ts';
import { runPackageCommand } from './apt/command.ts';
import { debianWheel } from './apt/wheels.ts';
import { PackageControl } from './control.ts';
import type { PackageHost } from './host.ts';
import { PackageMirror, respondWith } from './mirror/mirror.ts';
import { Upstream } from './mirror/upstream.ts';
import { NpmRegistry } from './npm/registry.ts';
import { type Bundle, PythonIndex } from './pip-index/package-index.ts';

export type PackageServer = ReturnType<typeof createPackageServer>;

/** `toolsFolder` is in the machine's shared files. */
export function createPackageServer(host: PackageHost, toolsFolder: string) {
  async function open(name: string) {
    const { choice, source } = await host.images.open(`drydock.dev/${name}`);
    return { source, ...(await source.manifest(choice.descriptor.digest)) };
  }

  /** Calls `use` once for each image, with the files of its layers and its working directory. */
  const withImage = <T>(use: (files: Entry[], directory: string, name: string) => Promise<T>) =>
    once(async (name) => {
      const { source, layers, config } = await open(name);
      const directory = (await source.config(config.digest)).config?.WorkingDir ?? '';
      const files = await Promise.all(layers.map(async ({ digest }) => readEntries(await source.blob(digest))));
      return use(files.flat(), directory, name);
    });

  const openOnce = once(open);
  const debianLayer = once(async (digest) => {
    const { source } = await openOnce('debian-packages');
    const entries = await readEntries(await source.blob(digest));
    return new Map(entries.map((entry) => [entry.header.name, entry]));
  });
  // The lower layers of this image are large, and only some packages need them.
  const bundled: FindFile = async (path) => {
    const { layers } = await openOnce('debian-packages');
    for (const { digest } of layers.toReversed()) {
      const entry = (await debianLayer(digest)).get(path);
      if (entry) return entry;
    }
    return undefined;
  };

  const installTool = withImage(async (files, directory, name) => {
    const entries = new FileTree().apply(files).below(directory.slice(1));
    for (const { header } of entries) header.name = header.name.slice(directory.length);
    await host.machine.files.unpack(`${toolsFolder}/${name}`, await packEntries(entries));
  });
  const filesOf = withImage(async (files) => new Map(files.map(({ header, data }) => [header.name, data as Bytes])));

  /** A bundle that cannot be downloaded counts as empty, with a note to the client. */
  function bundle(name: string): Bundle {
    return async (client) => {
      try {
        return await filesOf(name);
      } catch (error) {
        client.note(messageOf(error));
        return new Map();
      }
    };
  }

  const upstream = new Upstream(host.clock, host);
  const npm = new NpmRegistry(upstream, bundle('npm-packages'));
  const archive = new DebianArchive(upstream);
  const python = new PythonIndex(upstream, bundle('python-packages'), bundle('python-extras'), (project, client) =>
    debianWheel(archive, project, client),
  );
  const control = new PackageControl(npm, installTool);

  async function respondToApt({ body, signal }: RequestInit): Promise<Response> {
    const report = await new Response(body).text();
    return respondWith(
      await runPackageCommand(
        report,
        { archive, bundled },
        signal ?? new AbortController().signal,
        host.isBuilding?.(),
      ),
    );
  }
  return {
    mirror: new PackageMirror(python, npm),
    control: {
      respond: (target: string, init: RequestInit) =>
        target === '/apt' ? respondToApt(init) : control.respond(target, init),
    },
  };
}

/** Calls `load` once for each key. A failure is not cached. */
function once<T>(load: (key: string) => Promise<T>) {
  const results = new Map<string, Promise<T>>();
  return (key: string) =>
    getOrInsert(results, key, () =>
      load(key).catch((error) => {
        results.delete(key);
        throw new Error(`${key} could not be downloaded from Drydock's site: ${messageOf(error)}`);
      }),
    );
}
