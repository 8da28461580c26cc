// Chooses what `apt-get install` adds to a container: a course's packages first, then bundled ones, then Debian's archive.

import { buildWithDocker } from '../../kubernetes/api/docker-nodes.ts';
import { addToCourse } from '../mirror/unavailable.ts';
import { type Client, isUnreachable, limits } from '../mirror/upstream.ts';
import { checkSizes, type DebianArchive, type Repository, tooLarge, totalSize } from './archive.ts';
import { type FindFile, openBundle } from './bundle.ts';
import { field, type PackageIndex, sizeField } from './deb.ts';
import { debianLimits, UnpackBudget } from './limits.ts';
import { imagePackages, implied, markersOf, omitted, substituteFor } from './names.ts';
import { recordDirectory } from './placement.ts';
import { type Unpacked, unpack } from './unpack.ts';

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

interface Container {
  isInstalled(name: string): boolean;
  isInImage(name: string): boolean;
}

/** The stanzas of the packages to unpack. Throws if they exceed a limit. */
function plan(index: PackageIndex, wanted: Wanted[], { isInstalled, isInImage }: Container): string[] {
  const stanzasFor = (these: Wanted[]) => resolve(index, these, isInstalled).map((name) => index.get(name));
  const stanzas = stanzasFor(wanted);
  const total = totalSize(stanzas, isInImage);
  const hasLargeFile = stanzas.some((each) => sizeField(each, 'Size') > limits.fileBytes);
  if (total <= debianLimits.installedBytes && !hasLargeFile) return stanzas;

  // Splitting the command helps only if each package fits by itself.
  for (const each of wanted) checkSizes(stanzasFor([each]), isInImage);
  const advice = `Install them with several commands, in a Dockerfile each in its own RUN step, or ${buildWithDocker}.`;
  throw new Error(`${tooLarge(`these ${wanted.length} packages need`, total)}\n${advice}`);
}

/** `existing` has the container's paths, without the links to BusyBox. */
export async function install(wanted: Wanted[], existing: ReadonlySet<string>, sources: Sources, client: Client) {
  const packages: Unpacked[] = [];
  const added = new Set<string>();
  const add = (unpacked: Unpacked) => {
    packages.push(unpacked);
    added.add(unpacked.name);
  };
  const isInstalled = (name: string) => existing.has(`${recordDirectory}/${name}`) || added.has(name);
  const container = { isInstalled, isInImage: imagePackages(existing) };
  const budget = new UnpackBudget();
  const addFrom = async (repository: Repository, these: Wanted[]) => {
    const stanzas = plan(repository.index, these, container);
    for (const each of await unpack(repository, stanzas, budget)) add(each);
  };

  const isPresent = ({ name, version }: Wanted) =>
    !version && (isInstalled(name) || markersOf(name).some((path) => existing.has(path)));
  const present = wanted.filter(isPresent);
  const missing = wanted.filter((each) => !isPresent(each));
  if (missing.length === 0) return { present, packages };

  const { selections, course, unpack: unpackBundled } = await openBundle(sources.bundled);
  const isInCourse = (each: Wanted) => offers(course.index, each);
  await addFrom(course, missing.filter(isInCourse));

  const remote: Wanted[] = [];
  for (const each of missing.filter((one) => !isInCourse(one))) {
    const selection = selections.get(each.name);
    if (!selection || !fits(each, selection.version)) remote.push(each);
    else if (!isInstalled(each.name)) add(await unpackBundled(each.name, existing));
  }
  if (remote.length === 0) return { present, packages };

  const repository = await sources.archive.open(client).catch((error) => {
    const hasProgram = (name: string) => existing.has(`bin/${name}`) || existing.has(`usr/bin/${name}`);
    const needed = remote.find(({ name, version }) => version || !hasProgram(substituteFor(name)));
    if (!needed) {
      for (const { name } of remote) client.note(skippedNote(name));
      return undefined;
    }

    throw isUnreachable(error) ? unavailable(needed, selections.keys()) : error;
  });
  if (!repository) return { present, packages };

  // Offline, the index may be cached although the packages are not.
  await addFrom(repository, remote).catch((error) => {
    if (!isUnreachable(error)) throw error;
    const names = remote.map(({ name }) => name).join(' ');
    throw new Error(`Failed to fetch ${names}: ${error.message}\n${offlineAdvice}`);
  });
  return { present, packages };
}

const offlineAdvice = `Run Drydock with its local server (npm start or drydock) and internet access, or ${addToCourse}.`;

function unavailable({ name, version }: Wanted, bundled: Iterable<string>): Error {
  const spec = version ? `${name}=${version}` : name;
  const lines = [
    `Unable to locate package ${spec}`,
    "It is neither bundled nor among the course's packages, and Debian's mirror is unreachable.",
    offlineAdvice,
    `Bundled packages: ${[...bundled].join(' ')}`,
  ];
  return new Error(lines.join('\n'));
}

function skippedNote(name: string): string {
  const note = `skipped ${name}, which is not bundled: many images work without it`;
  return name === 'vim' ? `${note}. vim-tiny is bundled` : note;
}
