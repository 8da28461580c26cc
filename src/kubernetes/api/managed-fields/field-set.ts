// Sets of field paths as managedFields holds them (FieldsV1): a tree whose keys are f:<name>, k:<keys of a list item>,
// v:<item of a set>.
//
// Invariant: a FieldSet is immutable; operations return new ones. A node that is a member itself is marked "." in the
// JSON form; a leaf is {}.

type Written = Record<string, unknown>;

export class FieldSet {
  /** Whether this node's own path is in the set. */
  readonly self: boolean;
  #children: ReadonlyMap<string, FieldSet> | undefined;
  /** The source JSON, if it is canonical. It is parsed lazily, because most of a set is never inspected. */
  #written: Written | undefined;

  constructor(self: boolean, children?: ReadonlyMap<string, FieldSet>) {
    this.self = self;
    this.#children = children;
  }

  get children(): ReadonlyMap<string, FieldSet> {
    if (this.#children) return this.#children;
    const children = new Map<string, FieldSet>();
    const written = this.#written ?? {};
    for (const key of Object.keys(written))
      if (key !== '.') children.set(key, FieldSet.fromWritten(written[key], false));
    this.#children = children;
    return children;
  }

  get empty(): boolean {
    return !this.self && this.children.size === 0;
  }

  static readonly none = new FieldSet(false);
  static readonly leaf = new FieldSet(true);

  /** A node with the non-empty ones of `children`. */
  static of(self: boolean, children: Iterable<[string, FieldSet]>): FieldSet {
    const nonEmpty = new Map<string, FieldSet>();
    for (const [key, child] of children) if (!child.empty) nonEmpty.set(key, child);
    return new FieldSet(self, nonEmpty);
  }

  /** Returns `this` if it is a superset of `other`. */
  union(other: FieldSet): FieldSet {
    if (other.empty) return this;
    if (this.empty) return other;
    let children: Map<string, FieldSet> | undefined;
    for (const [key, child] of other.children) {
      const mine = this.children.get(key);
      const both = mine?.union(child) ?? child;
      if (both === mine) continue;
      children ??= new Map(this.children);
      children.set(key, both);
    }
    if (!children && (this.self || !other.self)) return this;
    return new FieldSet(this.self || other.self, children ?? this.children);
  }

  intersection(other: FieldSet): FieldSet {
    const pairs = [...this.children].flatMap(([key, child]): [string, FieldSet][] => {
      const match = other.children.get(key);
      return match ? [[key, child.intersection(match)]] : [];
    });
    return FieldSet.of(this.self && other.self, pairs);
  }

  /** Returns `this` if the sets are disjoint. */
  difference(other: FieldSet): FieldSet {
    let children: Map<string, FieldSet> | undefined;
    for (const [key, child] of other.children) {
      const mine = this.children.get(key);
      const left = mine?.difference(child);
      if (!left || left === mine) continue;
      children ??= new Map(this.children);
      if (left.empty) children.delete(key);
      else children.set(key, left);
    }
    if (!children && !(this.self && other.self)) return this;
    return new FieldSet(this.self && !other.self, children ?? this.children);
  }

  equals(other: FieldSet): boolean {
    if (this === other) return true;
    if (this.self !== other.self || this.children.size !== other.children.size) return false;
    for (const [key, child] of this.children) {
      const match = other.children.get(key);
      if (!match || !child.equals(match)) return false;
    }
    return true;
  }

  /** Every member, as paths of keys, in order. */
  *paths(prefix: readonly string[] = []): Generator<readonly string[]> {
    if (this.self) yield prefix;
    for (const key of [...this.children.keys()].sort())
      yield* (this.children.get(key) as FieldSet).paths([...prefix, key]);
  }

  toJson(): Written {
    if (this.#written) return this.#written;
    const out: Written = {};
    if (this.children.size === 0) return out;
    if (this.self) out['.'] = {};
    for (const key of [...this.children.keys()].sort()) out[key] = (this.children.get(key) as FieldSet).toJson();
    return out;
  }

  /** Lazily parses the output of `toJson`. */
  static fromWritten(value: unknown, root = true): FieldSet {
    if (typeof value !== 'object' || value === null || !hasMembers(value)) return root ? FieldSet.none : FieldSet.leaf;
    const set = new FieldSet(!root && '.' in value);
    set.#written = value as Written;
    return set;
  }

  static fromJson(value: unknown, root = true): FieldSet {
    if (typeof value !== 'object' || value === null) return root ? FieldSet.none : FieldSet.leaf;
    const entries = Object.entries(value);
    const children = entries
      .filter(([key]) => key !== '.')
      .map(([key, child]): [string, FieldSet] => [key, FieldSet.fromJson(child, false)]);
    const isMember = !root && (children.length === 0 || entries.some(([key]) => key === '.'));
    return new FieldSet(isMember, new Map(children));
  }
}

function hasMembers(value: object): boolean {
  for (const key in value) if (key !== '.') return true;
  return false;
}

/** A path as conflict messages write it: .spec.containers[name="web"].image */
export function formatFieldPath(path: readonly string[]): string {
  return path
    .map((key) => {
      const body = key.slice('f:'.length);
      if (key.startsWith('f:')) return `.${body}`;
      if (key.startsWith('v:')) return `[=${body}]`;
      if (key.startsWith('i:')) return `[${body}]`;
      const fields = Object.entries(JSON.parse(body) as Record<string, unknown>);
      return `[${fields.map(([name, value]) => `${name}=${JSON.stringify(value)}`).join(',')}]`;
    })
    .join('');
}
