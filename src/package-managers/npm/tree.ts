// A node_modules tree while it is being resolved. A dependency's target is looked up as Node.js would, on every use.

import { pushTo } from '../../lib/maps.ts';
import type { PackageJson } from './invocation.ts';
import { accepts, parseSpec, type Spec } from './versions.ts';

export const compareNames = new Intl.Collator('en').compare;

/** In npm's order. If several of them name a package, the last one counts. */
const sections = ['peer', 'optionalPeer', 'required', 'optional', 'dev'] as const;

export class Dependency {
  readonly from: Package;
  readonly name: string;
  readonly spec: Spec;
  readonly section: (typeof sections)[number];

  constructor(from: Package, name: string, specifier: string, section: Dependency['section']) {
    this.from = from;
    this.name = name;
    this.spec = parseSpec(name, specifier);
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
  readonly #index = new Map<string, Dependency[]>();

  /** Only the project, whose name is empty, has devDependencies. */
  constructor(name: string, manifest: PackageJson) {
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
      for (const [key, specifier] of listed[section]) {
        // Deleting first moves a repeated name to the end of the map.
        this.dependencies.delete(key);
        this.dependencies.set(key, new Dependency(this, key, specifier, section));
      }
    }
    for (const each of this.dependencies.values()) pushTo(this.#index, each.name, each);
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

  get dependents(): Dependency[] {
    return this.root.#index.get(this.name)?.filter(({ to }) => to === this) ?? [];
  }

  find(name: string): Package | undefined {
    return this.children.get(name) ?? this.parent?.find(name);
  }

  isSameRelease({ name, manifest, version }: Package): boolean {
    return name === this.name && manifest.name === this.manifest.name && version === this.version;
  }

  /** A package that it replaces leaves its children to the new one. */
  add(name: string, manifest: PackageJson): Package {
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
    for (const each of child.dependencies.values()) pushTo(this.root.#index, each.name, each);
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
  const shared = new Set([...found].filter(({ dependents }) => dependents.some(isFromOutside)));
  for (const each of shared) {
    found.delete(each);
    for (const target of targets(each)) shared.add(target);
  }
  return found;
}
