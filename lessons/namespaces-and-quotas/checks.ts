import type { LimitRange, LimitRangeItem, ResourceQuota } from '../../src/kubernetes/api/generated/types.ts';
import { quantityMilliValue, quantityValue } from '../../src/kubernetes/api/quantity.ts';
import type { Check } from '../../src/lessons/check.ts';
import { count } from '../_helpers/queries.ts';

const teamC = '/api/v1/namespaces/team-c';

const computeKey = /^(?:(?<side>requests|limits)\.)?(?<resource>cpu|memory)$/;

/** The lowest of the quantities, in thousandths of their unit. Infinity if none is set. */
const lowest = (quantities: (string | undefined)[]) =>
  Math.min(...quantities.flatMap((each) => (each === undefined ? [] : quantityMilliValue(each))));

/** How many single-container pods without resources one entry of a quota admits. None if it needs a missing default. */
function podsAdmitted(key: string, amount: string, ranges: LimitRangeItem[]): number {
  if (key === 'pods' || key === 'count/pods') return quantityValue(amount);
  const { side, resource } = computeKey.exec(key)?.groups ?? {};
  if (!resource) return Number.POSITIVE_INFINITY;
  const field = side === 'limits' ? 'default' : 'defaultRequest';
  const perPod = lowest(ranges.map((range) => range[field]?.[resource]));
  return Math.floor(quantityMilliValue(amount) / perPod);
}

export const checks: Record<string, Check> = {
  'own-limits': async (look) => {
    if (!(await look.get(teamC))) return 'There is no namespace named team-c yet.';
    const quotas = (await look.list<ResourceQuota>(`${teamC}/resourcequotas`)).map(({ spec }) => spec?.hard ?? {});
    const total = lowest(quotas.flatMap((hard) => [hard['requests.cpu'], hard['cpu']]));
    if (total === Number.POSITIVE_INFINITY) return 'No ResourceQuota in team-c limits requests.cpu.';
    if (total !== 200) return `The quota allows CPU requests of ${total}m, not 200m.`;

    const ranges = (await look.list<LimitRange>(`${teamC}/limitranges`))
      .flatMap(({ spec }) => spec?.limits ?? [])
      .filter(({ type }) => type === 'Container');
    const max = lowest(ranges.map((range) => range.max?.['cpu']));
    if (max === Number.POSITIVE_INFINITY) return 'No LimitRange in team-c sets a max for the CPU of a Container.';
    if (max !== 100) return `A container may have a CPU limit of ${max}m, not 100m.`;

    const tightest = quotas
      .flatMap((hard) => Object.entries(hard))
      .map(([key, amount]) => ({ key, pods: podsAdmitted(key, amount, ranges) }))
      .reduce((a, b) => (b.pods < a.pods ? b : a));
    return (
      tightest.pods === 4 ||
      `With the LimitRange's defaults, the quota's ${tightest.key} admits ${count(tightest.pods, 'such pod')}, not 4.`
    );
  },
};
