// Chooses what `apt-get install` adds to a container: a course's packages first, then bundled ones, then Debian's archive.

import { type Client, MirrorError } from '../mirror/upstream.ts';
import { type DebianArchive, type Repository, type Unpacked, unpack } from './archive.ts';
import { type FindFile, openBundle } from './bundle.ts';
import { field, type PackageIndex } from './deb.ts';
import { implied, markersOf, omitted, substituteFor } from './names.ts';
import { recordDirectory } from './placement.ts';

export interface Sources {
  archive: DebianArchive;
  bundled: FindFile;
}

export interface Wanted {
  name: string;
  /** May end in "*". */
  version?: string | undefined;
}

function fits({ version }: Wanted, available: string): boolean {
  if (!version) return true;
  if (version.endsWith('*')) return available.startsWith(version.slice(0, -1));
  return available === version;
}

const offers = (index: PackageIndex, wanted: Wanted) =>
  index.candidates(wanted.name).some((name) => fits(wanted, field(index.get(name), 'Version')));

/** The real package for a name, which may be virtual. */
function candidate(index: PackageIndex, wanted: Wanted): string {
  const [name, ...others] = index.candidates(wanted.name);
  if (!name) throw new Error(`Unable to locate package ${wanted.name}`);
  if (others.length > 0) {
    throw new Error(
      `Package '${wanted.name}' has no installation candidate\nChoose one of: ${name} ${others.join(' ')}`,
    );
  }
  const version = field(index.get(name), 'Version');
  if (fits(wanted, version)) return name;
  throw new Error(`Version '${wanted.version}' for '${name}' was not found\nDebian 13 has ${name}=${version}`);
}

/** The packages with their dependencies, except those that are installed. */
export function resolve(index: PackageIndex, wanted: Wanted[], isInstalled = (_: string) => false): string[] {
  const complete = (names: string[]) => index.withDependencies(names, (name) => omitted.has(name) || isInstalled(name));
  const declared = complete(wanted.map((each) => candidate(index, each)));
  const all = complete([...declared, ...declared.flatMap((name) => implied.get(name) ?? [])]);
  return all.filter((name) => !isInstalled(name));
}

/** `existing` has the container's paths, without the links to BusyBox. */
export async function install(wanted: Wanted[], existing: ReadonlySet<string>, sources: Sources, client: Client) {
  const packages: Unpacked[] = [];
  const isInstalled = (name: string) =>
    existing.has(`${recordDirectory}/${name}`) || packages.some((each) => each.name === name);
  const addFrom = async (repository: Repository, these: Wanted[]) => {
    const names = resolve(repository.index, these, isInstalled);
    packages.push(...(await unpack(repository, names)));
  };

  const present = wanted.filter(
    ({ name, version }) => !version && (isInstalled(name) || markersOf(name).some((path) => existing.has(path))),
  );
  const missing = wanted.filter((each) => !present.includes(each));
  if (missing.length === 0) return { present, packages };

  const { selections, course, unpack: unpackBundled } = await openBundle(sources.bundled);
  const inCourse = missing.filter((each) => offers(course.index, each));
  await addFrom(course, inCourse);

  const remote: Wanted[] = [];
  for (const each of missing.filter((one) => !inCourse.includes(one))) {
    const selection = selections.get(each.name);
    if (!selection || !fits(each, selection.version)) remote.push(each);
    else if (!isInstalled(each.name)) packages.push(await unpackBundled(each.name, existing));
  }
  if (remote.length === 0) return { present, packages };

  const repository = await sources.archive.open(client).catch((error) => {
    const hasProgram = (name: string) => existing.has(`bin/${name}`) || existing.has(`usr/bin/${name}`);
    const needed = remote.find(({ name, version }) => version || !hasProgram(substituteFor(name)));
    if (!needed) {
      for (const { name } of remote) client.note(skippedNote(name));
      return undefined;
    }

    const isUnreachable = error instanceof MirrorError && error.status === 504;
    if (!isUnreachable) throw error;
    const bundledNames = [...selections.keys()].join(' ');
    throw new Error(
      `Unable to locate package ${needed.name}\nBundled packages: ${bundledNames}\nOthers need Drydock's local server and the internet, or an entry under "packages" in the course.`,
    );
  });
  if (repository) await addFrom(repository, remote);
  return { present, packages };
}

function skippedNote(name: string): string {
  const note = `skipped ${name}, which is not bundled: many images work without it`;
  return name === 'vim' ? `${note}. vim-tiny is bundled` : note;
}
