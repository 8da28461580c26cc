// Validates the local rate limits of an EnvoyFilter, and warns about everything else in it.

import { messageOf } from '../../../base/lib/errors.ts';
import { notActedOn } from '../../../kubernetes/api/support/warnings.ts';
import type { EnvoyFilter } from '../api/index.ts';
import { unenforceableChecks } from '../api/security/extensions.ts';
import { ignoredFields, localRateLimitsOf, parseLocalRateLimit, protoField } from '../model/local-rate-limit.ts';
import { sourceOf } from '../model/snapshot.ts';
import type { Findings } from './common.ts';

/** The fields of a patch value that are read: `name`, and those that start with "typed". */
const supportedField = /^(name$|typed)/;

export function* checkEnvoyFilter(filter: EnvoyFilter): Findings {
  const unenforceablePaths = unenforceableChecks(filter).map(({ fieldPath }) => fieldPath);
  for (const [index, patch] of (filter.spec?.configPatches ?? []).entries()) {
    const path = `spec.configPatches[${index}]`;
    if (unenforceablePaths.includes(path)) continue;
    const limits = localRateLimitsOf(patch);
    if (limits.length === 0) {
      yield {
        warning: `${path}: ${notActedOn}: only patches that configure the HTTP local rate limit are implemented`,
      };
      continue;
    }
    const ignored = [
      ...(protoField(patch, 'match.proxy') ? ['match.proxy'] : []),
      ...Object.keys(patch.patch?.value ?? {}).filter((field) => !supportedField.test(field)),
      ...limits.flatMap(({ message }) => ignoredFields(message)),
    ];
    if (ignored.length > 0)
      yield {
        warning: `${path}: ${ignored.join(', ')}: ${notActedOn}: a rate limit is one token bucket for all requests`,
      };
    for (const { message } of limits) {
      try {
        const limit = parseLocalRateLimit(message, sourceOf(filter, path));
        if (limit?.enabledPercent === 0)
          yield { warning: `${path}: no request is limited, because filter_enabled is absent or 0` };
      } catch (error) {
        yield `Envoy filter: ${path}: ${messageOf(error)}`;
      }
    }
  }
}
