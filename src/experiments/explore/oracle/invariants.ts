// The user's invariants: CEL expressions over `object`, `oldObject`, a list for each resource, such as `pods`, and
// `faults`, the kinds of the run's faults so far.

import { withErrorContext } from '../../../base/lib/errors.ts';
import { type Compiled, compile, environmentOf } from '../../../kubernetes/api/cel/index.ts';
import { fromJson } from '../../../kubernetes/api/cel/json.ts';
import { boolType, dynType, formatType, listOf, stringType } from '../../../kubernetes/api/cel/types.ts';
import type { DiscoveredResource, KubernetesObject } from '../../../kubernetes/client/index.ts';
import type { FaultKind } from '../faults.ts';

export type ListedKind = Pick<DiscoveredResource, 'resource' | 'kind'>;

/** The object as it was written, or undefined after a deletion; and its earlier state, if it had one. */
export interface WrittenObject {
  object: KubernetesObject | undefined;
  oldObject: KubernetesObject | undefined;
}

const invalid =
  "invalid invariant (its variables are object, oldObject, faults, and lower-case plurals such as 'configmaps')";

export class Invariants {
  readonly #compiled: [expression: string, Compiled][];
  readonly #kinds: ReadonlyMap<string, string>;

  /** Throws if one does not compile. */
  constructor(expressions: readonly string[], resources: readonly ListedKind[]) {
    // Of two resources with one name, such as pods and their metrics, the first counts.
    this.#kinds = new Map(resources.toReversed().map(({ resource, kind }) => [resource, kind]));
    const lists = [...this.#kinds.keys()].map((name) => [name, listOf(dynType)] as const);
    const environment = environmentOf([
      ...lists,
      ['object', dynType],
      ['oldObject', dynType],
      ['faults', listOf(stringType)],
    ]);
    this.#compiled = expressions.map((expression) => {
      const compiled = withErrorContext(invalid, () => compile(expression, environment));
      const type = formatType(compiled.type);
      if (type !== formatType(boolType) && type !== formatType(dynType))
        throw new Error(`the invariant ${expression} must be true or false, but its type is ${type}`);
      return [expression, compiled];
    });
  }

  /** The first that is false. Throws if one cannot be evaluated. */
  broken(
    written: WrittenObject,
    all: (kind: string) => KubernetesObject[],
    faults: readonly FaultKind[],
  ): string | undefined {
    const variable = (name: string) => {
      if (name === 'object' || name === 'oldObject') return fromJson(written[name] ?? null);
      if (name === 'faults') return fromJson(faults);
      const kind = this.#kinds.get(name);
      return kind === undefined ? undefined : fromJson(all(kind));
    };
    return this.#compiled.find(([expression, compiled]) => {
      const { value, error } = compiled.run(variable);
      if (typeof value === 'boolean') return !value;
      const cause = error
        ? `${error.message}. Test a field with has(), and an object with != null`
        : 'it is neither true nor false';
      throw new Error(`the invariant ${expression} cannot be evaluated: ${cause}`);
    })?.[0];
  }
}
