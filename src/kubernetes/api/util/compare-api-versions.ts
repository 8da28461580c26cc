// The order of API versions, such as v1beta1 (apimachinery/pkg/version.CompareKubeAwareVersionStrings).

const versionPattern = /^v(?<major>\d+)(?:(?<stage>alpha|beta)(?<minor>\d+))?$/;
const stages = ['alpha', 'beta', 'ga'];

function parseVersion(text: string) {
  const parts = versionPattern.exec(text)?.groups;
  if (!parts) return undefined;
  const { major, stage = 'ga', minor = '0' } = parts;
  return { stability: stages.indexOf(stage), major: Number(major), minor: Number(minor) };
}

/** Sorts the preferred version first: GA, then beta, then alpha, and within each the higher number. */
export function compareApiVersions(a: string, b: string): number {
  const left = parseVersion(a);
  const right = parseVersion(b);
  if (left && right) return right.stability - left.stability || right.major - left.major || right.minor - left.minor;
  if (left) return -1;
  if (right) return 1;
  return a < b ? -1 : 1;
}
