// Selector and template checks shared by long-running workloads (pkg/apis/apps/validation, pkg/apis/core/validation).

import { type FieldErrorList, forbidden, invalid, notSupported, required } from '../../field-error.ts';
import type { LabelSelector, PodTemplateSpec } from '../../generated/types.ts';
import { labelSelectorAsSelector, type Selector, selectorMatches } from '../../selection/labels.ts';
import { immutable, specPath, validateLabelSelector } from '../common.ts';
import { validatePodTemplate } from '../pods/pods.ts';

export const templatePath = specPath.child('template');
const selectorPath = specPath.child('selector');

export const isEmpty = (selector: LabelSelector): boolean =>
  Object.keys(selector.matchLabels ?? {}).length + (selector.matchExpressions ?? []).length === 0;

/** Validates and parses a selector. Returns undefined if it is unparsable. An absent selector matches nothing. */
export function parsedSelector(errors: FieldErrorList, selector: LabelSelector | undefined): Selector | undefined {
  const before = errors.length;
  validateLabelSelector(errors, selector, selectorPath);
  return errors.length > before ? undefined : labelSelectorAsSelector(selector);
}

/** Like parsedSelector, but the selector is required and must not be empty. `kind` appears in the message. */
export function requiredSelector(
  errors: FieldErrorList,
  selector: LabelSelector | undefined,
  kind: string,
  unparsable: string,
): Selector | undefined {
  if (!selector) errors.push(required(selectorPath));
  const parsed = parsedSelector(errors, selector);
  if (selector && isEmpty(selector))
    errors.push(invalid(selectorPath, selector, `empty selector is invalid for ${kind}`));
  if (!parsed) errors.push(invalid(selectorPath, selector ?? null, unparsable));
  return parsed;
}

/** The selector must match the template's labels. */
export function selectsTemplate(
  errors: FieldErrorList,
  selector: Selector,
  template: PodTemplateSpec | undefined,
  at = templatePath,
): void {
  const labels = template?.metadata?.labels;
  if (!selectorMatches(selector, labels))
    errors.push(invalid(at.child('metadata', 'labels'), labels ?? null, '`selector` does not match template `labels`'));
}

/** These kinds' pods must run indefinitely. `kind` appears in the message. */
export function runsForEver(errors: FieldErrorList, template: PodTemplateSpec | undefined, kind: string): void {
  const spec = template?.spec;
  if (spec?.restartPolicy !== 'Always')
    errors.push(notSupported(templatePath.child('spec', 'restartPolicy'), spec?.restartPolicy ?? '', ['Always']));
  if (spec?.activeDeadlineSeconds !== undefined)
    errors.push(
      forbidden(
        templatePath.child('spec', 'activeDeadlineSeconds'),
        `activeDeadlineSeconds in ${kind} is not Supported`,
      ),
    );
}

/** The template of ReplicaSets, and so of Deployments (ValidatePodTemplateSpecForReplicaSet). */
export function replicatedTemplate(
  errors: FieldErrorList,
  template: PodTemplateSpec | undefined,
  selector: Selector,
  kind = 'ReplicaSet',
): void {
  if (selector.length > 0) selectsTemplate(errors, selector, template);
  validatePodTemplate(errors, template, templatePath);
  runsForEver(errors, template, kind);
}

/** The selector is immutable. */
export function validateSelectorUpdate(
  object: { spec: { selector?: unknown } },
  old: { spec: { selector?: unknown } },
): FieldErrorList {
  const errors: FieldErrorList = [];
  immutable(errors, selectorPath, object.spec.selector, old.spec.selector);
  return errors;
}
