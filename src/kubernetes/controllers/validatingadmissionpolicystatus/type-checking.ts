// Type-checks a ValidatingAdmissionPolicy's expressions against the kinds that it matches. Upstream: the TypeChecker of
// apiserver/pkg/admission/plugin/policy/validating.

import { admissionEnvironment, type Scope } from '../../api/cel/admission.ts';
import { CompileError, compile } from '../../api/cel/index.ts';
import { dynType, type Type } from '../../api/cel/types.ts';
import type { ExpressionWarning, ValidatingAdmissionPolicy } from '../../api/generated/types.ts';
import type { GroupVersionKind } from './open-api-types.ts';

export interface KnownType {
  kind: GroupVersionKind;
  type: Type;
}

const textOf = ({ group, version, kind }: GroupVersionKind) =>
  `${group === '' ? version : `${group}/${version}`}, Kind=${kind}`;

/** The type errors, by policy field. */
export function expressionWarnings(
  { spec }: ValidatingAdmissionPolicy,
  types: readonly KnownType[],
): ExpressionWarning[] {
  const scopes = types.map(({ kind, type }) => ({ kind, scope: scopeOf(spec, type) }));
  const warnings: ExpressionWarning[] = [];
  const check = (fieldRef: string, expression: string | undefined) => {
    if (!expression) return;
    const problems = scopes.flatMap(({ kind, scope }) => {
      const problem = problemOf(expression, scope);
      return problem === undefined ? [] : [`${textOf(kind)}: ${problem}`];
    });
    if (problems.length > 0) warnings.push({ fieldRef, warning: problems.join('\n') });
  };
  for (const [i, { expression, messageExpression }] of (spec?.validations ?? []).entries()) {
    check(`spec.validations[${i}].expression`, expression);
    check(`spec.validations[${i}].messageExpression`, messageExpression);
  }
  return warnings;
}

function problemOf(expression: string, scope: Scope): string | undefined {
  try {
    compile(expression, { ...admissionEnvironment(scope), validatesLiterals: true });
    return undefined;
  } catch (error) {
    if (error instanceof CompileError) return error.message;
    throw error;
  }
}

/** Infers the policy variables' types for this object type. A variable that fails to compile is dynamic. */
function scopeOf(spec: ValidatingAdmissionPolicy['spec'], object: Type): Scope {
  const variables = new Map<string, Type>();
  const scope: Scope = { params: spec?.paramKind !== undefined, authorizer: true, object, variables };
  for (const { name, expression } of spec?.variables ?? []) {
    try {
      variables.set(name, compile(expression, admissionEnvironment(scope)).type);
    } catch (error) {
      if (!(error instanceof CompileError)) throw error;
      variables.set(name, dynType);
    }
  }
  return scope;
}
