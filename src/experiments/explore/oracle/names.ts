// Replaces what differs between any two runs: generated names, UIDs, IP addresses and times.

import { getOrInsert } from '../../../base/lib/maps.ts';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';

/** Names that a program makes up itself, as two runs without faults have shown. */
export interface RandomNames {
  prefixes: readonly { kind: string; prefix: string }[];
  /** "KIND/NAME" of the objects that both runs had. */
  stable: ReadonlySet<string>;
}

export const noRandomNames: RandomNames = { prefixes: [], stable: new Set() };

export const suffixLength = 5;
const maxPrefixLength = 58;
const timePattern = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)/g;
/** A whole UID, or a word that may be the start of one. */
const uidPattern = /\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b|\b[0-9a-f]{5,8}\b/g;

const ipPattern = /\b\d+\.\d+\.\d+\.\d+\b/g;

export const maskTimes = (text: string): string => text.replace(timePattern, '<time>');

interface Owner {
  object: string;
  isGone: boolean;
}

/** That of a pod or Service. */
function ipOf(object: KubernetesObject): string | undefined {
  const { kind, spec, status } = object as {
    kind?: string;
    spec?: { clusterIP?: string };
    status?: { podIP?: string };
  };
  if (kind === 'Pod') return status?.podIP;
  return kind === 'Service' ? spec?.clusterIP : undefined;
}

/** What the API server appended a random suffix to. A StatefulSet's pod has a `generateName` too, but no such suffix. */
export function generatedPrefix({ name, generateName }: KubernetesObject['metadata']): string | undefined {
  const prefix = generateName?.slice(0, maxPrefixLength);
  return prefix && name.length === prefix.length + suffixLength && name.startsWith(prefix) ? prefix : undefined;
}

/** The names of one run. */
export class Names {
  /** "KIND/NAME" of every object that the run has had, masked. */
  readonly all = new Set<string>();
  readonly #random: RandomNames;
  /** The longest comes first, because a pod's name contains its Job's. */
  readonly #generated: { name: string; masked: string }[] = [];
  readonly #uids = new Map<string, Owner>();
  readonly #ips = new Map<string, Owner>();

  constructor(random: RandomNames) {
    this.#random = random;
  }

  observe(object: KubernetesObject, isGone: boolean): void {
    const owner = getOrInsert(this.#uids, object.metadata.uid ?? '', () => ({ object: this.#add(object), isGone }));
    owner.isGone = isGone;
    const ip = ipOf(object);
    if (ip) this.#ips.set(ip, owner);
  }

  /** The same for the objects that take each other's place in two runs, such as the pods of a ReplicaSet. */
  identityOf({ kind, metadata: { name, namespace } }: KubernetesObject): string {
    const scope = namespace && namespace !== 'default' ? `${this.maskName(namespace)}/` : '';
    return `${scope}${kind}/${this.maskName(name)}`;
  }

  maskName(name: string): string {
    return this.#mask(name, () => '*');
  }

  /** A UID or IP address stands for its object, so a reference to a deleted one differs from one to its successor. */
  maskValue(text: string): string {
    const masked = this.#mask(
      text,
      (what, { object, isGone }) => `<${what} of ${isGone ? 'a deleted ' : ''}${object}>`,
    );
    return maskTimes(masked);
  }

  /** Returns its entry in `all`. */
  #add({ kind = '', metadata }: KubernetesObject): string {
    const { name } = metadata;
    const prefix = generatedPrefix(metadata) ?? this.#randomPrefix(kind, name);
    if (prefix !== undefined) {
      this.#generated.push({ name, masked: `${this.maskName(prefix)}*` });
      this.#generated.sort((a, b) => b.name.length - a.name.length);
    }
    const entry = `${kind}/${this.maskName(name)}`;
    this.all.add(entry);
    return entry;
  }

  #mask(text: string, standIn: (what: 'UID' | 'IP', owner: Owner) => string): string {
    let result = text;
    for (const { name, masked } of this.#generated)
      if (result.includes(name)) result = result.replaceAll(name, () => masked);
    result = result.replace(uidPattern, (word) => {
      const owner = this.#uids.get(word) ?? [...this.#uids].find(([uid]) => uid.startsWith(word))?.[1];
      return owner ? standIn('UID', owner) : word;
    });
    return result.replace(ipPattern, (ip) => {
      const owner = this.#ips.get(ip);
      return owner ? standIn('IP', owner) : ip;
    });
  }

  #randomPrefix(kind: string, name: string): string | undefined {
    const { prefixes, stable } = this.#random;
    if (stable.has(`${kind}/${this.maskName(name)}`)) return undefined;
    return prefixes.find((each) => each.kind === kind && name.startsWith(each.prefix))?.prefix;
  }
}

/** The start that two names share, in whole words. */
function sharedPrefix(first: string, second: string): string {
  let length = 0;
  while (length < first.length && first[length] === second[length]) length++;
  return first.slice(0, length).replace(/[a-z0-9]*$/, '');
}

const longest = (texts: string[]) => texts.toSorted((a, b) => b.length - a.length)[0];

/** Compares `Names.all` of two runs without faults. */
export function findRandomNames(first: ReadonlySet<string>, second: ReadonlySet<string>): RandomNames {
  const others = [...second.difference(first)];
  const prefixes = [...first.difference(second)].flatMap((each) => {
    const shared = longest(others.map((other) => sharedPrefix(each, other))) ?? '';
    const [kind = '', prefix] = shared.split('/');
    return prefix === undefined ? [] : [{ kind, prefix }];
  });
  return { prefixes: prefixes.sort((a, b) => b.prefix.length - a.prefix.length), stable: first.intersection(second) };
}
