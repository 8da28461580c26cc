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

const orUndefined = (error: unknown) => (error instanceof UnavailableError ? undefined : Promise.reject(error));

/** The packages that the project cannot do without. */
function requiredBy(root: Package): Set<Package> {
  const found = new Set([root]);
  for (const { dependencies } of found)
    for (const { to, isOptional } of dependencies.values()) if (to && !isOptional) found.add(to);
  return found;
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
    assume(++this.#lookups < maxLookups, 'a smaller tree');
    const packument = await this.#packument(spec.name).catch((error) => {
      // A rate limit may be over by the time that the real npm has started.
      throw error instanceof MirrorError && [404, 504].includes(error.status)
        ? new UnavailableError(spec, error)
        : error;
    });
    const manifest = pickVersion(packument, spec);
    if (!manifest) throw new UnavailableError(spec);
    return manifest;
  }

  /** `requested` are the names on the command line. */
  async resolve(project: PackageJson, requested: string[] = []): Promise<Package> {
    const root = new Package('', project);
    const queue = new Map([[root, { depth: 0, path: '' }]]);
    this.#prefetch(root.dependencies.values());
    while (queue.size > 0) {
      const [next] = [...queue].reduce((a, b) =>
        (a[1].depth - b[1].depth || compareNames(a[1].path, b[1].path)) > 0 ? b : a,
      );
      queue.delete(next);
      if (next.root !== root) continue;
      for (const [dependency, candidate] of await this.#candidates(next)) {
        assume(next.root === root && candidate.parent, 'packages that stay in the tree');
        const { name, to } = dependency;
        if (next === root && to && requested.includes(name))
          assume(to.isSameRelease(candidate), `one version of ${name}`);
        for (const each of place(dependency, candidate)) {
          queue.set(each, { depth: each.ancestors.length, path: each.path });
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
  async #candidates(owner: Package): Promise<[Dependency, Package][]> {
    const found: [Dependency, Package][] = [];
    let scratch = new Package(owner.name, owner.manifest);
    for (const dependency of owner.dependencies.values()) {
      if (dependency.to ? dependency.isMet : dependency.section === 'optionalPeer') continue;
      // The previous dependency may have brought this one in as its peer.
      let candidate = scratch.children.get(dependency.name);
      if (!candidate || !dependency.accepts(candidate)) {
        if (!dependency.isPeer) scratch = new Package(owner.name, owner.manifest);
        const manifest = await this.pick(dependency.spec).catch((error) => {
          // Any other package may yet be replaced, or turn out to be optional.
          if (!(error instanceof UnavailableError) || (!owner.name && !dependency.isOptional)) throw error;
          this.#unavailable.set(dependency, error);
          return undefined;
        });
        candidate = manifest && scratch.add(dependency.name, manifest);
        if (candidate) await this.#addPeers(candidate, !owner.name && dependency.section !== 'optionalPeer');
      }
      if (candidate) found.push([dependency, candidate]);
    }
    return found.sort(([a], [b]) => compareNames(a.name, b.name));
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
      const wanted = await this.pick(peer.spec).catch(orUndefined);
      const own = scratch.dependencies.get(name);
      let manifest = wanted;
      if (current) manifest = wanted && canReplace(current, new Package(name, wanted)) ? wanted : undefined;
      else if (own) {
        const preferred = await this.pick(own.spec).catch(orUndefined);
        manifest = !(preferred && peer.accepts(preferred)) && wanted && own.accepts(wanted) ? wanted : preferred;
      }
      const isRequired = isStrict && !peer.isOptional;
      if (manifest) await this.#addPeers(scratch.add(name, manifest), isRequired);
      assume(peer.isMet || !peer.to || !(current ? isStrict : isRequired), 'peer dependencies that agree');
    }
  }

  #check(root: Package): void {
    const required = requiredBy(root);
    for (const [{ from, isOptional }, error] of this.#unavailable) if (required.has(from) && !isOptional) throw error;
    const packages = root.descendants;
    assume(new Set(packages.map(({ path }) => path.toLowerCase())).size === packages.length, 'distinct names');
    for (const { name, manifest, dependencies } of [root, ...packages]) {
      const { bundleDependencies, bundledDependencies, acceptDependencies, _hasShrinkwrap } = manifest as Manifest;
      const bundled = bundleDependencies ?? bundledDependencies;
      assume((!bundled || bundled.length === 0) && !acceptDependencies && !_hasShrinkwrap, `${name} without a bundle`);
      for (const each of dependencies.values())
        assume(each.isMet && !(each.to && this.#unavailable.has(each)), `a place for ${each.name}`);
    }
    for (const { name, manifest } of required) assume(fitsPlatform(manifest), `${name} for this platform`);
  }
}
