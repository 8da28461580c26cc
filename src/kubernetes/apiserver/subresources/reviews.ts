// Authentication and authorization reviews (pkg/registry/authentication, pkg/registry/authorization).

import { rfc3339 } from '../../../base/env/clock.ts';
import type { PolicyRule } from '../../api/generated/types.ts';
import { newBadRequest, newInvalid } from '../../api/status.ts';
import type { AuthorizationAttributes, Verdict } from '../auth/authorizer.ts';
import type { KubeObject } from '../object.ts';
import type { Served } from '../registry/served.ts';
import type { RequestContext, UserInfo } from '../request/context.ts';
import { negotiate } from '../request/negotiate.ts';
import { jsonResponse } from '../request/respond.ts';
import { readReview } from '../request/review.ts';
import type { Core, SpecialHandler } from '../server/core.ts';
import { admissionOf } from './admission.ts';
import { type AccessSpec, reviewErrors } from './review-validation.ts';

function userInfo({ name, uid, groups, extra }: UserInfo) {
  return {
    username: name,
    ...(uid && { uid }),
    groups,
    ...(Object.keys(extra).length > 0 && { extra }),
  };
}

function attributesOf(
  user: UserInfo,
  { resourceAttributes: resource, nonResourceAttributes: nonResource }: AccessSpec,
): AuthorizationAttributes {
  return {
    user,
    verb: resource?.verb ?? nonResource?.verb ?? '',
    isResource: resource !== undefined,
    namespace: resource?.namespace ?? '',
    group: resource?.group ?? '',
    version: resource?.version ?? '',
    resource: resource?.resource ?? '',
    subresource: resource?.subresource ?? '',
    name: resource?.name ?? '',
    path: nonResource?.path ?? '',
  };
}

const statusOf = ({ decision, reason }: Verdict) => ({
  allowed: decision === 'allow',
  ...(decision === 'deny' && { denied: true }),
  ...(reason && { reason }),
});

function reviewResponse(
  core: Pick<Core, 'env'>,
  context: RequestContext,
  group: string,
  kind: string,
  rest: object,
): Response {
  const metadata = { creationTimestamp: rfc3339(core.env.clock.now()) };
  return jsonResponse(
    { kind, apiVersion: `${group}/v1`, metadata, ...rest },
    201,
    negotiate(context.request, context.url),
  );
}

const authorization = 'authorization.k8s.io';
const authentication = 'authentication.k8s.io';

/** Decodes a review and admits it as a CREATE. Throws BadRequest or the admission error. */
async function admitted(
  core: Pick<Core, 'admission'>,
  context: RequestContext,
  served: Served,
  kind: string,
): Promise<KubeObject> {
  const gate = admissionOf(core, context, served, 'CREATE');
  const review = await gate.mutate(await readReview(context, served.resource.group, 'v1', kind));
  await gate.validate(review);
  return review;
}

function accessReview(
  kind: 'SubjectAccessReview' | 'LocalSubjectAccessReview' | 'SelfSubjectAccessReview',
): SpecialHandler {
  return (core, context, served) => {
    if (context.info.verb !== 'create') return undefined;
    return (async () => {
      const review = await admitted(core, context, served, kind);
      const spec = (review['spec'] ?? {}) as AccessSpec;
      const errors = reviewErrors(kind, review, context.info.namespace);
      // Upstream reads the kind after decoding has cleared it, so its error has none.
      if (errors.length > 0) throw newInvalid({ group: authorization, kind: '' }, '', errors);
      const { user: name = '', uid = '', groups = [], extra = {} } = spec;
      const user = kind === 'SelfSubjectAccessReview' ? context.user : { name, uid, groups, extra };
      const verdict = core.authorizer.authorize(attributesOf(user, spec));
      return reviewResponse(core, context, authorization, kind, { spec, status: statusOf(verdict) });
    })();
  };
}

export const subjectAccessReview = accessReview('SubjectAccessReview');
export const localSubjectAccessReview = accessReview('LocalSubjectAccessReview');
export const selfSubjectAccessReview = accessReview('SelfSubjectAccessReview');

export const selfSubjectRulesReview: SpecialHandler = (core, context, served) => {
  if (context.info.verb !== 'create') return undefined;
  return (async () => {
    const review = await admitted(core, context, served, 'SelfSubjectRulesReview');
    const spec = (review['spec'] ?? {}) as { namespace?: string };
    if (!spec.namespace) throw newBadRequest('no namespace on request');
    const rules = core.rulesFor(context.user, spec.namespace);
    const resourceRules = rules
      .filter(({ resources }) => resources)
      .map(({ verbs, apiGroups, resources, resourceNames }: PolicyRule) => ({
        verbs,
        apiGroups,
        resources,
        ...(resourceNames && { resourceNames }),
      }));
    const nonResourceRules = rules
      .filter(({ nonResourceURLs }) => nonResourceURLs)
      .map(({ verbs, nonResourceURLs }) => ({ verbs, nonResourceURLs }));
    return reviewResponse(core, context, authorization, 'SelfSubjectRulesReview', {
      spec: {},
      status: { resourceRules, nonResourceRules, incomplete: false },
    });
  })();
};

export const selfSubjectReview: SpecialHandler = (core, context, served) => {
  if (context.info.verb !== 'create') return undefined;
  return (async () => {
    await admitted(core, context, served, 'SelfSubjectReview');
    return reviewResponse(core, context, authentication, 'SelfSubjectReview', {
      status: { userInfo: userInfo(context.user) },
    });
  })();
};

export const tokenReview: SpecialHandler = (core, context, served) => {
  if (context.info.verb !== 'create') return undefined;
  return (async () => {
    const review = await admitted(core, context, served, 'TokenReview');
    const spec = (review['spec'] ?? {}) as { token?: string; audiences?: string[] };
    if (!spec.token) throw newBadRequest('token is required for TokenReview in authentication');
    const wanted = spec.audiences?.length ? spec.audiences : core.tokens.defaultAudiences;
    const serviceAccount = await core.tokens.verify(spec.token, wanted);
    const user = serviceAccount ?? (await core.authenticator.identify(spec.token));
    // A token without audiences is valid for the API server's own.
    const tokenAudiences = serviceAccount ? core.tokens.audiencesOf(spec.token) : core.tokens.defaultAudiences;
    const audiences = wanted.filter((audience) => tokenAudiences.includes(audience));
    const status =
      user && audiences.length > 0
        ? { authenticated: true, user: userInfo(user), audiences }
        : { user: {}, error: 'invalid bearer token' };
    return reviewResponse(core, context, authentication, 'TokenReview', { spec, status });
  })();
};
