// Chooses the versions and the layout that npm 10 would for a project without a lock file, or declines.
// The order of the steps decides the layout, so it is npm's. test/bench/npm-resolver.ts compares the two.

import { getOrInsert } from '../../lib/maps.ts';
import { MirrorError } from '../mirror/upstream.ts';
import { assume, type PackageJson } from './invocation.ts';
import { fitsPlatform } from './lock.ts';
import { canReplace, place } from './placement.ts';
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

/** The packages that the project cannot do without. */
function requiredBy(root: Package): Set<Package> {
  const found = new Set([root]);
  for (const { dependencies } of found) {
    for (const { to, isOptional } of dependencies.values()) {
      if (to && !isOptional) found.add(to);
    }
  }
  return found;
}

/** A package whose dependencies must be checked, with its position when it was queued. */
interface Queued {
  owner: Package;
  depth: number;
  path: string;
}

/** npm takes the shallowest package first, and orders those of one depth by path. */
function earlier(a: Queued, b: Queued): Queued {
  const order = a.depth - b.depth || compareNames(a.path, b.path);
  return order > 0 ? b : a;
}

interface Choice {
  dependency: Dependency;
  candidate: Package;
}

export class Resolver {
  readonly #list: (name: string) => Promise<Packument>;
  readonly #packuments = new Map<string, Promise<Packument>>();
  readonly #unavailable = new Map<Dependency, UnavailableError>();
  #lookups = 0;

  constructor(list: (name: string) => Promise<Packument>) {
    this.#list = list;
  }

  async pick(spec: Spec): Promise<Manifest> {
    this.#lookups++;
    assume(this.#lookups < maxLookups, 'a smaller tree');
    const packument = await this.#packument(spec.name).catch((error) => {
      // Other errors are left to the real npm: a rate limit may be over by the time that it has started.
      if (error instanceof MirrorError && [404, 504].includes(error.status)) throw new UnavailableError(spec, error);
      throw error;
    });
    const manifest = pickVersion(packument, spec);
    if (!manifest) throw new UnavailableError(spec);
    return manifest;
  }

  /** `requested` are the names on the command line. */
  async resolve(project: PackageJson, requested: string[] = []): Promise<Package> {
    const root = new Package('', project);
    const queue = new Map<Package, Queued>();
    queue.set(root, { owner: root, depth: 0, path: '' });
    this.#prefetch(root.dependencies.values());
    while (queue.size > 0) {
      const next = [...queue.values()].reduce(earlier).owner;
      queue.delete(next);
      if (next.root !== root) continue;

      for (const { dependency, candidate } of await this.#candidates(next)) {
        assume(next.root === root && candidate.parent, 'packages that stay in the tree');
        const { name, to } = dependency;
        if (next === root && to && requested.includes(name)) {
          assume(to.isSameRelease(candidate), `one version of ${name}`);
        }
        for (const each of place(dependency, candidate)) {
          queue.set(each, { owner: each, depth: each.ancestors.length, path: each.path });
          this.#prefetch([...each.dependencies.values()].filter(({ isPeer }) => !isPeer));
        }
      }
    }
    this.#check(root);
    return root;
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
    // npm also retries once.
    return getOrInsert(this.#packuments, name, () => this.#list(name).catch(() => this.#list(name)));
  }

  #prefetch(dependencies: Iterable<Dependency>): void {
    for (const { spec } of dependencies) this.#packument(spec.name).catch(() => {});
  }

  /** A release for each unmet dependency, by name. Each is in a scratch copy of `owner`, beside its peers. */
  async #candidates(owner: Package): Promise<Choice[]> {
    const isProject = !owner.name;
    const found: Choice[] = [];
    let scratch = new Package(owner.name, owner.manifest);
    for (const dependency of owner.dependencies.values()) {
      const needsNothing = dependency.to ? dependency.isMet : dependency.section === 'optionalPeer';
      if (needsNothing) continue;

      // The previous dependency may have brought this one in as its peer.
      let candidate = scratch.children.get(dependency.name);
      if (!candidate || !dependency.accepts(candidate)) {
        if (!dependency.isPeer) scratch = new Package(owner.name, owner.manifest);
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
    const own = scratch.dependencies.get(name);
    if (!own) return wanted;
    const preferred = await this.pick(own.spec).catch(ignoreUnavailable);
    if (preferred && peer.accepts(preferred)) return preferred;
    return wanted && own.accepts(wanted) ? wanted : preferred;
  }

  #check(root: Package): void {
    const required = requiredBy(root);
    for (const [{ from, isOptional }, error] of this.#unavailable) {
      if (required.has(from) && !isOptional) throw error;
    }

    const packages = root.descendants;
    const lowerCasePaths = new Set(packages.map(({ path }) => path.toLowerCase()));
    assume(lowerCasePaths.size === packages.length, 'distinct names');

    for (const { name, manifest, dependencies } of [root, ...packages]) {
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
