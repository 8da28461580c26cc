// Maps API server errors to manifest lines and shortens them. Covers what only the server can check: value ranges,
// custom resources and quotas.

import { resources } from '../../../kubernetes/api/resources.ts';
import { fieldsIn, locate, objectsIn, type Problem, pathSteps } from './locate.ts';

const invalidValueError = /^Invalid value: (?<literal>"(?:\\.|[^"\\])*"|[^:{[]+): (?<detail>.*)$/s;
/** The repeated path at the start of a detail, or the position before a leading "must". */
const subjectOfDetail = /^(?:\S* in body |(?=must ))/;

const nameInBody = /"metadata":\{[^{}]*"name":"(?<name>[^"]+)"/;
const expectedType = / in body must be of type (?<type>\S+): "/;
const mixedLiteral = /compilation failed: .*expected type '.+' but found '/;

export interface Refusal {
  message?: string | undefined;
  details?: { name?: string; kind?: string; causes?: { field?: string; message?: string }[] } | undefined;
}

/** Without `field`, the message is the server's own. */
type FieldProblem = Problem & { field?: { name: string; isUnknown: boolean } };

const nameOf = (path: string) => pathSteps(path).findLast((step) => typeof step === 'string') ?? path;
const isUnknownField = (message: string) => message.startsWith('unknown field "');

/** Locates a server error in the text. The request `body` distinguishes objects with the same name. */
export function refusedAt(text: string, refusal: Refusal, body = ''): FieldProblem[] {
  const message = refusal.message ?? '';
  const objects = objectsIn(text);
  const name = refusal.details?.name ?? nameInBody.exec(body)?.groups?.name;
  // `details.kind` is a kind in Invalid errors, and a resource name in the others.
  const refused = refusal.details?.kind ?? '';
  const refusedKind = resources.find(({ plural }) => plural === refused)?.kind ?? refused;
  const named = objects.filter((object) => object.name === name);
  const object =
    named.find(({ kind }) => kind === refusedKind) ?? named.find(({ kind }) => body.includes(`"${kind}"`)) ?? named[0];
  const documentIndex = object?.index ?? 0;
  const causes: { path: string; message: string }[] = [];
  for (const cause of refusal.details?.causes ?? []) {
    if (cause.field) causes.push({ path: cause.field, message: cause.message ?? message });
  }
  const fields = causes.length > 0 ? causes : fieldsIn(message);
  if (fields.length === 0) return [{ ...locate(text, documentIndex, 'kind'), message }];
  return fields.map((field) => ({
    ...locate(text, documentIndex, field.path),
    message: explainFieldError(field.path, field.message),
    field: { name: nameOf(field.path), isUnknown: isUnknownField(field.message) },
  }));
}

const compilationError = /^compilation failed: ERROR: <input>:\d+:\d+: (?<problem>.*?)(\s+\| |$)/m;

/** "Invalid value: -1: must be ..." of spec.replicas as "`replicas` cannot be `-1`: it must be ...". */
export function explainFieldError(path: string, message: string): string {
  const field = `\`${nameOf(path)}\``;
  if (mixedLiteral.test(message))
    return `${field} has a list or map of mixed types. Convert its items to one type, with \`string()\` or \`dyn()\`.`;
  const invalid = invalidValueError.exec(message)?.groups;
  if (invalid) {
    const { literal = '', detail = '' } = invalid;
    const compilation = compilationError.exec(detail)?.groups;
    if (compilation) return `${field} does not compile: ${compilation.problem}`;
    const value = literal.replace(/^"(.*)"$/s, '$1');
    // A CRD's schema repeats the path and the value. For a wrong type, the "value" is the type that was found.
    const type = expectedType.exec(detail)?.groups?.type;
    if (type && /^(object|array|string|integer|number|float64|boolean|null)$/.test(value))
      return `${field} must be of type ${type.replace(',', ' or ')}, not ${value}.`;
    const reason = type ? `it must be of type ${type}` : detail.replace(subjectOfDetail, 'it ');
    return `${field} cannot be \`${value}\`: ${reason}`;
  }
  const required = /^Required value(?:: (?<detail>.*))?$/s.exec(message)?.groups;
  if (required) return required.detail ? `${field} is missing: ${required.detail}` : `${field} is missing.`;
  const unsupported = /^Unsupported value: (?<value>.*?): supported values: (?<choices>.*)$/s.exec(message)?.groups;
  if (unsupported) {
    const choices = unsupported.choices!.replaceAll(',', ', ').replace(/ {2}/g, ' ');
    return `${field} cannot be ${unsupported.value}. It can be ${choices}.`;
  }
  if (isUnknownField(message)) return `There is no field ${field} here.`;
  return `${field}: ${message}`;
}
