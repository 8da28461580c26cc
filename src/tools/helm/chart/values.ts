// Combines the user's values with those of a chart and its subcharts, and selects the subcharts that they enable.

import { type Dict, deepCopy, type Value } from '../../../base/lib/go-template/value.ts';
import { satisfies } from '../semver.ts';
import { mergeMaps } from '../yaml.ts';
import type { Chart } from './load.ts';
import type { Dependency } from './metadata.ts';

const maxCharts = 1000;

export const asDict = (value: Value): Dict => (value instanceof Map ? value : new Map());
const valueAt = (values: Value, path: string) => path.split('.').reduce((value, key) => asDict(value).get(key), values);

/** A null in `values` deletes the default, and a null default is omitted. */
function withDefaults(values: Dict, defaults: Dict): Dict {
  const result = new Map(values);
  for (const [key, fallback] of defaults) {
    const value = values.get(key);
    if (fallback === null) continue;
    if (value === null) result.delete(key);
    else if (fallback instanceof Map && (value === undefined || value instanceof Map))
      result.set(key, withDefaults(asDict(value), fallback));
    else result.set(key, value ?? fallback);
  }
  return result;
}

/** For --reuse-values: a null deletes a previous value, and previous nulls are kept. */
export function withPrevious(values: Dict, previous: Dict): Dict {
  const result = new Map([...previous, ...values]);
  for (const [key, value] of values) {
    const before = previous.get(key) ?? null;
    if (value === null && before !== null) result.delete(key);
    else if (value instanceof Map && before instanceof Map) result.set(key, withPrevious(value, before));
  }
  return result;
}

/** The result shares nothing with the arguments, because templates may change it. */
export function coalesce(chart: Pick<Chart, 'values' | 'subcharts'>, given: Dict): Dict {
  const values = withDefaults(given, chart.values);
  // `withDefaults` keeps a given null whose default is null too.
  for (const [key, value] of values) if (value === null && chart.values.has(key)) values.delete(key);
  // Nulls under a subchart's key must survive until its own defaults are applied.
  const withNulls = mergeMaps(chart.values, given);
  for (const subchart of chart.subcharts) {
    const { name } = subchart.metadata;
    const own = withNulls.get(name) ?? new Map();
    if (!(own instanceof Map)) throw new Error(`type mismatch on ${name}: the values of a subchart must be a map`);
    const globals: Dict = new Map([['global', asDict(values.get('global'))]]);
    values.set(name, coalesce(subchart, mergeMaps(own, globals)));
  }
  return deepCopy(values);
}

/** The first condition with a boolean value decides. Otherwise one true tag enables it, and one false tag disables it. */
function isEnabled({ condition = '', tags = [] }: Dependency, values: Dict, tagValues: Dict): boolean {
  for (const path of condition.split(',')) {
    const value = valueAt(values, path.trim());
    if (typeof value === 'boolean') return value;
  }
  const states = tags.map((tag) => tagValues.get(tag));
  if (states.includes(true)) return true;
  return !states.includes(false);
}

/** "a.b" gives {a: {b: table}}. */
function nestUnder(path: string, table: Dict): Dict {
  const keys = path.split('.').filter(Boolean);
  return keys.reduceRight<Dict>((inner, key) => new Map([[key, inner]]), table);
}

/** The parent's own values take precedence over imported ones. */
function importValues(chart: Chart): Dict {
  let { values } = chart;
  for (const { name, 'import-values': imports = [] } of chart.metadata.dependencies ?? []) {
    for (const each of imports) {
      const { child, parent } = typeof each === 'string' ? { child: `exports.${each}`, parent: '.' } : each;
      const table = valueAt(coalesce(chart, new Map()).get(name), child);
      if (table instanceof Map) values = mergeMaps(nestUnder(parent, table), values);
    }
  }
  return values;
}

/** Applies aliases, conditions, tags and import-values. */
export function selectSubcharts(root: Chart, userValues: Dict): Chart {
  const tags = asDict(mergeMaps(root.values, userValues).get('tags'));
  let count = 0;
  const select = (chart: Chart, given: Dict): Chart => {
    if (++count > maxCharts) throw new Error(`chart has more than ${maxCharts} subcharts`);
    if (chart.subcharts.length === 0) return chart;
    const declared = chart.metadata.dependencies ?? [];
    const candidates = chart.subcharts.flatMap((subchart) => {
      const { metadata } = subchart;
      const uses = declared.filter(
        ({ name, version }) => name === metadata.name && (!version || satisfies(metadata.version, version)),
      );
      if (uses.length === 0) return subchart;
      return uses.map(({ name, alias = name }) => ({ ...subchart, metadata: { ...metadata, name: alias } }));
    });
    const values = coalesce({ ...chart, subcharts: candidates }, given);
    const dependencies = declared.map((each) => ({
      ...each,
      name: each.alias ?? each.name,
      enabled: isEnabled(each, values, tags),
    }));
    const subcharts = candidates
      .filter(({ metadata }) => dependencies.find(({ name }) => name === metadata.name)?.enabled ?? true)
      .map((each) => select(each, asDict(values.get(each.metadata.name))));
    const metadata = { ...chart.metadata, dependencies: dependencies.filter(({ enabled }) => enabled) };
    const selected = { ...chart, metadata, subcharts };
    return { ...selected, values: importValues(selected) };
  };
  return select(root, userValues);
}

export const missingDependencies = ({ metadata, subcharts }: Chart): string[] =>
  (metadata.dependencies ?? [])
    .map(({ name }) => name)
    .filter((name) => !subcharts.some((each) => each.metadata.name === name));
