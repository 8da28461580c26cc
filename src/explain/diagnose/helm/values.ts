// Compares a Helm release's values with what its templates read and render.

import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { type Cause, defineCauses } from '../../causes/cause.ts';
import type { ClusterReader, KubeObject } from '../../cluster-reader.ts';
import { closestMatch, code } from '../../explanation.ts';
import { record } from '../../observation.ts';
import { type Release, releaseCommand, releaseOf } from './release.ts';

/** Flattens nested values into map entries, keyed by dotted path. */
function leavesOf(value: unknown, path = ''): [path: string, value: unknown][] {
  if (!isObject(value)) return [[path, value]];
  return Object.entries(value).flatMap(([key, each]) => leavesOf(each, path ? `${path}.${key}` : key));
}

const valuesOf = ({ chart, config }: Release) => new Map([...leavesOf(chart.values ?? {}), ...leavesOf(config ?? {})]);
const overlaps = (a: string, b: string) => `${a}.`.startsWith(`${b}.`) || `${b}.`.startsWith(`${a}.`);

type ChartValue = { release: string; path: string };

const thenUpgrade = (advice: string) => ({ text: `${advice} Then run helm upgrade.`, outsidePod: true });

const valueCauses = defineCauses({
  chartValueIsFloat: ({ release, path }: ChartValue) => ({
    text: `The Helm release ${code(release)} rendered the value ${code(path)} in exponent form, because Helm reads an unquoted number in a values file as a float.`,
    advice: thenUpgrade(`Quote the number in the values file, or write \`.Values.${path} | int64\` in the template.`),
  }),
  chartValueUnread({ release, path, meant, isGiven }: ChartValue & { meant: string | undefined; isGiven: boolean }) {
    const text = `No template of the Helm release ${code(release)} reads the value ${code(path)}, so it has no effect.`;
    if (!meant) return { text, advice: thenUpgrade('Compare its path with those of `helm show values`.') };
    return {
      text: `${text} The chart reads ${code(meant)}${isGiven ? '' : ', which is not set'}.`,
      advice: thenUpgrade(`Set ${code(meant)} instead, if that was meant.`),
    };
  },
});

/** The value itself is left out, since a chart's values include passwords. */
function valueAt(release: Release, path: string) {
  const command = `${releaseCommand('values', release)} --all`;
  const evidence = [record(undefined, `The values of the Helm release ${release.name} include ${path}.`, command)];
  return { release: release.name, path, instance: path, evidence };
}

const exponentFloat = /\b\d(?:\.\d+)?e\+\d\d\b/g;
/** A float in a field other than an environment variable's value. */
const floatInNumericField = /^(?! *[A-Z_\d]+:| *value:) *[\w-]+: \S+e\+\d\d$/gm;
/** A template that uses `.Values` as a whole may read any of them. */
const wholeValues = /\.Values\b(?!\.\w)|\.Values\.AsMap|"Values"/;
const valuePath = /(?<=\.Values\.)\w+(?:\.\w+)*/g;
const maxWarnings = 3;

function floatIn(release: Release, text: string): Cause[] {
  const [path] = [...valuesOf(release)].find(([, value]) => value === Number(text)) ?? [];
  return path ? [valueCauses.chartValueIsFloat(valueAt(release, path))] : [];
}

/** A finding if `text` is a number that the object's chart rendered as a float. */
export async function floatValue(reader: ClusterReader, object: KubeObject, text: string) {
  if (!text.match(exponentFloat)) return undefined;
  const release = await releaseOf(reader, object);
  return release ? floatIn(release, text)[0] : undefined;
}

function subchartsOf({ chart }: Release): string[] {
  const names = (chart.metadata.dependencies ?? []).map(({ name, alias }) => alias ?? name);
  for (const [key, value] of Object.entries(chart.values ?? {})) {
    // Helm copies `global` into the values of each subchart.
    if (isObject(value) && 'global' in value) names.push(key);
  }
  return names;
}

/** The candidate that `path` was probably meant to be. A value that the user gave is matched more loosely. */
function intendedPath(path: string, candidates: readonly string[], isGiven: boolean): string | undefined {
  const nestedDifferently = candidates.find((each) => each.endsWith(`.${path}`) || `${path}.`.includes(`.${each}.`));
  const close = nestedDifferently ?? closestMatch(path, candidates);
  if (close !== undefined || !isGiven) return close;
  const lastKey = (dotted: string) => dotted.split('.').at(-1)?.toLowerCase();
  const withoutLastCharacter = path.slice(0, -1);
  return candidates.find((each) => lastKey(each) === lastKey(path) || each.startsWith(withoutLastCharacter));
}

function unreadValues(release: Release): Cause[] {
  const { chart, config = {} } = release;
  const values = valuesOf(release);
  // `tpl` can render files and values too.
  const files = [...(chart.templates ?? []), ...(chart.files ?? [])].map(({ data }) => textOfBase64(data));
  const source = [...files, ...values.values()].join('\n');
  if (wholeValues.test(source)) return [];

  const read = [...new Set(source.match(valuePath))];
  const defaults = leavesOf(chart.values ?? {}).map(([path]) => path);
  // Subcharts' templates are not stored. They get `global`, and the values under their names.
  const subcharts = subchartsOf(release);
  const exempt = subcharts.length > 0 ? [...subcharts, ...defaults, 'global', 'tags'] : [];
  const given = leavesOf(config ?? {}).map(([path]) => path);
  const subchartDefaults = defaults.filter((each) => subcharts.some((name) => overlaps(name, each)));
  const readButUnset = read.filter((each) => ![...values.keys()].some((key) => overlaps(key, each)));

  const found: Cause[] = [];
  for (const path of values.keys()) {
    if ([...read, ...exempt].some((each) => overlaps(each, path))) continue;
    const isGiven = given.includes(path);
    // An unread default of the chart is a mistake only if it resembles a value that is read but not set.
    const candidates = isGiven ? [...read, ...subchartDefaults] : readButUnset;
    const meant = intendedPath(path, candidates, isGiven);
    if (meant || isGiven) found.push(valueCauses.chartValueUnread({ ...valueAt(release, path), meant, isGiven }));
  }
  return found;
}

export async function chartWarnings(reader: ClusterReader, object: KubeObject): Promise<Cause[]> {
  const release = await releaseOf(reader, object);
  if (!release) return [];
  // In a numeric field, YAML reads the exponent form as the same number.
  const strings = (release.manifest ?? '').replace(floatInNumericField, '');
  const floats = [...new Set(strings.match(exponentFloat))].flatMap((text) => floatIn(release, text));
  return [...floats, ...unreadValues(release)].slice(0, maxWarnings);
}
