// The script that turns one nftables table into another, in one transaction. It names only what differs, as upstream's partial sync does: a rule takes an
// emulated node some milliseconds, and every pod that comes or goes behind a Service is a change on all nodes.
//
// Invariants: the script fails where there is no such table; what the kernel put into dynamic sets stays, so clients keep the endpoint they had.

import type { Chain, NftSet, Table } from './nft.ts';

const declarationOf = ({ type, options = [], comment }: NftSet) =>
  [`type ${type}`, ...options, ...(comment ? [`comment "${comment}"`] : [])].join('; ');

/** Of "10.96.0.1 . tcp . 443 comment "x" : drop", what stands before comment and verdict. */
const keyOf = (element: string) => element.replace(/ (comment|:) .*/s, '');

const byName = <T extends { name: string }>(all: T[]) => new Map(all.map((each) => [each.name, each]));

export function renderChange(from: Table, to: Table): string {
  const command = (verb: string, kind: string, name: string, rest = '') =>
    `${verb} ${kind} ip ${to.name} ${name} ${rest}`.trimEnd();
  const elements = (verb: string, { name }: NftSet, which: string[]) =>
    which.length > 0 ? [command(verb, 'element', name, `{ ${which.join(', ')} }`)] : [];

  const [setsBefore, setsAfter] = [byName(from.sets), byName(to.sets)];
  const twinOf = (set: NftSet, others: Map<string, NftSet>) => {
    const other = others.get(set.name);
    return other && declarationOf(other) === declarationOf(set) ? other : undefined;
  };
  const lacking = (set: NftSet, others: Map<string, NftSet>) => {
    const there = new Set(twinOf(set, others)?.elements);
    return set.elements.filter((element) => !there.has(element));
  };
  const goneSets = new Set(from.sets.filter((set) => !twinOf(set, setsAfter)).map(({ name }) => name));

  const [chainsBefore, chainsAfter] = [byName(from.chains), byName(to.chains)];
  // a set that is made anew cannot go while a rule names it
  const namesGoneSet = (rule: string) => goneSets.has(/@(\S+)/.exec(rule)?.[1] ?? '');
  const differsIn = (others: Map<string, Chain>) => (chain: Chain) =>
    chain.rules.join('\n') !== others.get(chain.name)?.rules.join('\n') || chain.rules.some(namesGoneSet);

  return [
    ...from.chains.filter(differsIn(chainsAfter)).map(({ name }) => command('flush', 'chain', name)),
    ...from.sets.flatMap((set) =>
      goneSets.has(set.name)
        ? [command('delete', set.kind, set.name)]
        : elements('delete', set, lacking(set, setsAfter).map(keyOf)),
    ),
    ...from.chains.filter(({ name }) => !chainsAfter.has(name)).map(({ name }) => command('delete', 'chain', name)),
    ...to.sets
      .filter((set) => !twinOf(set, setsBefore))
      .map((set) => command('add', set.kind, set.name, `{ ${declarationOf(set)}; }`)),
    ...to.chains
      .filter(({ name }) => !chainsBefore.has(name))
      .map(({ name, hook }) => command('add', 'chain', name, hook && `{ ${hook}; }`)),
    ...to.chains
      .filter(differsIn(chainsBefore))
      .flatMap(({ name, rules }) => rules.map((rule) => command('add', 'rule', name, rule))),
    ...to.sets.flatMap((set) => elements('add', set, lacking(set, setsBefore))),
    '',
  ].join('\n');
}
