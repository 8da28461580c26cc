// Resolves a profile's enabled and disabled plugins for each extension point. Errors are upstream's, prefixed with the
// field path. Upstream: apis/config/v1 mergePluginSet and framework/runtime NewFramework.

import type { PluginOrder } from '../framework/framework.ts';
import { type ExtensionPoint, extensionPoints } from '../framework/types.ts';
import { defaultPlugins } from './default-plugins.ts';

interface PluginChoice {
  name?: string;
  weight?: number;
}

interface PluginSet {
  enabled?: readonly PluginChoice[];
  disabled?: readonly PluginChoice[];
}

export type PluginSets = Partial<Record<ExtensionPoint | 'multiPoint', PluginSet>>;

const points = Object.keys(extensionPoints) as ExtensionPoint[];
const nameOf = ({ name = '' }: PluginChoice) => name;
const interfaceOf = (point: ExtensionPoint) => `${point.charAt(0).toUpperCase()}${point.slice(1)}Plugin`;
const extendsPoint = (name: string, point: ExtensionPoint) => defaultPlugins[name]?.points.includes(point) === true;

/** Merges multiPoint into the defaults. Overridden plugins keep their position, and others are appended. */
function mergeMultiPoint({ enabled = [], disabled = [] }: PluginSet): PluginChoice[] {
  const disabledNames = new Set(disabled.map(nameOf));
  const byDefault = disabledNames.has('*')
    ? []
    : Object.keys(defaultPlugins).filter((name) => !disabledNames.has(name));
  const merged = byDefault.map(
    (name) => enabled.find((each) => each.name === name) ?? { name, weight: defaultPlugins[name]?.weight ?? 0 },
  );
  return [...merged, ...enabled.filter((each) => !merged.includes(each))];
}

/** `at` is the profile's field path. Appends validation errors to `errors`. */
export function resolvePlugins(sets: PluginSets, schedulerName: string, at: string, errors: string[]): PluginOrder {
  const check = (point: ExtensionPoint | 'multiPoint') => {
    const seen = new Set<string>();
    for (const [i, { name = '' }] of (sets[point]?.enabled ?? []).entries()) {
      const field = `${at}.plugins.${point}.enabled[${i}]`;
      // multiPoint has no interface of its own, so its errors name that of preFilter.
      const type = interfaceOf(point === 'multiPoint' ? 'preFilter' : point);
      const quoted = JSON.stringify(name);
      if (!Object.hasOwn(defaultPlugins, name)) {
        errors.push(`${field}: ${type} ${quoted} does not exist`);
      } else if (point !== 'multiPoint' && !extendsPoint(name, point)) {
        errors.push(`${field}: plugin ${quoted} does not extend ${type} plugin`);
      } else if (seen.has(name)) {
        errors.push(`${field}: plugin ${quoted} already registered as "${type}"`);
      }
      seen.add(name);
    }
  };

  check('multiPoint');
  const multiPoint = mergeMultiPoint(sets.multiPoint ?? {});
  const order = {} as Record<ExtensionPoint, readonly string[]>;
  for (const point of points) {
    check(point);
    const explicit = (sets[point]?.enabled ?? []).map(nameOf);
    const disabledNames = new Set((sets[point]?.disabled ?? []).map(nameOf));
    const inherited = disabledNames.has('*')
      ? []
      : multiPoint.map(nameOf).filter((name) => extendsPoint(name, point) && !disabledNames.has(name));
    const overrides = explicit.filter((name) => inherited.includes(name));
    order[point] = [...new Set([...overrides, ...inherited, ...explicit])];
  }

  const profile = `profile with scheduler name ${JSON.stringify(schedulerName)}`;
  if (order.queueSort.length !== 1) {
    errors.push(
      `${at}.plugins.queueSort: only one queue sort plugin required for ${profile}, but got ${order.queueSort.length}`,
    );
  }
  if (order.bind.length === 0) errors.push(`${at}.plugins.bind: at least one bind plugin is needed for ${profile}`);

  // Weights under `score` override those under `multiPoint`.
  const weighted = [...multiPoint, ...(sets.score?.enabled ?? [])].map((each) => [nameOf(each), each.weight || 1]);
  return { points: order, weights: Object.fromEntries(weighted) };
}
