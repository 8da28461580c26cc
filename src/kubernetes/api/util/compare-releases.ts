// The order of Kubernetes releases, such as v1.36.0 (apimachinery/pkg/util/version).

import coerce from 'semver/functions/coerce.js';
import compare from 'semver/functions/compare.js';

/** Nodes and image tags can hold any text. One without a version counts as the oldest. */
const releaseIn = (text: string) => coerce(text, { includePrerelease: true }) ?? '0.0.0';

/** Negative if `a` is older than `b`. */
export const compareReleases = (a: string, b: string): number => compare(releaseIn(a), releaseIn(b));
