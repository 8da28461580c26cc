// Chooses the versions and the layout that npm 10 would, starting from the lock file if there is one, or declines.
// The order of the steps decides the layout, so it is npm's. test/bench/npm-resolver.ts compares the two.

import { getOrInsert } from '../../base/lib/maps.ts';
import { MirrorError } from '../mirror/upstream.ts';
import { assume, type PackageJson } from './invocation.ts';
import { checkPackageCount } from './limits.ts';
import { fitsPlatform, type Locked, type LockedTree, parentPath, splitPath } from './lock.ts';
import { canReplace, place } from './placement.ts';
import { DepsQueue } from './queue.ts';
import type { Manifest, Packument } from './registry.ts';
import { compareNames, type Dependency, Package } from './tree.ts';
import { pickVersion, type Spec } from './versions.ts';

/** npm would fail too: the registry lacks the version or, with a `failure`, did not list the package. */
export class UnavailableError extends Error {
  readonly spec: Spec;
  readonly failure: MirrorError | undefined;

  constructor(spec: Spec, failure?: MirrorError) {
    super(`${spec.name}@${spec.value} is unavailable`);
    this.spec = spec;
    this.failure = failure;
  }
}

/** Ends a resolution in which packages keep replacing each other. */
const maxLookups = 20_000;

const ignoreUnavailable = (error: unknown) => (error instanceof UnavailableError ? undefined : Promise.reject(error));

/** The project and the packages that it reaches through the dependencies that `follows` selects. */
function reachedFrom(root: Package, follows: (dependency: Dependency) => boolean = () => true): Set<Package> {
  const found = new Set([root]);
  for (const { dependencies } of found) {
    for (const each of dependencies.values()) {
      const { to } = each;
      if (to && follows(each)) found.add(to);
    }
  }
  return found;
}

function removeExtraneous(root: Package): void {
  const used = reachedFrom(root);
  for (const each of root.descendants) {
    if (!used.has(each)) each.remove();
  }
}

/** npm does not install a missing optional peer. */
const needsRelease = ({ to, isMet, section }: Dependency) => (to ? !isMet : section !== 'optionalPeer');

const isMissingChild = (dependency: Dependency) => !dependency.isPeer && needsRelease(dependency);

/** As `timeSlices` returns it: it yields now and then, and throws once the installation is cancelled. */
type Pause = () => Promise<undefined> | undefined;

interface Choice {
  dependency: Dependency;
  candidate: Package;
}

export class Resolver {
  readonly #list: (name: string) => Promise<Packument>;
  readonly #packuments = new Map<string, Promise<Packument>>();
  readonly #unavailable = new Map<Dependency, UnavailableError>();
  readonly #pause: Pause;
  /** By "NAME@SPECIFIER", since a listing can have thousands of versions. */
  readonly #picked = new Map<string, Manifest | undefined>();
  /** By "NAME@VERSION". */
  readonly #sizes = new Map<string, number | undefined>();
  #lookups = 0;

  constructor(list: (name: string) => Promise<Packument>, pause: Pause) {
    this.#list = list;
    this.#pause = pause;
  }

  /** The unpacked size that the registry lists, if this resolver chose the release. */
  listedSize({ name, version }: Locked): number | undefined {
    return this.#sizes.get(`${name}@${version}`);
  }

  async pick(spec: Spec): Promise<Manifest> {
    await this.#pause();
    this.#lookups++;
    assume(this.#lookups < maxLookups, 'a smaller tree');
    const packument = await this.#packument(spec.name).catch((error) => {
      // Other errors are left to the real npm: a rate limit may be over by the time that it has started.
      if (error instanceof MirrorError && [404, 504].includes(error.status)) throw new UnavailableError(spec, error);
      throw error;
    });
    const manifest = getOrInsert(this.#picked, `${spec.name}@${spec.value}`, () => pickVersion(packument, spec));
    if (!manifest) throw new UnavailableError(spec);
    this.#sizes.set(`${spec.name}@${manifest.version}`, manifest.dist.unpackedSize);
    return manifest;
  }

  /** `requested` are the names on the command line. */
  async resolve(project: PackageJson, requested: string[] = [], locked?: LockedTree): Promise<Package> {
    const root = new Package('', project);
    if (locked) await this.#load(root, locked);
    const explicit = new Set(requested.map((name) => root.dependencies.get(name)));
    const isProblem = (dependency: Dependency) => explicit.has(dependency) || needsRelease(dependency);

    const queue = new DepsQueue();
    queue.push(root);
    for (const each of reachedFrom(root)) {
      await this.#pause();
      if ([...each.dependencies.values()].some(({ isMet }) => !isMet)) queue.push(each);
    }
    this.#prefetch([...root.dependencies.values()].filter(isProblem));

    const seen = new Set<Package>();
    for (let next = queue.pop(); next; next = queue.pop()) {
      await this.#pause();
      if (next.root !== root) continue;
      seen.add(next);
      const problems = [...next.dependencies.values()].filter(isProblem);
      for (const choice of await this.#candidates(next, problems)) {
        await this.#pause();
        assume(next.root === root && choice.candidate.parent, 'packages that stay in the tree');
        for (const each of place({ ...choice, isExplicit: explicit.has(choice.dependency), seen })) {
          queue.push(each);
          // The project may have thousands of dependencies, and they were requested already.
          if (each !== root) this.#prefetch([...each.dependencies.values()].filter(isMissingChild));
        }
      }
    }
    if (locked) removeExtraneous(root);
    await this.#check(root);
    return root;
  }

  async #load(root: Package, locked: LockedTree): Promise<void> {
    const byPath = new Map([['', root]]);
    // A package's path sorts before those of its children.
    for (const [path, entry] of [...locked].sort(([a], [b]) => compareNames(a, b))) {
      await this.#pause();
      const parent = byPath.get(parentPath(path));
      assume(parent, `a package that contains ${path}`);
      byPath.set(path, parent.add(splitPath(path).folder, entry));
    }
  }

  /** Resolves a project's only dependency, keeping everything that it needs inside it. */
  async resolveNested(project: PackageJson, name: string, manifest: Manifest): Promise<Package> {
    const nested = await this.resolve({ ...manifest, devDependencies: {} });
    assume(!nested.descendants.some((each) => each.name === name), 'a package that does not need itself');
    const root = new Package('', project);
    const copy = (from: Package, into: Package): void => {
      for (const child of from.children.values()) copy(child, into.add(child.name, child.manifest));
    };
    copy(nested, root.add(name, manifest));
    return root;
  }

  #packument(name: string): Promise<Packument> {
    if (!this.#packuments.has(name)) checkPackageCount(this.#packuments.size + 1);
    // npm also retries once.
    return getOrInsert(this.#packuments, name, () => this.#list(name).catch(() => this.#list(name)));
  }

  #prefetch(dependencies: Iterable<Dependency>): void {
    for (const { spec } of dependencies) this.#packument(spec.name).catch(() => {});
  }

  /** A release for each of the `problems`, by name. Each is in a scratch copy of `owner`, beside its peers. */
  async #candidates(owner: Package, problems: Dependency[]): Promise<Choice[]> {
    const isProject = !owner.name;
    const found: Choice[] = [];
    let scratch = owner.scratchCopy();
    for (const dependency of problems) {
      // The previous dependency may have brought this one in as its peer.
      let candidate = scratch.children.get(dependency.name);
      if (!candidate || !dependency.accepts(candidate)) {
        if (!dependency.isPeer) scratch = owner.scratchCopy();
        const manifest = await this.pick(dependency.spec).catch((error) => {
          // Any other package may yet be replaced, or turn out to be optional.
          const isRequiredByProject = isProject && !dependency.isOptional;
          if (!(error instanceof UnavailableError) || isRequiredByProject) throw error;
          this.#unavailable.set(dependency, error);
          return undefined;
        });
        if (!manifest) continue;
        candidate = scratch.add(dependency.name, manifest);
        await this.#addPeers(candidate, isProject && dependency.section !== 'optionalPeer');
      }
      found.push({ dependency, candidate });
    }
    return found.sort((a, b) => compareNames(a.dependency.name, b.dependency.name));
  }

  /** Optional peers are included, since they limit where a package fits. With `isStrict`, npm fails on a conflict. */
  async #addPeers(member: Package, isStrict: boolean): Promise<void> {
    const scratch = member.root;
    const peers = [...member.dependencies.values()].filter(({ isPeer }) => isPeer);
    this.#prefetch(peers);
    for (const peer of peers.sort((a, b) => compareNames(a.name, b.name))) {
      assume(member.parent, 'peer dependencies without a cycle');
      const { name, to: current } = peer;
      if (current && peer.isMet) continue;

      const manifest = await this.#pickPeer(peer, scratch);
      const isRequired = isStrict && !peer.isOptional;
      if (manifest) await this.#addPeers(scratch.add(name, manifest), isRequired);

      const hasConflict = peer.to !== undefined && !peer.isMet;
      const mustAgree = current ? isStrict : isRequired;
      if (mustAgree) assume(!hasConflict, 'peer dependencies that agree');
    }
  }

  /** The release to add to the scratch tree for an unmet peer dependency, if there is one. */
  async #pickPeer(peer: Dependency, scratch: Package): Promise<Manifest | undefined> {
    const { name, to: current } = peer;
    const wanted = await this.pick(peer.spec).catch(ignoreUnavailable);
    if (current) return wanted && canReplace(current, new Package(name, wanted)) ? wanted : undefined;

    // If the owner depends on the same package, its choice wins unless only the peer's suits both.
    const own = scratch.dependencyOn(name);
    if (!own) return wanted;
    const preferred = await this.pick(own.spec).catch(ignoreUnavailable);
    if (preferred && peer.accepts(preferred)) return preferred;
    return wanted && own.accepts(wanted) ? wanted : preferred;
  }

  async #check(root: Package): Promise<void> {
    const required = reachedFrom(root, ({ isOptional }) => !isOptional);
    for (const [{ from, isOptional }, error] of this.#unavailable) {
      if (required.has(from) && !isOptional) throw error;
    }

    const packages = root.descendants;
    checkPackageCount(packages.length);
    const lowerCasePaths = new Set(packages.map(({ path }) => path.toLowerCase()));
    assume(lowerCasePaths.size === packages.length, 'distinct names');

    for (const { name, manifest, dependencies } of [root, ...packages]) {
      await this.#pause();
      const { bundleDependencies, bundledDependencies, acceptDependencies, _hasShrinkwrap } = manifest as Manifest;
      const bundled = bundleDependencies ?? bundledDependencies;
      const bundlesNothing = !bundled || bundled.length === 0;
      assume(bundlesNothing && !acceptDependencies && !_hasShrinkwrap, `${name} without a bundle`);
      for (const each of dependencies.values()) {
        const isUnavailableButPresent = each.to && this.#unavailable.has(each);
        assume(each.isMet && !isUnavailableButPresent, `a place for ${each.name}`);
      }
    }
    for (const { name, manifest } of required) assume(fitsPlatform(manifest), `${name} for this platform`);
  }
}
