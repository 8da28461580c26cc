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
  /** Shared by the group of peers. */
  budget: { attempts: number };
}

/** Every path through a group of peers is tried, which takes factorial time and would block the page. */
const maxAttempts = 20_000;
const noConflict = 'peer dependencies that agree';

/** A package cannot contain its own peer. */
const canHold = (host: Package, name: string) => !host.parent || !host.dependencies.get(name)?.isPeer;
const nearestHost = (start: Package, name: string) => start.ancestors.find((each) => canHold(each, name)) ?? start;

/** A package with the dependencies that only it needs. */
const withOwn = (owner: Package) => exclusiveTo([owner], (each) => each.to !== owner && each.isMet);

export function canReplace(current: Package, other: Package): boolean {
  if (current.manifest.name !== other.manifest.name) return false;
  const objecting = current.dependents.filter((each) => !each.accepts(other));
  const own = objecting.length > 0 ? withOwn(current) : undefined;
  return objecting.every(({ from }) => own?.has(from));
}

const peerRequest = (request: Request, dependency: Dependency, candidate: Package): Request => ({
  ...request,
  dependency,
  candidate,
  lowest: nearestHost(request.lowest, dependency.name),
});

/** What placing the candidate in `host` would take. Undefined if it, or one of its peers, does not fit there. */
function tryHost(request: Request, host: Package, visited: Package[] = []): 'add' | 'keep' | undefined {
  const { dependency, candidate, lowest, origin, budget } = request;
  assume(budget.attempts-- > 0, 'fewer peers');
  const { name } = dependency;
  const path = [...visited, candidate];
  const peersFit = () =>
    [...candidate.dependencies.values()].every((each) => {
      const peer = each.isPeer && each.to;
      return (
        !peer || path.includes(peer) || tryHost(peerRequest(request, each, peer), nearestHost(host, each.name), path)
      );
    });

  const current = host.children.get(name);
  if (!current) {
    if (host.dependencies.get(name)?.accepts(candidate) === false) return undefined;
    const shadowed = host === origin ? [] : (host.find(name)?.dependents ?? []);
    if (shadowed.some((each) => each.from.ancestors.includes(host) && each.isMet && !each.accepts(candidate)))
      return undefined;
    return peersFit() ? 'add' : undefined;
  }
  if (current.isSameRelease(candidate)) return 'keep';
  const isAccepted = dependency.accepts(current);
  const mayReplace = gte(candidate.version, current.version) || (dependency.isPeer && !isAccepted);
  if (mayReplace && canReplace(current, candidate) && peersFit()) return 'add';
  if (isAccepted) return 'keep';
  if (host !== lowest) return undefined;
  assume(!dependency.isPeer, noConflict);
  return peersFit() ? 'add' : undefined;
}

/** Removes a nested package if nothing needs it, or if the one that it shadows would do. */
function dedupe(nested: Package): boolean {
  const above = nested.parent?.parent;
  if (!above) return false;
  const other = above.find(nested.name);
  const isRedundant =
    nested.dependents.length === 0 ||
    (other && gte(other.version, nested.version) && (other.isSameRelease(nested) || canReplace(nested, other)));
  if (isRedundant) for (const each of withOwn(nested)) each.remove();
  return Boolean(isRedundant);
}

function dedupeAll(start: Package): void {
  if (dedupe(start)) return;
  for (const child of [...start.children.values()].sort((a, b) => compareNames(a.name, b.name))) dedupeAll(child);
}

/** Also removes what only the old release needed, and what the new one cannot use. */
function replace(host: Package, old: Package, candidate: Package): Package {
  const peersObject = old.dependents.some(
    (each) => each.isPeer && each.from.parent === host && !each.accepts(candidate),
  );
  assume(!peersObject, noConflict);
  const dropped = [...old.dependencies.values()].flatMap(({ name, to }) =>
    to && !candidate.dependencies.has(name) ? [...exclusiveTo([to], (each) => each.to !== to)] : [],
  );
  const placed = host.add(candidate.name, candidate.manifest);
  const unusable = [...placed.dependencies.values()].flatMap(({ to, isMet }) => (to && !isMet ? to : []));
  const suspects = [...unusable, ...dropped.flatMap((each) => [...withOwn(each)])];
  for (const each of exclusiveTo(suspects, ({ from, to, isMet }) => from !== placed && to !== placed && isMet))
    each.remove();
  return placed;
}

function placeRequest(request: Request): Package[] {
  const { dependency, candidate, lowest } = request;
  const { name } = dependency;
  if (dependency.to && dependency.isMet) return [];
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
  for (const each of host.descendants.filter((other) => other.name === name))
    if (each.root === host.root && !dedupe(each)) for (const child of each.children.values()) dedupe(child);

  const peers = [...placed.dependencies.values()].flatMap((each) => {
    const peer = each.isPeer && !each.isMet && candidate.parent?.children.get(each.name);
    return peer && each.accepts(peer) ? placeRequest(peerRequest(request, each, peer)) : [];
  });
  const displaced = old ? placed.dependents.filter((each) => each !== dependency && !each.isMet) : [];
  return [placed, ...peers, ...displaced.map(({ from }) => from)];
}

/** Returns the packages whose dependencies must be checked next. */
export const place = (dependency: Dependency, candidate: Package): Package[] =>
  placeRequest({
    dependency,
    candidate,
    lowest: nearestHost(dependency.from, dependency.name),
    origin: dependency.from,
    budget: { attempts: maxAttempts },
  });
