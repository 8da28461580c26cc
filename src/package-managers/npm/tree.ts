// A node_modules tree while it is being resolved. A dependency's target is looked up as Node.js would, on every use.

import { getOrInsert } from '../../base/lib/maps.ts';
import { assumeWellFormed, type PackageJson } from './invocation.ts';
import { checkDepth, checkPackageCount } from './limits.ts';
import { accepts, parseSpec, type Spec } from './versions.ts';

export const compareNames = new Intl.Collator('en').compare;

/** In npm's order. If several of them name a package, the last one counts. */
const sections = ['peer', 'optionalPeer', 'required', 'optional', 'dev'] as const;

function addTo<T extends { name: string }>(index: Map<string, Set<T>>, item: T): void {
  getOrInsert(index, item.name, () => new Set()).add(item);
}

export class Dependency {
  readonly from: Package;
  readonly name: string;
  readonly spec: Spec;
  readonly section: (typeof sections)[number];

  constructor(from: Package, name: string, spec: Spec, section: Dependency['section']) {
    this.from = from;
    this.name = name;
    this.spec = spec;
    this.section = section;
  }

  get isPeer(): boolean {
    return this.section === 'peer' || this.section === 'optionalPeer';
  }

  get isOptional(): boolean {
    return this.section === 'optional' || this.section === 'optionalPeer';
  }

  get to(): Package | undefined {
    return this.from.find(this.name);
  }

  /** A peer must be shared, so it cannot be inside the package that needs it. */
  get isMet(): boolean {
    const { to, from } = this;
    if (!to) return this.isOptional;
    const isNestedPeer = this.isPeer && from.parent !== undefined && to.parent === from;
    return this.accepts(to) && !isNestedPeer;
  }

  accepts({ version }: { version: string }): boolean {
    return accepts(this.spec, version);
  }
}

export class Package {
  /** The name of its folder. */
  readonly name: string;
  readonly manifest: PackageJson;
  readonly dependencies = new Map<string, Dependency>();
  readonly children = new Map<string, Package>();
  parent: Package | undefined;
  /** At the root: every dependency that was ever in the tree, by name. */
  readonly #index = new Map<string, Set<Dependency>>();
  /** At the root: every package that was ever in the tree, by name. */
  readonly #inventory = new Map<string, Set<Package>>();
  /** In a scratch copy: the package that it stands for. */
  #original: Package | undefined;

  /** Only the project, whose name is empty, has devDependencies. */
  constructor(name: string, manifest: PackageJson) {
    assumeWellFormed(manifest);
    this.name = name;
    this.manifest = manifest;
    const peers = Object.entries(manifest.peerDependencies ?? {});
    const isOptional = ([peer]: [string, string]) => manifest.peerDependenciesMeta?.[peer]?.optional;
    const listed = {
      peer: peers.filter((each) => !isOptional(each)),
      optionalPeer: peers.filter(isOptional),
      required: Object.entries(manifest.dependencies ?? {}),
      optional: Object.entries(manifest.optionalDependencies ?? {}),
      dev: name ? [] : Object.entries(manifest.devDependencies ?? {}),
    };
    for (const section of sections) {
      checkPackageCount(listed[section].length);
      for (const [key, specifier] of listed[section]) {
        // Deleting first moves a repeated name to the end of the map.
        this.dependencies.delete(key);
        this.dependencies.set(key, new Dependency(this, key, parseSpec(key, specifier), section));
      }
    }
    for (const each of this.dependencies.values()) addTo(this.#index, each);
  }

  /** The root of a tree in which to try releases. It copies each dependency on first use, since there may be many. */
  scratchCopy(): Package {
    const copy = new Package(this.name, {});
    copy.#original = this;
    return copy;
  }

  dependencyOn(name: string): Dependency | undefined {
    const original = this.#original?.dependencies.get(name);
    if (original && !this.dependencies.has(name)) {
      const copy = new Dependency(this, name, original.spec, original.section);
      this.dependencies.set(name, copy);
      addTo(this.#index, copy);
    }
    return this.dependencies.get(name);
  }

  get version(): string {
    return this.manifest.version ?? '';
  }

  get root(): Package {
    return this.parent?.root ?? this;
  }

  /** Itself first. */
  get ancestors(): Package[] {
    return [this, ...(this.parent?.ancestors ?? [])];
  }

  /** Parents before their children. */
  get descendants(): Package[] {
    return [...this.children.values()].flatMap((child) => [child, ...child.descendants]);
  }

  get path(): string {
    return this.parent ? `${this.parent.path}/node_modules/${this.name}`.replace(/^\//, '') : '';
  }

  /** The dependencies on `name` of this package and of those below it. */
  *dependenciesBelow(name: string): Iterable<Dependency> {
    if (!this.parent) {
      yield* this.#index.get(name) ?? [];
      return;
    }
    for (const { dependencies } of [this, ...this.descendants]) {
      const dependency = dependencies.get(name);
      if (dependency) yield dependency;
    }
  }

  descendantsNamed(name: string): Package[] {
    if (this.parent) return this.descendants.filter((each) => each.name === name);
    return [...(this.#inventory.get(name) ?? [])].filter(({ root }) => root === this);
  }

  /** Lazy, because a popular package has thousands. */
  *dependents(): Iterable<Dependency> {
    for (const each of this.parent?.dependenciesBelow(this.name) ?? []) {
      if (each.to === this) yield each;
    }
  }

  hasDependent(test: (dependency: Dependency) => boolean): boolean {
    for (const each of this.dependents()) {
      if (test(each)) return true;
    }
    return false;
  }

  find(name: string): Package | undefined {
    return this.children.get(name) ?? this.parent?.find(name);
  }

  isSameRelease({ name, manifest, version }: Package): boolean {
    return name === this.name && manifest.name === this.manifest.name && version === this.version;
  }

  /** A package that it replaces leaves its children to the new one. */
  add(name: string, manifest: PackageJson): Package {
    checkDepth(this.ancestors.length);
    const child = new Package(name, manifest);
    const old = this.children.get(name);
    for (const each of old?.children.values() ?? []) {
      each.parent = child;
      child.children.set(each.name, each);
    }
    old?.children.clear();
    old?.remove();
    child.parent = this;
    this.children.set(name, child);
    this.dependencyOn(name);
    const { root } = this;
    addTo(root.#inventory, child);
    for (const each of child.dependencies.values()) addTo(root.#index, each);
    return child;
  }

  remove(): void {
    this.parent?.children.delete(this.name);
    this.parent = undefined;
  }
}

/** Finds which of `packages` and their dependencies nothing else needs. `counts` selects the dependencies to follow. */
export function exclusiveTo(packages: Iterable<Package>, counts: (dependency: Dependency) => boolean): Set<Package> {
  const targets = ({ dependencies }: Package) =>
    [...dependencies.values()].filter(counts).flatMap(({ to }) => to ?? []);

  // Both loops also visit the packages that they add.
  const found = new Set(packages);
  for (const each of found) {
    for (const target of targets(each)) found.add(target);
  }

  const isFromOutside = (dependency: Dependency) => !found.has(dependency.from) && counts(dependency);
  const shared = new Set([...found].filter((each) => each.hasDependent(isFromOutside)));
  for (const each of shared) {
    found.delete(each);
    for (const target of targets(each)) shared.add(target);
  }
  return found;
}
