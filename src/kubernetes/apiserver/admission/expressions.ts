// Compiles and evaluates the CEL expressions of policies and matchConditions (apiserver/pkg/admission/plugin/cel).
//
// Invariant: the expressions of one evaluation share a cost budget.

import { joinErrors } from '../../../base/lib/errors.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Result } from '../../../base/lib/result.ts';
import { admissionEnvironment, type Scope } from '../../api/cel/admission.ts';
import { type AuthorizationQuestion, AuthorizerValue, ResourceCheck } from '../../api/cel/functions/authorizer.ts';
import { type Compiled, CompileError, compile, type Environment, perCallLimit } from '../../api/cel/index.ts';
import { fromJson } from '../../api/cel/json.ts';
import { formatType } from '../../api/cel/types.ts';
import { CelError, CostExceeded, MapValue, type Value } from '../../api/cel/values.ts';
import type { Namespace } from '../../api/generated/types.ts';
import type { Authorizer } from '../auth/authorizer.ts';
import type { KubeObject } from '../object.ts';
import type { AdmissionAttributes } from './admission.ts';
import type { Matched } from './matching.ts';

const environments = new Map<string, Environment>();

/** Environments without policy variables are cached. */
function environment(scope: Scope): Environment {
  const { params, authorizer, mutation, variables } = scope;
  if (variables.size > 0) return admissionEnvironment(scope);
  const key = `${params} ${authorizer} ${mutation}`;
  return getOrInsert(environments, key, () => admissionEnvironment(scope));
}

/** Compiles an expression whose type must be in `wanted` ('any' allows all). A `stored` one may have any literals. */
export function compileExpression(
  source: string,
  scope: Scope,
  wanted: readonly string[],
  { stored = false } = {},
): Result<Compiled> {
  try {
    const compiled = compile(source, { ...environment(scope), validatesLiterals: !stored });
    const got = formatType(compiled.type);
    if (wanted.includes('any') || wanted.includes(got)) return { ok: true, value: compiled };
    const shown = wanted.length === 1 ? wanted[0] : `one of [${wanted.join(' ')}]`;
    return { ok: false, error: `must evaluate to ${shown} but got ${got}` };
  } catch (error) {
    if (error instanceof CompileError) return { ok: false, error: `compilation failed: ${error.message}` };
    throw error;
  }
}

/** A compiled expression or its compilation error. Built on first use, after its policy passed validation. */
export interface Prepared {
  source: string;
  program: Compiled | undefined;
  error: string | undefined;
}

export function prepare(source: string, scope: Scope, wanted: readonly string[]): Prepared {
  const compiled = compileExpression(source, scope, wanted, { stored: true });
  if (!compiled.ok) return { source, program: undefined, error: `compilation error: ${compiled.error}` };
  return { source, program: compiled.value, error: undefined };
}

class LazyVariables extends MapValue {
  readonly #known = new Map<string, Value | CelError>();
  readonly #make: (name: string) => Value | CelError | undefined;
  constructor(make: (name: string) => Value | CelError | undefined) {
    super();
    this.#make = make;
  }
  get(key: Value): Value | undefined {
    const name = String(key);
    let value = this.#known.get(name);
    if (value === undefined) {
      value = this.#make(name);
      if (value !== undefined) this.#known.set(name, value);
    }
    if (value instanceof CelError) throw value;
    return value;
  }
  keys(): Value[] {
    return [];
  }
  get size(): number {
    return 0;
  }
}

export interface Inputs {
  attributes: AdmissionAttributes;
  matched: Matched;
  params: KubeObject | undefined;
  namespace: Namespace | undefined;
  authorizer: Authorizer;
}

/** One evaluation of a policy: its inputs, variable values and remaining cost budget. */
export class Evaluation {
  #budget: number;
  readonly #inputs: Inputs;
  readonly #variables: ReadonlyMap<string, Prepared>;
  readonly #values = new Map<string, Value | undefined>();

  constructor(inputs: Inputs, variables: ReadonlyMap<string, Prepared>, budget: number) {
    this.#inputs = inputs;
    this.#variables = variables;
    this.#budget = budget;
  }

  /** Returns the value, or upstream's error message. */
  run({ source, program, error }: Prepared): { value: Value } | { error: string } {
    if (!program) return { error: error as string };
    const outcome = program.run((name) => this.#variable(name), perCallLimit);
    this.#budget -= outcome.cost;
    if (this.#budget < 0)
      return { error: 'validation failed due to running out of cost budget, no further validation rules will be run' };
    if (outcome.error instanceof CostExceeded || outcome.error)
      return { error: `expression '${source}' resulted in error: ${outcome.error?.message}` };
    return { value: outcome.value as Value };
  }

  #variable(name: string): Value | undefined {
    if (this.#values.has(name)) return this.#values.get(name);
    const value = this.#make(name);
    this.#values.set(name, value);
    return value;
  }

  #make(name: string): Value | undefined {
    const { matched, params, namespace } = this.#inputs;
    switch (name) {
      case 'object':
        return fromJson(matched.object ?? null);
      case 'oldObject':
        return fromJson(matched.old ?? null);
      case 'params':
        return fromJson(params ?? null);
      case 'namespaceObject':
        return fromJson(namespace ?? null);
      case 'request':
        return fromJson(admissionRequest(this.#inputs.attributes, matched));
      case 'authorizer':
        return new AuthorizerValue((question) => this.#authorize(question), {});
      case 'authorizer.requestResource':
        return this.#requestResource();
      case 'variables':
        return new LazyVariables((variable) => this.#composed(variable));
      default:
        return undefined;
    }
  }

  #composed(name: string): Value | CelError | undefined {
    const prepared = this.#variables.get(name);
    if (!prepared) return undefined;
    const outcome = prepared.program?.run((inner) => this.#variable(inner), perCallLimit);
    this.#budget -= outcome?.cost ?? 0;
    const why = outcome ? outcome.error?.message : prepared.error;
    if (outcome?.value === undefined) return new CelError(`composited variable "${name}" fails to evaluate: ${why}`);
    return outcome.value;
  }

  #requestResource(): Value {
    const { resource, subresource, namespace, name } = this.#inputs.attributes;
    return new ResourceCheck((question) => this.#authorize(question), {
      group: resource.group,
      resource: resource.resource,
      subresource,
      namespace,
      name,
    });
  }

  #authorize(question: AuthorizationQuestion): { allowed: boolean; reason: string } {
    const { attributes, authorizer } = this.#inputs;
    const account = question.serviceAccount;
    const user = account
      ? {
          name: `system:serviceaccount:${account.namespace}:${account.name}`,
          uid: '',
          groups: ['system:serviceaccounts', `system:serviceaccounts:${account.namespace}`, 'system:authenticated'],
          extra: {},
        }
      : attributes.user;
    const { decision, reason } = authorizer.authorize({
      user,
      verb: question.verb,
      isResource: question.path === undefined,
      namespace: question.namespace ?? '',
      group: question.group ?? '',
      version: '*',
      resource: question.resource ?? '',
      subresource: question.subresource ?? '',
      name: question.name ?? '',
      path: question.path ?? '',
    });
    return { allowed: decision === 'allow', reason };
  }
}

/** The empty kind of CONNECT makes the request's `options` null. */
const optionsKinds = { CREATE: 'CreateOptions', UPDATE: 'UpdateOptions', DELETE: 'DeleteOptions', CONNECT: '' };

/** The request of an AdmissionReview, without uid, object and oldObject. */
export function admissionRequest(attributes: AdmissionAttributes, { resource: matched }: Matched) {
  const { resource, subresource, operation, name, namespace, user, dryRun, context } = attributes;
  const sub = resource.subresources.find((each) => each.name === subresource);
  const kindOf = ({ group, version, kind }: typeof resource) => ({
    group: sub?.group ?? group,
    version: sub?.version ?? version,
    kind: sub?.kind ?? kind,
  });
  const resourceOf = ({ group, version, resource: plural }: typeof resource) => ({ group, version, resource: plural });
  const optionsKind = optionsKinds[operation];
  const isPatch = context.info.verb === 'patch' && operation !== 'DELETE';
  const query = context.url.searchParams;
  const fieldManager = query.get('fieldManager');
  const fieldValidation = query.get('fieldValidation');
  return {
    kind: kindOf(matched),
    resource: resourceOf(matched),
    ...(subresource && { subResource: subresource }),
    requestKind: kindOf(resource),
    requestResource: resourceOf(resource),
    ...(subresource && { requestSubResource: subresource }),
    ...(name && { name }),
    ...(namespace && { namespace }),
    operation,
    userInfo: {
      username: user.name,
      ...(user.uid && { uid: user.uid }),
      groups: user.groups,
      ...(Object.keys(user.extra).length > 0 && { extra: user.extra }),
    },
    dryRun,
    options: optionsKind
      ? {
          kind: isPatch ? 'PatchOptions' : optionsKind,
          apiVersion: 'meta.k8s.io/v1',
          ...(dryRun && { dryRun: ['All'] }),
          ...(fieldManager && { fieldManager }),
          ...(fieldValidation && { fieldValidation }),
        }
      : null,
  };
}

/** Whether all matchConditions are true. Throws their combined errors if the failurePolicy is Fail. */
export function conditionsHold(evaluation: Evaluation, conditions: readonly Prepared[], failClosed: boolean): boolean {
  const errors: string[] = [];
  for (const condition of conditions) {
    const outcome = evaluation.run(condition);
    if ('error' in outcome) errors.push(outcome.error);
    else if (outcome.value !== true) return false;
  }
  if (errors.length === 0) return true;
  if (!failClosed) return false;
  throw new CelError(joinErrors(errors));
}
