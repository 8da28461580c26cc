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
const isAt = (name: string, point: ExtensionPoint) => defaultPlugins[name]?.points.includes(point) === true;

/** Merges multiPoint into the defaults. Overridden plugins keep their position, and others are appended. */
function everywhere({ enabled = [], disabled = [] }: PluginSet): PluginChoice[] {
  const off = new Set(disabled.map(nameOf));
  const byDefault = off.has('*') ? [] : Object.keys(defaultPlugins).filter((name) => !off.has(name));
  const changed = byDefault.map(
    (name) => enabled.find((each) => each.name === name) ?? { name, weight: defaultPlugins[name]?.weight ?? 0 },
  );
  return [...changed, ...enabled.filter((each) => !changed.includes(each))];
}

/** `at` is the profile's field path. Appends validation errors to `errors`. */
export function resolvePlugins(sets: PluginSets, schedulerName: string, at: string, errors: string[]): PluginOrder {
  const check = (point: ExtensionPoint | 'multiPoint') => {
    const seen = new Set<string>();
    for (const [i, { name = '' }] of (sets[point]?.enabled ?? []).entries()) {
      const field = `${at}.plugins.${point}.enabled[${i}]`;
      const type = interfaceOf(point === 'multiPoint' ? 'preFilter' : point);
      if (!Object.hasOwn(defaultPlugins, name)) errors.push(`${field}: ${type} ${JSON.stringify(name)} does not exist`);
      else if (point !== 'multiPoint' && !isAt(name, point))
        errors.push(`${field}: plugin ${JSON.stringify(name)} does not extend ${type} plugin`);
      else if (seen.has(name)) errors.push(`${field}: plugin ${JSON.stringify(name)} already registered as "${type}"`);
      seen.add(name);
    }
  };
  check('multiPoint');
  const multi = everywhere(sets.multiPoint ?? {});
  const order = {} as Record<ExtensionPoint, readonly string[]>;
  for (const point of points) {
    check(point);
    const own = (sets[point]?.enabled ?? []).map(nameOf);
    const off = new Set((sets[point]?.disabled ?? []).map(nameOf));
    const general = off.has('*') ? [] : multi.map(nameOf).filter((name) => isAt(name, point) && !off.has(name));
    const first = own.filter((name) => general.includes(name));
    order[point] = [...new Set([...first, ...general, ...own])];
  }
  const of = `with scheduler name ${JSON.stringify(schedulerName)}`;
  if (order.queueSort.length !== 1)
    errors.push(
      `${at}.plugins.queueSort: only one queue sort plugin required for profile ${of}, but got ${order.queueSort.length}`,
    );
  if (order.bind.length === 0) errors.push(`${at}.plugins.bind: at least one bind plugin is needed for profile ${of}`);
  // Weights under `score` override those under `multiPoint`.
  const weighted = [...multi, ...(sets.score?.enabled ?? [])].map((each) => [nameOf(each), each.weight || 1]);
  return { points: order, weights: Object.fromEntries(weighted) };
}
