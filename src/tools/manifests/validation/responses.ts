// Turns the Status and the warnings of a dry run into findings.

import { messageOf } from '../../../base/lib/errors.ts';
import { webhookSkipped } from '../../../kubernetes/api/endpoints/background.ts';
import { findKind } from '../../../kubernetes/api/resources.ts';
import { decodeTyped } from '../../../kubernetes/api/serializer/decode.ts';
import { notActedOn } from '../../../kubernetes/api/support/warnings.ts';
import { fieldsIn, pathSteps } from '../../kubectl/advice/locate.ts';
import { explainFieldError } from '../../kubectl/advice/server-errors.ts';
import type { FieldPath, Manifest } from '../manifest.ts';
import { locateAdmissionError } from './admission-errors.ts';
import type { DryRun } from './dry-run.ts';
import { locateFieldError } from './field-errors.ts';
import { childrenAt, errorAt, type Finding, isCollection, valueAt } from './finding.ts';

type Draft = Manifest['object'];
type Cause = { field?: string; message?: string };

/** The errors for a bad quantity, time or base64 string name no field, so each field is decoded on its own. */
function undecodable(object: Draft, type: string, path: FieldPath = []): Finding[] {
  let alone = valueAt(object, path);
  for (const step of path.toReversed()) {
    alone = typeof step === 'number' ? [alone] : { [step]: alone };
  }
  try {
    decodeTyped(type, alone);
    return [];
  } catch (error) {
    const inner = childrenAt(object, path).flatMap((child) => undecodable(object, type, child.path));
    const message = messageOf(error).replace(
      /^quantities must match.*|^unable to parse.*/,
      'Invalid quantity. Examples: 250m, 2, 512Mi, 1G.',
    );
    return inner.length > 0 ? inner : [errorAt(path, message)];
  }
}

/** Omits regular expressions, printed structs and diffs. */
const shortened = (message: string) =>
  message
    .replace(/\n.*/s, '')
    .replace(/, regex used for validation is '.*'\)/, ')')
    .replace(/^Invalid value: (?:\{.*\}|\[.*\]|null|""): |^Forbidden: /, '');

function decodingErrors(object: Draft, message = ''): Finding[] {
  const type = findKind(object.apiVersion, object.kind)?.type;
  const unknown = message.includes('strict decoding error') ? fieldsIn(message) : [];
  const findings = type ? undecodable(object, type) : [];
  for (const field of unknown) findings.push(errorAt(pathSteps(field.path), field.message));
  return findings;
}

/** Such as `Invalid value: "x"`, with a value that is neither empty nor zero. */
const nonEmptyValueError = /^(\w+ value: ("[^"]|-?[1-9])|Too long)/;

/** Whether the error is about a value that the user wrote, and so is not a consequence of removing another field. */
const isBadValue = ({ message = '' }: Cause) => nonEmptyValueError.test(message) && !message.includes('immutable');

/** The server does not validate an object that it cannot decode, so this tries again without the offending fields. */
export async function maskedFindings(
  object: Draft,
  { status }: DryRun,
  dryRun: (draft: Draft) => Promise<DryRun>,
): Promise<Finding[]> {
  const errors = status ? decodingErrors(object, status.message) : [];
  if (errors.length === 0) return [];
  const draft = structuredClone(object);
  for (const { path } of errors) {
    const parent = valueAt(draft, path.slice(0, -1));
    if (isCollection(parent)) delete parent[path.at(-1) ?? ''];
  }
  const response = await dryRun(draft);
  const causes = response.status?.details?.causes?.filter((cause) => namesField(cause) && isBadValue(cause));
  return causeFindings(object, causes ?? [], response.live);
}

export function statusFindings(object: Draft, { status, live }: DryRun): Finding[] {
  if (!status) return [];
  const { message = '', details } = status;
  const structural = decodingErrors(object, message);
  if (structural.length > 0) return structural;
  const causes = (details?.causes ?? []).filter(namesField);
  return causes.length > 0 ? causeFindings(object, causes, live) : locateAdmissionError(object, message);
}

const namesField = ({ field }: Cause) => field && !['patch', '<nil>'].includes(field);

function causeFindings(object: Draft, causes: Cause[], live: DryRun['live']): Finding[] {
  return causes.flatMap(({ field = '', message = '' }) =>
    locateFieldError(object, field, message, live).map((path) => ({
      ...errorAt(path, explainFieldError(field, shortened(message))),
      field,
    })),
  );
}

/** `template` is the path of the object's pod template, if it has one. */
export function warningFindings(object: Draft, warning: string, template: FieldPath = []): Finding[] {
  const severity = warning.includes(notActedOn) || warning.endsWith(webhookSkipped) ? 'info' : 'warning';
  if (warning.startsWith('would violate')) {
    const violations = locateAdmissionError(valueAt(object, template), warning);
    return violations.map(({ path, message }) => ({ path: [...template, ...path], severity, message }));
  }

  const annotation = /^annotation "(.*?)"/.exec(warning)?.[1];
  const leadingPath = /^\w+[.[][^\s:]+/.exec(warning)?.[0];
  const field = annotation ? `metadata.annotations[${annotation}]` : leadingPath;
  return locateFieldError(object, field ?? 'kind', '').map((path) => ({ path, severity, message: warning }));
}
