// Writes metrics in the Prometheus text exposition format, version 0.0.4.

export const expositionType = 'text/plain; version=0.0.4; charset=utf-8';

/** An undefined value is written as the empty string, which Prometheus treats as an absent label. */
export type Labels = Readonly<Record<string, string | undefined>>;

/** A string is the result of `formatLabels`, which can serve as a map key. It gets braces even if it is empty. */
export type Sample = readonly [labels: Labels | string, value: number | Histogram];

export type MetricType = 'counter' | 'gauge' | 'histogram';

export class Histogram {
  readonly bounds: readonly number[];
  /** Cumulative, as they are exposed. The last one is the total count. */
  readonly counts: number[];
  sum = 0;

  /** @param bounds ascending upper bounds, without +Inf */
  constructor(bounds: readonly number[]) {
    this.bounds = [...bounds, Infinity];
    this.counts = this.bounds.map(() => 0);
  }

  observe(value: number): void {
    this.sum += value;
    for (let index = this.bounds.length - 1; index >= 0; index--) {
      const isInBucket = value <= this.bounds[index]!;
      if (!isInBucket) break;
      this.counts[index]!++;
    }
  }
}

/** The format has only these escapes: JSON's others, such as `\t`, are not decoded. */
const escaped = (text: string, special: RegExp) =>
  text.replace(special, (char) => (char === '\n' ? '\\n' : `\\${char}`));

function formatNumber(value: number): string {
  if (value === Infinity) return '+Inf';
  return value === -Infinity ? '-Inf' : String(value);
}

export const formatLabels = (labels: Labels): string =>
  Object.entries(labels)
    .map(([name, value = '']) => `${name}="${escaped(value, /["\\\n]/g)}"`)
    .join(',');

/** Empty if there are no samples. Samples have no timestamps, so the scraper's clock applies. */
export function formatFamily(
  { name, type, help }: { name: string; type?: MetricType; help?: string },
  samples: Iterable<Sample>,
): string {
  let text = '';
  for (const [given, value] of samples) {
    const labels = typeof given === 'string' ? given : formatLabels(given);
    const write = (suffix: string, list: string, amount: number) => {
      const hasBraces = list !== '' || given === '';
      const labelSet = hasBraces ? `{${list}}` : '';
      text += `${name}${suffix}${labelSet} ${formatNumber(amount)}\n`;
    };
    if (typeof value === 'number') {
      write('', labels, value);
      continue;
    }
    const otherLabels = labels ? `${labels},` : '';
    for (const [index, bound] of value.bounds.entries())
      write('_bucket', `${otherLabels}le="${formatNumber(bound)}"`, value.counts[index]!);
    write('_sum', labels, value.sum);
    write('_count', labels, value.counts.at(-1)!);
  }
  if (text === '') return '';
  const helpLine = help ? `# HELP ${name} ${escaped(help, /[\\\n]/g)}\n` : '';
  const typeLine = type ? `# TYPE ${name} ${type}\n` : '';
  return helpLine + typeLine + text;
}
