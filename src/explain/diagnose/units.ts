// Quantities that are valid but almost certainly in the wrong unit. The check goes by field name, so it covers pods,
// templates, volumes, quotas, LimitRanges and HPAs.

import { quantityMilliValue, tryParseQuantity } from '../../api/quantity.ts';
import { type Finding, finding } from '../explanation.ts';

const byteFields = /(?:^|\.)(?:memory|storage|ephemeral-storage|sizeLimit)$/;
const cpuFields = /(?:^|\.)cpu$/;
const modeFields = /\.(?:defaultMode|mode)$/;
const octalModes = /^(?:400|440|444|500)$/;
const milliOrNoSuffix = /[\dm]$/;
const minPlausibleBytes = 2 ** 16;
/** A smaller number was more likely meant as gibibytes. */
const minLikelyMebibytes = 16;
/** Fields whose keys are the user's own, and ratios. */
const skipped = /^(?:metadata|selector|matchLabels|nodeSelector|volumeAttributes|maxLimitRequestRatio)$/;

export function unitMistake(field: string, value: string | number | undefined): Finding | undefined {
  const quantity = value === undefined ? undefined : tryParseQuantity(value);
  if (!quantity) return undefined;
  const text = String(value);
  const amount = quantityMilliValue(quantity) / 1000;
  const written = `\`${field}: ${text}\``;
  const number = Number.parseFloat(text);
  if (byteFields.test(field) && amount > 0 && amount < minPlausibleBytes && milliOrNoSuffix.test(text)) {
    const reason = text.endsWith('m') ? 'the suffix m is milli, not mega' : 'a number without a suffix counts bytes';
    const suffix = number < minLikelyMebibytes ? 'Gi' : 'Mi';
    return finding(
      `${written} means ${amount} bytes: ${reason}.`,
      `Use the suffix Mi or Gi, as in ${number}${suffix}.`,
    );
  }

  // A quota may well count hundreds of CPUs.
  const implausibleCpus = field.startsWith('hard.') ? 1e6 : 100;
  if (cpuFields.test(field) && amount >= implausibleCpus) {
    const millicores = text.endsWith('k') ? amount : number;
    return finding(`${written} means ${amount} whole CPUs.`, `For millicores use the suffix m, as in ${millicores}m.`);
  }
  if (modeFields.test(field) && octalModes.test(text)) {
    return finding(
      `${written} is decimal, which gives the permissions 0${amount.toString(8)}.`,
      `For octal, write 0${text} in YAML.`,
    );
  }
  return undefined;
}

/** All such mistakes below an object's `spec`. */
export function unitMistakes(spec: unknown, parent = ''): Finding[] {
  if (Array.isArray(spec)) return spec.flatMap((item) => unitMistakes(item, parent));
  if (typeof spec !== 'object' || spec === null) return [];
  return Object.entries(spec).flatMap(([key, value]) => {
    if (skipped.test(key)) return [];
    // An HPA's resource metric has the resource's name beside its target.
    if (key === 'target' && 'name' in spec) return unitMistake(`averageValue.${spec.name}`, value?.averageValue) ?? [];
    if (typeof value === 'object') return unitMistakes(value, key);
    return unitMistake(`${parent}.${key}`, value) ?? [];
  });
}
