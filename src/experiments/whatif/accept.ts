// `--accept`: objects that are still shown, and simulated if they can be, but do not decide the result.

import { formatList } from '../../explain/explanation.ts';
import { resources } from '../../kubernetes/api/resources.ts';
import { columnsOf } from './compare.ts';
import { InputError } from './input/input-error.ts';
import { workloadKinds } from './input/workloads.ts';
import { keyOf, type NotModelled, type ObjectName, type Scenario } from './scenario.ts';

/** A value of the flag. `kind` is as it was typed. */
export type AcceptPattern = ObjectName;

/** Takes KIND/NAME or KIND/NAMESPACE/NAME. */
export function parseAccept(text: string): AcceptPattern {
  const parts = text.split('/');
  const [kind, second, third] = parts;
  if (!kind || !second || third === '' || parts.length > 3) {
    throw new Error(`--accept needs KIND/NAME or KIND/NAMESPACE/NAME, such as sts/db, not ${JSON.stringify(text)}`);
  }
  return third === undefined ? { kind, name: second } : { kind, namespace: second, name: third };
}

const patternText = ({ kind, namespace, name }: AcceptPattern) => [kind, namespace, name].filter(Boolean).join('/');

/** As for kubectl: "StatefulSet", "statefulsets", "sts" or "statefulset.apps". A custom resource has only its kind. */
function namesKind(typed: string, kind: string): boolean {
  const resource = resources.find((each) => each.kind === kind);
  const names = resource ? [resource.singular, resource.plural, ...resource.shortNames] : [kind.toLowerCase()];
  const qualified = resource?.group ? names.map((name) => `${name}.${resource.group}`) : [];
  return [...names, ...qualified].includes(typed.toLowerCase());
}

const canBeAccepted = ({ object: { kind }, blocksVerdict }: NotModelled): boolean =>
  blocksVerdict || kind === 'Service' || workloadKinds.includes(kind);

const distinct = (objects: readonly ObjectName[]) => [...new Map(objects.map((each) => [keyOf(each), each])).values()];

function findObject(pattern: AcceptPattern, candidates: readonly ObjectName[]): ObjectName {
  const flag = `--accept=${patternText(pattern)}`;
  const ofKind = candidates.filter(({ kind }) => namesKind(pattern.kind, kind));
  const found = ofKind.filter(
    ({ namespace, name }) => name === pattern.name && (!pattern.namespace || namespace === pattern.namespace),
  );
  if (found.length === 1) return found[0]!;
  if (found.length > 1) {
    throw new InputError(`${flag} matches ${formatList(found.map(patternText))}. Name one, with its namespace.`);
  }
  const hint = ofKind.length > 0 ? ` Of that kind, there is ${formatList(ofKind.map(patternText), 8)}.` : '';
  throw new InputError(
    `${flag} matches no Service or workload, and nothing that makes the result inconclusive.${hint}`,
  );
}

/** Throws an InputError unless each pattern names exactly one object, so that a stale flag cannot go unnoticed. */
export function findAccepted(patterns: readonly AcceptPattern[], scenario: Scenario): ObjectName[] {
  const unmodelled = scenario.notModelled.filter(canBeAccepted).map(({ object }) => object);
  const candidates = distinct([...columnsOf(scenario), ...unmodelled]);
  return distinct(patterns.map((pattern) => findObject(pattern, candidates)));
}
