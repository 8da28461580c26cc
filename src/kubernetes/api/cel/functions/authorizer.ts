// The `authorizer` library, with which a policy checks permissions (apiserver/pkg/cel/library/authz.go). The creator of
// the Authorizer value supplies the decisions.

import type { Declaration } from '../environment.ts';
import { OpaqueValue, type Value } from '../values.ts';

/** An authorization check. `path` is for non-resource URLs. */
export interface AuthorizationQuestion {
  verb: string;
  path?: string;
  group?: string;
  resource?: string;
  subresource?: string;
  namespace?: string;
  name?: string;
  fieldSelector?: string;
  labelSelector?: string;
  /** Checks this service account instead of the request's user. */
  serviceAccount?: { namespace: string; name: string };
}

interface AuthorizationDecision {
  allowed: boolean;
  reason: string;
}

type Authorize = (question: AuthorizationQuestion) => AuthorizationDecision;
type Part = Partial<AuthorizationQuestion>;

abstract class Builder extends OpaqueValue {
  readonly authorize: Authorize;
  readonly part: Part;
  constructor(authorize: Authorize, part: Part) {
    super();
    this.authorize = authorize;
    this.part = part;
  }
  equals(other: Value): boolean {
    return other === this;
  }
}

export class AuthorizerValue extends Builder {
  readonly typeName = 'kubernetes.authorization.Authorizer';
}
class PathCheck extends Builder {
  readonly typeName = 'kubernetes.authorization.PathCheck';
}
class GroupCheck extends Builder {
  readonly typeName = 'kubernetes.authorization.GroupCheck';
}
export class ResourceCheck extends Builder {
  readonly typeName = 'kubernetes.authorization.ResourceCheck';
}
class Decision extends OpaqueValue {
  readonly typeName = 'kubernetes.authorization.Decision';
  readonly answer: AuthorizationDecision;
  constructor(answer: AuthorizationDecision) {
    super();
    this.answer = answer;
  }
  equals(other: Value): boolean {
    return other === this;
  }
}

const typePrefix = 'kubernetes.authorization.';
const withField = (field: keyof AuthorizationQuestion) => (check: ResourceCheck, value: string) =>
  new ResourceCheck(check.authorize, { ...check.part, [field]: value });
const decide = ({ authorize, part }: Builder, verb: string) => new Decision(authorize({ ...part, verb }));

export const authorizerFunctions: Declaration[] = [
  [
    'path',
    `${typePrefix}Authorizer.(string)${typePrefix}PathCheck`,
    ({ authorize, part }: AuthorizerValue, path: string) => new PathCheck(authorize, { ...part, path }),
  ],
  [
    'group',
    `${typePrefix}Authorizer.(string)${typePrefix}GroupCheck`,
    ({ authorize, part }: AuthorizerValue, group: string) => new GroupCheck(authorize, { ...part, group }),
  ],
  [
    'serviceAccount',
    `${typePrefix}Authorizer.(string,string)${typePrefix}Authorizer`,
    ({ authorize, part }: AuthorizerValue, namespace: string, name: string) =>
      new AuthorizerValue(authorize, { ...part, serviceAccount: { namespace, name } }),
  ],
  [
    'resource',
    `${typePrefix}GroupCheck.(string)${typePrefix}ResourceCheck`,
    ({ authorize, part }: GroupCheck, resource: string) => new ResourceCheck(authorize, { ...part, resource }),
  ],
  ...(['subresource', 'namespace', 'name', 'fieldSelector', 'labelSelector'] as const).map(
    (field): Declaration => [field, `${typePrefix}ResourceCheck.(string)${typePrefix}ResourceCheck`, withField(field)],
  ),
  ['check', `${typePrefix}PathCheck.(string)${typePrefix}Decision`, decide],
  ['check', `${typePrefix}ResourceCheck.(string)${typePrefix}Decision`, decide],
  ['allowed', `${typePrefix}Decision.()bool`, ({ answer }: Decision) => answer.allowed],
  ['reason', `${typePrefix}Decision.()string`, ({ answer }: Decision) => answer.reason],
  ['errored', `${typePrefix}Decision.()bool`, () => false],
  ['error', `${typePrefix}Decision.()string`, () => ''],
];
