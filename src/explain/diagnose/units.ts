// Quantities that are valid but almost certainly in the wrong unit. The check goes by field name, so it covers pods,
// templates, volumes, quotas, LimitRanges and HPAs.

import { quantityMilliValue, tryParseQuantity } from '../../kubernetes/api/quantity.ts';
import type { Cause } from '../causes/cause.ts';
import { defineCauses } from '../causes/cause.ts';
import type { KubeObject } from '../cluster-reader.ts';
import { type FieldObservation, field as fieldOf, locatedAt } from '../observation.ts';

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

/** `written` is the value of the field `name`, and `amount` what it means. */
type Quantity = { name: string; written: string; amount: number };

const quoted = ({ name, written }: Quantity) => `\`${name}: ${written}\``;

const unitCauses = defineCauses({
  quantityInBytes(cause: Quantity) {
    const number = Number.parseFloat(cause.written);
    const reason = cause.written.endsWith('m')
      ? 'the suffix m is milli, not mega'
      : 'a number without a suffix counts bytes';
    return {
      text: `${quoted(cause)} means ${cause.amount} bytes: ${reason}.`,
      advice: `Use the suffix Mi or Gi, as in ${number}${number < minLikelyMebibytes ? 'Gi' : 'Mi'}.`,
    };
  },
  quantityInWholeCpus: (cause: Quantity) => ({
    text: `${quoted(cause)} means ${cause.amount} whole CPUs.`,
    advice: `For millicores use the suffix m, as in ${cause.written.endsWith('k') ? cause.amount : Number.parseFloat(cause.written)}m.`,
  }),
  fileModeInDecimal: (cause: Quantity) => ({
    text: `${quoted(cause)} is decimal, which gives the permissions 0${cause.amount.toString(8)}.`,
    advice: `For octal, write 0${cause.written} in YAML.`,
  }),
});

export function unitMistake(
  name: string,
  value: string | number | undefined,
  evidence: FieldObservation,
): Cause | undefined {
  const quantity = value === undefined ? undefined : tryParseQuantity(value);
  if (!quantity) return undefined;
  const written = String(value);
  const amount = quantityMilliValue(quantity) / 1000;
  const cause = { ...locatedAt(evidence), name, written, amount };
  const isTiny = amount > 0 && amount < minPlausibleBytes && milliOrNoSuffix.test(written);
  if (byteFields.test(name) && isTiny) return unitCauses.quantityInBytes(cause);
  // A quota may well count hundreds of CPUs.
  const implausibleCpus = name.startsWith('hard.') ? 1e6 : 100;
  if (cpuFields.test(name) && amount >= implausibleCpus) return unitCauses.quantityInWholeCpus(cause);
  return modeFields.test(name) && octalModes.test(written) ? unitCauses.fileModeInDecimal(cause) : undefined;
}

/** All such mistakes below an object's `spec`. */
export function unitMistakes(object: KubeObject & { spec?: unknown }): Cause[] {
  const check = (field: string, path: string, value: string | number | undefined) =>
    unitMistake(field, value, fieldOf(object, path, value)) ?? [];

  function visit(node: unknown, path: string, parent: string): Cause[] {
    if (Array.isArray(node)) return node.flatMap((item, i) => visit(item, `${path}[${item?.name ?? i}]`, parent));
    if (typeof node !== 'object' || node === null) return [];
    return Object.entries(node).flatMap(([key, value]) => {
      if (skipped.test(key)) return [];
      // An HPA's resource metric has the resource's name beside its target.
      if (key === 'target' && 'name' in node) {
        return check(`averageValue.${node.name}`, `${path}.target.averageValue`, value?.averageValue);
      }
      const own = `${path}.${key}`;
      return typeof value === 'object' ? visit(value, own, key) : check(`${parent}.${key}`, own, value);
    });
  }
  return visit(object.spec, 'spec', '');
}
