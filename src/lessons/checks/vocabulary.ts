// Finds the mistakes in a condition that its syntax does not show: unknown kinds, fields and values.

import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
import { isQualifiedName, isValidLabelValue } from '../../kubernetes/api/names.ts';
import { apiVersionOf, match } from '../../tools/kubectl/rest/discovery.ts';
import type { Schema } from '../../tools/kubectl/rest/openapi.ts';
import { parseManifests } from '../../tools/manifests/parse.ts';
import type { Lesson } from '../format/format.ts';
import { conditionNearMiss } from '../format/near-misses/condition.ts';
import { answerVariable, type Comparison, type Condition, type FieldTest, type ObjectCondition } from './condition.ts';
import { fieldNames, type Lookup, lookUp, suggestion, valueAt } from './field-path.ts';
import { addonKinds, builtInKinds, type KnownKind, kindsDefinedBy } from './known-kinds.ts';
import { wordingProblem } from './wording.ts';

export type LessonContents = Pick<Lesson, 'steps'> & Partial<Lesson>;

/** What a running cluster knows about a condition's kind. */
export interface Evidence {
  /** Empty if the cluster does not serve it. */
  served: KnownKind[];
  objects: unknown[];
  /** The trace shows that objects of this kind have existed. */
  hasExisted: boolean;
}

const comparisonOf = (condition: Condition): Comparison | undefined => {
  if (condition.type === 'object') return condition.field?.is;
  return 'is' in condition ? condition.is : undefined;
};

/** Whether it holds if nothing matches, so that a typo would make it pass. */
function holdsByAbsence(condition: Condition): boolean {
  if (comparisonOf(condition)?.operator === '!=') return true;
  if (condition.type === 'object') return condition.count.number === 0;
  return 'negated' in condition && condition.negated;
}

function comparisonProblem(condition: Condition): string | undefined {
  const nearMiss = holdsByAbsence(condition) ? conditionNearMiss(condition.text) : undefined;
  if (nearMiss) return nearMiss;
  const { operator = '', value = '' } = comparisonOf(condition) ?? {};
  const lacksNumber = /[<>]/.test(operator) && value !== answerVariable && Number.isNaN(Number(value));
  return lacksNumber ? `${operator} needs a number, not "${value}"` : undefined;
}

function labelProblem([key, value]: [string, string]): string | undefined {
  if (/^(metadata|spec|status)\.\w+$/.test(key))
    return `"${key}" is a field, not a label: write KIND ${key} = ${value}`;
  if (isQualifiedName(key).length > 0) return `"${key}" is not a valid label key`;
  const isValid = value === answerVariable || isValidLabelValue(value).length === 0;
  return isValid ? undefined : `${value} is not a valid label value`;
}

/** A value that the field can never have. */
function valueProblem({ type, enum: choices }: Schema, { path, is }: FieldTest): string | undefined {
  if (!is || !['=', '!='].includes(is.operator) || ['', answerVariable].includes(is.value)) return undefined;
  const isNumeric = type === 'integer' || type === 'number';
  if (isNumeric && Number.isNaN(Number(is.value))) return `${path} is a number, not "${is.value}"`;
  const allowed = type === 'boolean' ? ['true', 'false'] : choices?.map(String);
  if (!allowed || allowed.includes(is.value)) return undefined;
  return `${path} is never "${is.value}"${suggestion(is.value, allowed) || `: it is one of ${allowed.join(', ')}`}`;
}

const conditionStatus: Schema = { type: 'string', enum: ['True', 'False', 'Unknown'] };

/** Every kind's conditions have the same statuses, although the built-in schemas declare any string. */
function conditionStatusProblem(field: FieldTest): string | undefined {
  const [status, list, , last, ...rest] = field.steps;
  const isStatus = status === 'status' && list === 'conditions' && last === 'status' && rest.length === 0;
  return isStatus ? valueProblem(conditionStatus, field) : undefined;
}

const commentLine = /^[ \t]*(#|\/\/).*/gm;

export const isBuiltInKind = (kind: string): boolean => match(builtInKinds, kind) !== undefined;

/** The names that one lesson's conditions may use. */
export class Vocabulary {
  readonly #kinds: KnownKind[];
  /** The words of the lesson's text and files, apart from its conditions, in lowercase. */
  readonly #words: Set<string>;
  /** Without comments, which reach no event. */
  readonly #fileText: string;

  /** `installed` has the further objects that the lesson's cluster may get, of which the CRDs count. */
  constructor(lesson: LessonContents, installed: readonly { kind?: string }[] = []) {
    const { intro = '', steps, start = [], files = [], solution = [], ways = [] } = lesson;
    const ownFiles = [...start, ...files, ...solution, ...ways];
    const definitions = ownFiles
      .filter(({ text }) => text.includes('CustomResourceDefinition'))
      .flatMap(({ name, text }) => parseManifests(name, text).manifests.map(({ object }) => object));
    this.#kinds = [...builtInKinds, ...addonKinds, ...[...installed, ...definitions].flatMap(kindsDefinedBy)];

    const prose = steps.flatMap(({ blocks, tasks }) => [
      ...blocks.map((block) => ('text' in block ? block.text : '')),
      ...tasks.flatMap(({ title, hints }) => [title, ...hints]),
    ]);
    const fileText = ownFiles.map((file) => file.text).join('\n');
    this.#fileText = fileText.replace(commentLine, '');
    const text = [intro, ...prose, fileText].join('\n');
    this.#words = new Set(text.toLowerCase().match(/\w+/g));
  }

  /** Without `evidence`, it reports only what no cluster could set right. */
  problemOf(condition: Condition, evidence?: Evidence): string | undefined {
    const problem = comparisonProblem(condition);
    if (problem) return problem;
    if (condition.type === 'step') {
      const kindProblem = condition.kind ? this.#eventKindProblem(condition.kind, evidence) : undefined;
      return kindProblem ?? wordingProblem(condition, this.#fileText);
    }
    if (condition.type !== 'object') return undefined;
    const labelProblems = Object.entries(condition.labels).map(labelProblem);
    const statusProblem = condition.field && conditionStatusProblem(condition.field);
    return labelProblems.find(Boolean) ?? statusProblem ?? this.#objectProblem(condition, evidence);
  }

  /** A learner can only be asked to define a kind or a field that the lesson names somewhere. */
  #mentions(name: string): boolean {
    const words = name.toLowerCase().match(/\w+/g) ?? [];
    return words.every((word) => ['', 's', 'es'].some((ending) => this.#words.has(word + ending)));
  }

  #unknownKind(kind: string, evidence: Evidence | undefined): string {
    const known = [...this.#kinds, ...(evidence?.served ?? [])];
    const names = known.map((each) => (kind.includes('.') && each.group ? `${each.kind}.${each.group}` : each.kind));
    const advice = ": if it is a custom resource, add its CRD to the lesson's files";
    return `unknown kind "${kind}"${suggestion(kind, names) || advice}`;
  }

  /** Events name only the kind itself, with the group of a custom one. */
  #eventKindProblem(kind: string, evidence: Evidence | undefined): string | undefined {
    const known = [...this.#kinds, ...(evidence?.served ?? [])];
    const namesOf = (each: KnownKind) => [each.kind, qualifiedKind({ ...each, apiVersion: apiVersionOf(each) })];
    if (known.flatMap(namesOf).some((name) => name.toLowerCase() === kind.toLowerCase())) return undefined;
    const meant = match(known, kind);
    if (meant) return `"happened" needs the kind's own name: write ${meant.kind}, not ${kind}`;
    return evidence?.hasExisted || this.#mentions(kind.split('.')[0]!) ? undefined : this.#unknownKind(kind, evidence);
  }

  /** The lesson's files may hold a later version of the CRD that is installed. */
  #candidates(kind: string, served: KnownKind[] = []): KnownKind[] {
    const builtIn = match(builtInKinds, kind) as KnownKind | undefined;
    if (builtIn) return [builtIn];
    const isInGroup = ({ group }: KnownKind) => group === (served[0]?.group ?? group);
    return [...served, ...this.#kinds.filter((each) => match([each], kind) && isInGroup(each))];
  }

  #objectProblem(condition: ObjectCondition & Condition, evidence: Evidence | undefined): string | undefined {
    const { kind, field } = condition;
    const candidates = this.#candidates(kind, evidence?.served);
    if (candidates.length > 0) return field && this.#fieldProblem(condition, field, candidates, evidence);
    if (evidence?.hasExisted) return undefined;
    const wouldPass = evidence !== undefined && condition.count.number === 0;
    return !wouldPass && this.#mentions(kind.split('.')[0]!) ? undefined : this.#unknownKind(kind, evidence);
  }

  #fieldProblem(
    condition: ObjectCondition & Condition,
    field: FieldTest,
    kinds: KnownKind[],
    evidence?: Evidence,
  ): string | undefined {
    const isRisky = holdsByAbsence(condition);
    // Without an object, it cannot pass, and nothing shows that the field is wrong.
    const awaitsObject = condition.count.number > 0 && evidence?.objects.length === 0;

    const problemIn = (lookup: Lookup, { origin }: KnownKind): string | undefined => {
      const mayBeAdded = origin === 'custom' && !isRisky;
      if (lookup.type === 'found') return mayBeAdded ? undefined : valueProblem(lookup.node.schema, field);
      if (lookup.type === 'unknown') return mayBeAdded && this.#mentions(lookup.name) ? undefined : lookup.problem;

      const isSeen = evidence?.objects.some((object) => valueAt(object, field.steps) !== undefined);
      const unseen =
        isRisky && !awaitsObject && isSeen === false ? lookup.names.find((name) => !this.#mentions(name)) : undefined;
      return (
        unseen && `unknown field "${unseen}": no schema declares it, no object has it, and the lesson never names it`
      );
    };

    const problems = kinds.flatMap((kind) => {
      const schema = kind.schema?.();
      if (schema) return [problemIn(lookUp(schema, field.steps, kind.kind), kind)];
      // An aggregated API has objects, but no CRD.
      const isServed = evidence?.served.includes(kind);
      return isServed ? [problemIn({ type: 'undeclared', names: fieldNames(field.steps) }, kind)] : [];
    });
    return problems.every(Boolean) ? problems[0] : undefined;
  }
}
