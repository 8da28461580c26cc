// Resolves a course's packages with the real pip and npm, or from Debian's index.
// They become a further layer of the bundled packages' image.

import { realNow } from '../../../base/env/scaled-clock.ts';
import { createMemoryDisks } from '../../../base/env/simulated/memory-disk.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Course } from '../../../lessons/courses/format.ts';
import { courseError } from '../../../lessons/courses/yaml-reader.ts';
import type { LessonError } from '../../../lessons/format/lesson-error.ts';
import { BundledRegistry, digestOf } from '../../../nodes/image-store/bundled-registry.ts';
import { type Bytes, type Entry, fileEntry, packEntries, readEntries } from '../../../nodes/image-store/file-tree.ts';
import { encodeJson } from '../../../nodes/image-store/image-archive.ts';
import { PackageCache } from '../../../package-managers/mirror/cache.ts';
import { npmName, tarballUrl } from '../../../package-managers/npm/registry.ts';
import { readTarball } from '../../../package-managers/npm/tarball.ts';
import { normalizeName } from '../../../package-managers/pip-index/files.ts';
import { type BuilderOptions, buildImage } from './builder.ts';
import { cachedImage, type ImageContent } from './cache.ts';
import { downloadDebs } from './debian-packages.ts';
import type { CourseImage, SiteImages } from './site-images.ts';

type Packages = Course['packages'];

interface Tool {
  /** Captures the name. Options, paths and URLs do not match. */
  pattern: RegExp;
  example: string;
  /** The image of the bundled packages. */
  image: string;
  download(specs: string[], options: BuilderOptions): Promise<Entry[]>;
}

/** A command that runs in a build. */
interface Installer {
  base: string;
  command: string[];
  /** What the command writes in its working directory. */
  output: string;
  /** The files for the mirror, without those that are bundled. */
  collect(output: Entry[], downloads: PackageCache): Promise<Entry[]>;
}

interface LockedPackage {
  name?: string;
  version: string;
  integrity: string;
  hasInstallScript?: boolean;
}

const parseJson = (data: Uint8Array | undefined) => JSON.parse(new TextDecoder().decode(data));

async function collectTarballs([lockFile]: Entry[], downloads: PackageCache): Promise<Entry[]> {
  const files: Entry[] = [];
  for (const [path, locked] of Object.entries<LockedPackage>(parseJson(lockFile?.data).packages)) {
    const { name = path.replace(/.*node_modules\//, ''), version, integrity, hasInstallScript } = locked;
    // Not downloaded: packages that are bundled, inside another one, or optional and for another platform.
    if (!integrity) continue;
    const tarball = (await downloads.get(tarballUrl(name, version)))?.bytes;
    if (!tarball) continue;
    const entries = await readTarball(tarball);
    const packageJson = entries.find(({ header }) => header.name === 'package.json');
    const own = parseJson(packageJson?.data);
    const manifest = { ...own, name, version, hasInstallScript, dist: { integrity } };
    files.push(
      fileEntry(`${name}@${version}.tgz`, tarball),
      fileEntry(`${name}@${version}.json`, encodeJson([manifest])),
    );
  }
  return files;
}

/** The build tag in the file names of the bundled wheels. */
const bundledWheelTag = '-1debian-';

const tools: Record<keyof Packages, Tool> = {
  python: {
    pattern: /^([a-z\d][\w.-]*) *(\[[\w ,.-]*\])? *([<>=!~][\w .*+,<>=!~-]+)?$/i,
    example: 'humanize==4.9.0',
    image: 'python-packages',
    download: download.bind(null, {
      base: 'python',
      // A source distribution is built here, so students need none of its build dependencies.
      command: ['pip', 'wheel'],
      output: '*.whl',
      collect: async (wheels) => wheels.filter(({ header }) => !header.name.includes(bundledWheelTag)),
    }),
  },
  npm: {
    pattern: new RegExp(`^(${npmName})(@[\\w .*+<>=^~|-]+)?$`),
    example: 'dayjs@1.11.10',
    image: 'npm-packages',
    download: download.bind(null, {
      base: 'node',
      command: ['npm', 'install'],
      output: 'package-lock.json',
      collect: collectTarballs,
    }),
  },
  apt: {
    pattern: /^([a-z\d][a-z\d+.-]+)(=[\w.+~:*-]+)?$/,
    example: 'git',
    image: 'debian-packages',
    download: downloadDebs,
  },
};

const kinds = ['python', 'npm', 'apt'] as const;

export function* packageErrors(packages: Packages): Generator<LessonError> {
  for (const kind of kinds)
    for (const { name, line } of packages[kind])
      if (!tools[kind].pattern.test(name))
        yield courseError(line, `invalid package "${name}": write a name and version, as in ${tools[kind].example}`);
}

/** Packages are resolved together, except that each further version of one needs another installation. */
function groupsOf({ pattern }: Tool, packages: Packages['npm']): string[][] {
  const groups: Map<string, string>[] = [];
  for (const { name: spec } of packages) {
    const name = normalizeName(pattern.exec(spec)?.[1] ?? '');
    const group = groups.find((each) => !each.has(name));
    if (group) group.set(name, spec);
    else groups.push(new Map([[name, spec]]));
  }
  return groups.map((group) => [...group.values()].sort());
}

/** A command's output in the build log, after the step number and the elapsed time. */
const stepOutput = /^ *#\d+ [\d.]+ (?<text>.*)/;

async function download(tool: Installer, specs: string[], options: BuilderOptions): Promise<Entry[]> {
  const dockerfile = `FROM ${tool.base}
WORKDIR /packages
RUN ${JSON.stringify([...tool.command, ...specs])}
FROM scratch
COPY --from=0 /packages/${tool.output} /`;
  options.print(`Downloading ${specs.join(', ')}`);
  const downloads = createMemoryDisks().open('packages');
  // Only the tool's own output: the teacher did not write this Dockerfile.
  const print = (line: string) => {
    const text = stepOutput.exec(line)?.groups?.['text'];
    if (text) options.print(`  ${text}`);
  };
  const { layers } = await buildImage({ dockerfile, entries: [] }, { ...options, print, downloads });
  return tool.collect(await readEntries(layers[0] as Bytes), new PackageCache(downloads, { now: realNow }));
}

async function withLayer(site: SiteImages, digest: string, layer: Bytes): Promise<ImageContent> {
  const registry = new BundledRegistry(site.fetch);
  const manifest = await registry.manifest(digest);
  const config = await registry.config(manifest.config.digest);
  config.rootfs.diff_ids.push(await digestOf(layer));
  const layers = await Promise.all(manifest.layers.map((each) => registry.blob(each.digest)));
  return { config: encodeJson(config), layers: [...layers, layer] };
}

/** The images that replace those of the bundled packages, by name. The lists must have no `packageErrors`. */
export async function packageImages(packages: Packages, options: BuilderOptions): Promise<Map<string, CourseImage>> {
  const { site } = options;
  const images = new Map<string, CourseImage>();
  for (const kind of kinds) {
    if (packages[kind].length === 0) continue;
    // Debian has one version of each package, and they share one index.
    const groups =
      kind === 'apt' ? [packages.apt.map(({ name }) => name).sort()] : groupsOf(tools[kind], packages[kind]);
    const name = `drydock.dev/${tools[kind].image}`;
    const bundled = site.digestOf(name);
    if (!bundled) throw new Error(`the bundled ${kind} packages are not built yet: npm run image && npm run build`);
    const image = cachedImage(site, [bundled, JSON.stringify(groups)], async () => {
      const files = new Map<string, Entry>();
      for (const specs of groups)
        for (const file of await tools[kind].download(specs, options)) files.set(file.header.name, file);
      return withLayer(site, bundled, await packEntries(files.values()));
    });
    const fail = (error: unknown) =>
      Promise.reject(courseError(packages[kind][0]!.line, `${kind} packages: ${messageOf(error)}`));
    images.set(name, await image.catch(fail));
  }
  return images;
}
