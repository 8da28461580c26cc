// The cost of calls (apiserver/pkg/cel/library/cost.go and cel-go's cost models). The same rules apply to actual sizes
// at run time, and to the schema's maximum sizes in static estimates.

const traversal = 0.1;
const perPattern = 0.25;
export const listCost = 10;
export const mapCost = 30;
export const structCost = 40;
const authorizationCheckCost = 350_000;
/** The pattern length that is assumed for a named format. */
const formatPatternSize = 128;
const maxIpBytes = 16;

export const scan = (size: number, factor = 1) => Math.ceil(size * factor * traversal);
export const product = (a: number, b: number) => (a === 0 || b === 0 ? 0 : a * b);
const patternCost = (text: number, pattern: number) => product(scan(text + 1), Math.ceil(pattern * perPattern));

/** How many times each function traverses its first argument. */
const traversalCounts: Record<string, number> = {
  url: 1,
  lowerAscii: 1,
  upperAscii: 1,
  substring: 1,
  trim: 1,
  'jsonpatch.escapeKey': 1,
  replace: 2,
  split: 2,
  cidr: 1,
  isIP: 1,
  isCIDR: 1,
  'ip.isCanonical': 2,
  quantity: 1,
  isQuantity: 1,
  semver: 1,
  isSemver: 1,
  'strings.quote': 1,
  format: 1,
};

/**
 * `sizes` and `kinds` (of types) are those of all arguments, the receiver first. `textItems` is true if an argument
 * is declared as a list of strings or bytes.
 */
export function callCost(name: string, sizes: readonly number[], kinds: readonly string[], textItems = false): number {
  const [firstSize = 1, secondSize = 1] = sizes;
  const isText = kinds.map((kind) => kind === 'string' || kind === 'bytes');
  const factor = traversalCounts[name];
  if (factor !== undefined && Object.hasOwn(traversalCounts, name)) return scan(firstSize, factor);
  switch (name) {
    case 'check':
      return authorizationCheckCost;
    case 'fieldSelector':
    case 'labelSelector':
      return listCost + scan(secondSize) + Math.ceil(Math.ceil(secondSize * 0.5) * (listCost + structCost));
    case 'isSorted':
    case 'sum':
    case 'max':
    case 'min':
    case 'indexOf':
    case 'lastIndexOf':
      return isText[0] ? scan(firstSize) : firstSize;
    case 'find':
    case 'findAll':
    case 'matches':
      return patternCost(firstSize, secondSize);
    case 'validate':
      return patternCost(secondSize, formatPatternSize);
    case 'contains':
      return product(scan(firstSize), scan(secondSize));
    case 'containsIP':
      return scan(2 * maxIpBytes) + (isText[1] ? scan(secondSize) : 0);
    case 'containsCIDR':
      return scan(2 * maxIpBytes) + scan(maxIpBytes) + 1 + (isText[1] ? scan(secondSize) : 0);
    case 'ip':
    case 'bytes':
      return kinds[0] === 'string' ? scan(firstSize) : 1;
    case 'string':
      return kinds[0] === 'bytes' ? scan(firstSize) : 1;
    case 'sets.contains':
    case 'sets.intersects':
      return 1 + product(firstSize, secondSize);
    case 'sets.equivalent':
      return 1 + 2 * product(firstSize, secondSize);
    case 'reverse':
    case 'flatten':
      return listCost + 1 + firstSize;
    case 'distinct':
    case 'sort':
    case '@sortByAssociatedKeys':
      return listCost + 1 + Math.ceil(firstSize * firstSize * (textItems ? 2 + traversal : 2));
    case 'startsWith':
    case 'endsWith':
      return scan(secondSize);
    case '@in':
      return kinds[1] === 'list' ? secondSize : 1;
    case '_==_':
    case '_!=_':
      return scan(Math.min(firstSize, secondSize));
    case '_<_':
    case '_<=_':
    case '_>_':
    case '_>=_':
      return isText[0] ? scan(Math.min(firstSize, secondSize)) : 1;
    case '_+_':
      return isText[0] ? scan(firstSize + secondSize) : 1;
    default:
      return 1;
  }
}
