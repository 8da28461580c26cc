// Puts a package as high in the tree as npm would, along with its peers, and removes the duplicates that this leaves.
// It declines wherever npm would have to settle a conflict between peers.

import gte from 'semver/functions/gte.js';
import { assume } from './invocation.ts';
import { compareNames, type Dependency, exclusiveTo, type Package } from './tree.ts';

interface Request {
  dependency: Dependency;
  /** The chosen release, in a scratch tree that also has its peers. */
  candidate: Package;
  /** The lowest package that it can be put into. */
  lowest: Package;
  /** The package whose dependency brought in this group of peers. */
  origin: Package;
  /** Whether the command line names it. npm then replaces a release that would do. */
  isExplicit: boolean;
  /** The packages whose dependencies were checked. Only a replacement makes npm check them again. */
  seen: ReadonlySet<Package>;
  /** Shared by the group of peers. */
  budget: { attempts: number };
}

/** Every path through a group of peers is tried, which takes factorial time and would block the page. */
const maxAttempts = 20_000;
const maxPeerChain = 100;
const noConflict = 'peer dependencies that agree';

/** A package cannot contain its own peer. */
const canHold = (host: Package, name: string) => !host.parent || !host.dependencies.get(name)?.isPeer;
const nearestHost = (start: Package, name: string) => start.ancestors.find((each) => canHold(each, name)) ?? start;

/** A package with the dependencies that only it needs. */
const withOwn = (owner: Package) => exclusiveTo([owner], (each) => each.to !== owner && each.isMet);

export function canReplace(current: Package, other: Package): boolean {
  if (current.manifest.name !== other.manifest.name) return false;
  let own: Set<Package> | undefined;
  return !current.hasDependent((each) => {
    if (each.accepts(other)) return false;
    // Dependents that would be removed along with it do not count.
    own ??= withOwn(current);
    return !own.has(each.from);
  });
}

const peerRequest = (request: Request, dependency: Dependency, candidate: Package): Request => ({
  ...request,
  dependency,
  candidate,
  lowest: nearestHost(request.lowest, dependency.name),
  isExplicit: false,
});

/** Whether the candidate's peers can be placed from `host`. `path` has the peers that are being tried already. */
function peersFit(request: Request, host: Package, path: Package[]): boolean {
  for (const dependency of request.candidate.dependencies.values()) {
    if (!dependency.isPeer) continue;
    const peer = dependency.to;
    if (!peer || path.includes(peer)) continue;
    const peerHost = nearestHost(host, dependency.name);
    if (!tryHost(peerRequest(request, dependency, peer), peerHost, path)) return false;
  }
  return true;
}

/** Whether adding the candidate to `host` would hide a release that a package at or below `host` needs. */
function wouldShadow(host: Package, name: string, candidate: Package): boolean {
  const current = host.find(name);
  if (!current) return false;
  return [...host.dependenciesBelow(name)].some(
    (each) => each.to === current && each.isMet && !each.accepts(candidate),
  );
}

/** What placing the candidate in `host` would take. Undefined if it, or one of its peers, does not fit there. */
function tryHost(request: Request, host: Package, visited: Package[] = []): 'add' | 'keep' | undefined {
  const { dependency, candidate, lowest, origin, isExplicit, budget } = request;
  assume(budget.attempts > 0 && visited.length < maxPeerChain, 'fewer peers');
  budget.attempts--;
  const { name } = dependency;
  const path = [...visited, candidate];

  const current = host.children.get(name);
  if (!current) {
    const hostDependency = host.dependencies.get(name);
    if (hostDependency && !hostDependency.accepts(candidate)) return undefined;
    if (host !== origin && wouldShadow(host, name, candidate)) return undefined;
    return peersFit(request, host, path) ? 'add' : undefined;
  }

  if (current.isSameRelease(candidate)) return isExplicit ? 'add' : 'keep';
  const isAccepted = dependency.accepts(current);
  const mayReplace = gte(candidate.version, current.version) || (dependency.isPeer && !isAccepted);
  if (mayReplace && canReplace(current, candidate) && peersFit(request, host, path)) return 'add';
  if (isAccepted && !isExplicit) return 'keep';
  if (host !== lowest) return undefined;
  assume(!dependency.isPeer, noConflict);
  return peersFit(request, host, path) ? 'add' : undefined;
}

/** A nested package is redundant if nothing needs it, or if the one that it shadows would do. */
function isRedundant(nested: Package): boolean {
  const above = nested.parent?.parent;
  if (!above) return false;
  if (!nested.hasDependent(() => true)) return true;
  const shadowed = above.find(nested.name);
  if (!shadowed || !gte(shadowed.version, nested.version)) return false;
  return shadowed.isSameRelease(nested) || canReplace(nested, shadowed);
}

/** Removes a package if it is redundant, and returns whether it was. */
function dedupe(nested: Package): boolean {
  if (!isRedundant(nested)) return false;
  for (const each of withOwn(nested)) each.remove();
  return true;
}

/** Dedupes the packages of one name below `host`, and the children of those that stay. */
function dedupeNamed(host: Package, name: string): void {
  for (const copy of host.descendantsNamed(name)) {
    const isInTree = copy.root === host.root;
    if (!isInTree) continue;
    const wasRemoved = dedupe(copy);
    if (wasRemoved) continue;
    for (const child of copy.children.values()) dedupe(child);
  }
}

function dedupeAll(start: Package): void {
  if (dedupe(start)) return;
  for (const child of [...start.children.values()].sort((a, b) => compareNames(a.name, b.name))) dedupeAll(child);
}

/** Also removes what only the old release needed, and what the new one cannot use. */
function replace(host: Package, old: Package, candidate: Package): Package {
  const peersObject = old.hasDependent((each) => each.isPeer && each.from.parent === host && !each.accepts(candidate));
  assume(!peersObject, noConflict);

  const dropped: Package[] = [];
  for (const { name, to } of old.dependencies.values()) {
    if (to && !candidate.dependencies.has(name)) dropped.push(...exclusiveTo([to], (each) => each.to !== to));
  }
  const placed = host.add(candidate.name, candidate.manifest);

  const possiblyUnused: Package[] = [];
  for (const { to, isMet } of placed.dependencies.values()) {
    if (to && !isMet) possiblyUnused.push(to);
  }
  for (const each of dropped) possiblyUnused.push(...withOwn(each));
  const isOtherUse = ({ from, to, isMet }: Dependency) => from !== placed && to !== placed && isMet;
  for (const each of exclusiveTo(possiblyUnused, isOtherUse)) each.remove();
  return placed;
}

function placeRequest(request: Request): Package[] {
  const { dependency, candidate, lowest, isExplicit } = request;
  const { name } = dependency;
  if (dependency.to && dependency.isMet && !isExplicit) return [];

  let best: { host: Package; action: 'add' | 'keep' } | undefined;
  for (const host of lowest.ancestors.filter((each) => canHold(each, name))) {
    const action = tryHost(request, host);
    if (!action) break;
    best = { host, action };
  }
  assume(best, noConflict);
  const { host, action } = best;
  if (action === 'keep') {
    assume(!dependency.isPeer, noConflict);
    dedupeAll(host);
    return [];
  }

  assume(!host.ancestors.some((each) => each.isSameRelease(candidate)), 'no package nested in itself');
  const old = host.children.get(name);
  const placed = old ? replace(host, old, candidate) : host.add(name, candidate.manifest);
  const { to } = dependency;
  if (to && to !== placed && dependency.isMet) dedupe(to);
  dedupeNamed(host, name);

  const peers: Package[] = [];
  for (const each of placed.dependencies.values()) {
    if (!each.isPeer || each.isMet) continue;
    const peer = candidate.parent?.children.get(each.name);
    if (peer && each.accepts(peer)) peers.push(...placeRequest(peerRequest(request, each, peer)));
  }
  const unmet = [...placed.dependents()].filter((each) => each !== dependency && !each.isMet);
  const displaced = unmet.map(({ from }) => from).filter((from) => old || !request.seen.has(from));
  return [placed, ...peers, ...displaced];
}

/** Returns the packages whose dependencies must be checked next. */
export function place(choice: Pick<Request, 'dependency' | 'candidate' | 'isExplicit' | 'seen'>): Package[] {
  const { from, name } = choice.dependency;
  return placeRequest({ ...choice, lowest: nearestHost(from, name), origin: from, budget: { attempts: maxAttempts } });
}
