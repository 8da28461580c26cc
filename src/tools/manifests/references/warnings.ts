// Warnings about dangling references, with quick fixes for near misses.

import { addons } from '../../../addons/registry.ts';
import { dirname } from '../../../base/files/path.ts';
import { splitKind } from '../../../base/lib/qualified-kind.ts';
import { formatSelector, type Selector } from '../../../kubernetes/api/selection/labels.ts';
import { closest } from '../../kubectl/advice/finding.ts';
import { originalName } from '../buffer-names.ts';
import type { Diagnostic } from '../diagnostic.ts';
import type { ManifestFile } from '../manifest.ts';
import type { Field } from '../rules/field.ts';
import {
  lacksPart,
  type NameReference,
  type Part,
  type Reference,
  type SelectorReference,
} from '../rules/reference.ts';
import { yamlScalar } from '../scalar.ts';
import { misspelledDeclaration } from './declarations.ts';
import type { Entry } from './entries.ts';
import { placeOf } from './navigation.ts';
import { matches, type Resolver, type Usage } from './resolver.ts';

/** Bounds the search for near misses, which compares each dangling name with all others. */
const maxWarnings = 50;
const maxNameLength = 253;
const maxLengthDifference = 2;
const maxListed = 6;

interface Warning {
  field: Field;
  message: string;
  replacement?: unknown;
}

interface UsageWarning {
  usage: Usage;
  warning: Warning;
}

/** Whether the text has a placeholder for envsubst, kustomize vars or a template engine. */
const isPlaceholder = (text: string) => /[$<{]/.test(text);

/** Whether it refers to something in the same object. */
function isLocal(reference: Reference): boolean {
  if (reference.by === 'selector') return reference.own === true;
  return reference.by === 'part' && !reference.where;
}

function nearMiss(word: string, names: string[]): string | undefined {
  if (word.length > maxNameLength) return undefined;
  const ofSimilarLength = [...new Set(names)].filter(
    (name) => name !== word && Math.abs(name.length - word.length) <= maxLengthDifference,
  );
  return closest(word, ofSimilarLength);
}

function formatList(values: string[]): string {
  const unique = [...new Set(values)];
  return unique.slice(0, maxListed).join(', ') + (unique.length > maxListed ? ', …' : '');
}

function missingName(resolver: Resolver, usage: Usage, { kind, name, field }: NameReference): Warning | undefined {
  if (!name || isPlaceholder(name)) return undefined;
  const subject = `${kind} "${name}"`;
  const addon = addons.find(({ ingressClass }) => kind === 'IngressClass' && ingressClass === name);
  if (addon) {
    return { field, message: `${subject} comes with an add-on. To enable it, run: addons enable ${addon.name}` };
  }

  const candidateNames = resolver.candidates(usage).flatMap(({ names }) => names);
  const near = nearMiss(name, candidateNames);
  const withSameName = resolver.ofKind(kind).filter(({ names }) => names.includes(name));
  const elsewhere = withSameName.flatMap(({ namespaces }) => namespaces);
  // The field can also hold a namespace: "NAMESPACE/NAME" or "NAME.NAMESPACE.svc".
  const start = field.text.lastIndexOf('/') + 1;
  return {
    field,
    message:
      elsewhere.length > 0
        ? `${subject} is not in namespace ${resolver.namespacesOf(usage)?.[0]}, but in ${formatList(elsewhere)}.`
        : `${subject} was not found in the files or the cluster.`,
    replacement: near && field.text.slice(0, start) + near + field.text.slice(start + name.length),
  };
}

/** The term without which the selector would match, preferring one that looks like a typo. */
function faultyTerm(terms: SelectorReference['terms'], selector: Selector, candidates: Entry[]) {
  const suspects: Omit<Warning, 'message'>[] = [];
  for (const { key, values } of terms) {
    const others = selector.filter((each) => each.key !== key.text);
    const matchingOthers = candidates.filter((each) => matches(others, each));
    const labels = matchingOthers.flatMap((each) => each.labels.flatMap(Object.entries<string>));
    if (labels.length === 0) continue;

    const [value] = values;
    if (value) {
      const knownValues = labels.filter(([name]) => name === key.text).map(([, text]) => text);
      suspects.push({ field: value, replacement: nearMiss(value.text, knownValues) });
    }
    const knownKeys = labels.filter(([, text]) => !value || text === value.text).map(([name]) => name);
    suspects.push({ field: key, replacement: nearMiss(key.text, knownKeys) });
  }
  return suspects.find(({ replacement }) => replacement) ?? suspects[0];
}

function unmatchedSelector(resolver: Resolver, usage: Usage, reference: SelectorReference): Warning | undefined {
  const { selector, kind, own, terms, field } = reference;
  const scope = resolver.namespacesOf(usage);
  // A namespace selector that matches nothing has its own warning.
  if (!selector?.length || scope?.length === 0) return undefined;
  const text = formatSelector(selector);
  if (isPlaceholder(text)) return undefined;
  // The usual way to allow DNS in a NetworkPolicy. Some of Drydock's clusters resolve names without these pods.
  const reachesKubeSystem = !scope || scope.includes('kube-system');
  if (!own && text === 'k8s-app=kube-dns' && reachesKubeSystem) return undefined;

  const target = kind === 'Pod' ? 'pod or pod template' : kind;
  const where = scope ? ` in namespace ${formatList(scope)}` : '';
  return {
    field: terms[0]?.values[0] ?? field,
    message: own
      ? `The selector ${text} does not match the labels of the pod template.`
      : `No ${target}${where} matches ${text}.`,
    ...faultyTerm(terms, selector, resolver.candidates(usage)),
  };
}

function missingPart({ reference }: Usage, part: Part, targets: Entry[]): Warning | undefined {
  const { field, noun, definedIn } = part;
  if (!field.text || isPlaceholder(field.text)) return undefined;
  if (!targets.every(({ content }) => content && lacksPart(content, part))) return undefined;

  const definitions = targets.flatMap(({ content }) => definedIn(content!) ?? []).filter(({ text }) => text);
  const known = [...new Set(definitions.map(({ value }) => value))];
  const numbers = known.filter((value) => typeof value === 'number');
  const isNumber = typeof field.value === 'number';
  const what = isNumber ? `${noun} ${field.text}` : `${noun} "${field.text}"`;
  const { kind } = splitKind(reference.kind);
  const message = {
    name: `${kind} "${targets[0]?.names[0]}" has no ${what}.`,
    selector: `The selected pods declare no ${what}.`,
    part: isLocal(reference) ? `The ${what} is not declared.` : `No matching ${kind} defines the ${what}.`,
  }[reference.by];
  const near = nearMiss(field.text, known.map(String));
  const replacement = isNumber && numbers.length === 1 ? numbers[0] : known.find((value) => String(value) === near);
  const available =
    replacement === undefined && known.length > 0 ? ` Available: ${formatList(known.map(String))}.` : '';
  return { field, message: message + available, replacement };
}

/** The lines that belong to no manifest, such as those of a document with a syntax error. */
function unparsedText({ text, manifests }: ManifestFile): string {
  const lines = text.split('\n');
  for (const { line, endLine } of manifests) lines.fill('', line - 1, endLine);
  return lines.filter((line) => !/^\s*(#|$)/.test(line)).join('\n');
}

const isMentioned = (reference: Reference, text: string): boolean =>
  reference.by === 'selector'
    ? reference.terms.every(({ key }) => text.includes(`${key.text}:`))
    : text.includes(`kind: ${splitKind(reference.kind).kind}`);

function check(resolver: Resolver, usage: Usage, unparsed: string): (Warning | undefined)[] {
  const { from, reference } = usage;
  if (reference.optional || isPlaceholder(reference.namespace ?? from.namespaces.join())) return [];
  // A patch is only part of an object.
  if (from.source.isPatch && isLocal(reference)) return [];
  // A chart's other templates cannot be parsed, so what they define is unknown.
  if (/(^|\/)templates\//.test(originalName(from.source.file)) && !isLocal(reference)) return [];
  // The target may be half-typed.
  if (unparsed.includes('kind:') && !isLocal(reference) && isMentioned(reference, unparsed)) return [];
  const targets = resolver.suppliers(usage);
  if (targets.length === 0) {
    if (!isLocal(reference) && !resolver.isLoaded(reference.kind)) return [];
    if (reference.by === 'name') return [missingName(resolver, usage, reference)];
    if (reference.by === 'selector') return [unmatchedSelector(resolver, usage, reference)];
  }
  return reference.parts?.map((part) => missingPart(usage, part, targets)) ?? [];
}

function diagnosticOf({ from }: Usage, { field, message, replacement }: Warning): Diagnostic {
  const place = placeOf(from.source.manifest, field);
  if (replacement === undefined) return { ...place, severity: 'warning', message };
  const quoted = JSON.stringify(replacement);
  const fix = { label: `Change to ${quoted}`, edits: [{ ...place, text: yamlScalar(replacement) }] };
  return { ...place, severity: 'warning', message: `${message} Did you mean ${quoted}?`, fix };
}

/** Yields before each reference. */
function* warningsIn(resolver: Resolver, file: ManifestFile, usages: Usage[]): Generator<void, UsageWarning[]> {
  const found: UsageWarning[] = [];
  const unparsed = usages.length > 0 ? unparsedText(file) : '';
  for (const usage of usages) {
    if (found.length > maxWarnings) break;
    yield;
    for (const warning of check(resolver, usage, unparsed)) {
      if (warning) found.push({ usage, warning });
    }
  }
  return found;
}

const folderOf = ({ name }: ManifestFile) => dirname(`/${originalName(name)}`);

/** Also marks declarations that references from the same folder narrowly miss. Yields between units of work. */
export function* danglingReferences(resolver: Resolver, file: ManifestFile): Generator<void, Diagnostic[]> {
  const warnings = yield* warningsIn(resolver, file, resolver.usagesIn(file));
  const found = warnings.slice(0, maxWarnings).map(({ usage, warning }) => diagnosticOf(usage, warning));
  const excess = warnings[maxWarnings];
  if (excess) {
    const message = `Only the first ${maxWarnings} dangling references of a file are marked.`;
    const notice = diagnosticOf(excess.usage, { field: excess.warning.field, message });
    return [...found, { ...notice, severity: 'info' }];
  }
  const kinds = resolver.kindsIn(file);
  for (const other of resolver.files) {
    if (other.name === file.name || folderOf(other) !== folderOf(file)) continue;
    const usages = resolver.usagesIn(other).filter(({ reference }) => kinds.has(reference.kind) && !isLocal(reference));
    warnings.push(...(yield* warningsIn(resolver, other, usages)));
  }
  for (const { usage, warning } of warnings) {
    yield;
    if (typeof warning.replacement !== 'string') continue;
    const mark = yield* misspelledDeclaration(resolver, file, usage, warning.field, warning.replacement);
    if (mark && !found.some(({ line }) => line === mark.line)) found.push(mark);
  }
  return found;
}
