// Renders the difference between two nftables tables as one transaction, like upstream's partial sync. Each rule takes
// milliseconds on an emulated node, and every endpoint change affects all nodes.
// Invariants: the script fails if the table is missing; dynamic sets keep their elements, which preserves session
// affinity.

import type { Chain, NftSet, Table } from './nft.ts';

const declarationOf = ({ type, options = [], comment }: NftSet) =>
  [`type ${type}`, ...options, ...(comment ? [`comment "${comment}"`] : [])].join('; ');

/** The key of an element such as `10.96.0.1 . tcp . 443 comment "x" : drop`. */
const keyOf = (element: string) => element.replace(/ (comment|:) .*/s, '');

const byName = <T extends { name: string }>(all: T[]) => new Map(all.map((each) => [each.name, each]));

export function renderChange(from: Table, to: Table): string {
  const command = (verb: string, kind: string, name: string, rest = '') =>
    `${verb} ${kind} ip ${to.name} ${name} ${rest}`.trimEnd();
  const elements = (verb: string, { name }: NftSet, which: string[]) =>
    which.length > 0 ? [command(verb, 'element', name, `{ ${which.join(', ')} }`)] : [];

  const setsBefore = byName(from.sets);
  const setsAfter = byName(to.sets);
  const counterpartOf = (set: NftSet, others: Map<string, NftSet>) => {
    const other = others.get(set.name);
    return other && declarationOf(other) === declarationOf(set) ? other : undefined;
  };
  const missing = (set: NftSet, others: Map<string, NftSet>) => {
    const existing = new Set(counterpartOf(set, others)?.elements);
    return set.elements.filter((element) => !existing.has(element));
  };
  const staleSets = new Set(from.sets.filter((set) => !counterpartOf(set, setsAfter)).map(({ name }) => name));

  const chainsBefore = byName(from.chains);
  const chainsAfter = byName(to.chains);
  // A set cannot be recreated while a rule references it.
  const usesStaleSet = (rule: string) => staleSets.has(/@(\S+)/.exec(rule)?.[1] ?? '');
  const differsIn = (others: Map<string, Chain>) => (chain: Chain) =>
    chain.rules.join('\n') !== others.get(chain.name)?.rules.join('\n') || chain.rules.some(usesStaleSet);

  const flushChains = from.chains.filter(differsIn(chainsAfter)).map(({ name }) => command('flush', 'chain', name));
  const deleteSetsAndElements = from.sets.flatMap((set) => {
    if (staleSets.has(set.name)) return [command('delete', set.kind, set.name)];
    return elements('delete', set, missing(set, setsAfter).map(keyOf));
  });
  const deleteChains = from.chains
    .filter(({ name }) => !chainsAfter.has(name))
    .map(({ name }) => command('delete', 'chain', name));
  const addSets = to.sets
    .filter((set) => !counterpartOf(set, setsBefore))
    .map((set) => command('add', set.kind, set.name, `{ ${declarationOf(set)}; }`));
  const addChains = to.chains
    .filter(({ name }) => !chainsBefore.has(name))
    .map(({ name, hook }) => command('add', 'chain', name, hook && `{ ${hook}; }`));
  const addRules = to.chains
    .filter(differsIn(chainsBefore))
    .flatMap(({ name, rules }) => rules.map((rule) => command('add', 'rule', name, rule)));
  const addElements = to.sets.flatMap((set) => elements('add', set, missing(set, setsBefore)));

  const commands = [flushChains, deleteSetsAndElements, deleteChains, addSets, addChains, addRules, addElements].flat();
  return commands.map((line) => `${line}\n`).join('');
}
