// Parses the ConfigMaps config-* of the knative-serving namespace, and keeps their last valid contents.

import { messageOf, withErrorContext } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import type { ConfigMap, ResourceRequirements } from '../../../kubernetes/api/generated/types.ts';
import { isDns1123Subdomain } from '../../../kubernetes/api/names.ts';
import { parseYamlValue } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import type { SharedInformer } from '../../../kubernetes/client/index.ts';
import { defaultDomain } from '../api/names.ts';
import { parseAutoscalerConfig } from '../autoscaler/config.ts';
import { type Setting, settings } from './settings.ts';

type Data = Record<string, string>;

function parseSettings<S extends Record<string, Setting>>(section: S, data: Data) {
  const entries = Object.entries(section).map(([key, { fallback, parse }]) => {
    return withErrorContext(`failed to parse "${key}"`, () => [key, parse((data[key] ?? fallback).trim())]);
  });
  return Object.fromEntries(entries) as { [K in keyof S]: ReturnType<S[K]['parse']> };
}

function requireAtMost<T>(values: T, low: keyof T & string, high: keyof T & string): void {
  if (values[low] > values[high])
    throw new Error(`${low} (${values[low]}) cannot be greater than ${high} (${values[high]})`);
}

/** Each key is a domain, and its value may select Routes by label. Sorted by precedence: most specific first. */
function parseDomains({ _example, ...data }: Data) {
  // Knative's instructions add a domain to an empty ConfigMap, so the preinstalled one must lose ties.
  const sortsLast = '~';
  const rank = (name: string) => (name === defaultDomain ? sortsLast : name);
  return Object.entries(data)
    .map(([name, text]) => {
      const [problem] = isDns1123Subdomain(name);
      if (problem) throw new Error(`invalid domain "${name}": ${problem}`);
      const value: unknown = parseYamlValue(text, { schema: 'failsafe' }) || {};
      const selector = isObject(value) && (value['selector'] || {});
      if (!isObject(selector)) throw new Error(`the value of "${name}" must be empty, or YAML with a selector`);
      return { name, selector: Object.entries(selector) };
    })
    .sort((a, b) => b.selector.length - a.selector.length || (rank(a.name) < rank(b.name) ? -1 : 1));
}

const parsers = {
  autoscaler: parseAutoscalerConfig,
  defaults(data: Data) {
    const values = parseSettings(settings.defaults, data);
    requireAtMost(values, 'revision-timeout-seconds', 'max-revision-timeout-seconds');
    requireAtMost(values, 'revision-response-start-timeout-seconds', 'revision-timeout-seconds');
    requireAtMost(values, 'container-concurrency', 'container-concurrency-max-limit');
    return values;
  },
  deployment(data: Data) {
    const values = parseSettings(settings.deployment, data);
    if (!values['progress-deadline'] || values['progress-deadline'] % 1000)
      throw new Error(
        `progress-deadline must be a positive number of whole seconds, was: ${data['progress-deadline']}`,
      );
    return values;
  },
  domain: parseDomains,
  features: (data: Data) => parseSettings(settings.features, data),
  gc(data: Data) {
    const values = parseSettings(settings.gc, data);
    requireAtMost(values, 'min-non-active-revisions', 'max-non-active-revisions');
    return values;
  },
  network: (data: Data) => parseSettings(settings.network, data),
};

export type Config = { [Section in keyof typeof parsers]: ReturnType<(typeof parsers)[Section]> };

const defaultConfig = () =>
  Object.fromEntries(Object.entries(parsers).map(([section, parse]) => [section, parse({})])) as Config;

/** The section of the configuration that a ConfigMap sets, if any. Throws if its data is invalid. */
export function parseConfigMap({ metadata, data = {} }: ConfigMap): Partial<Config> {
  const found = Object.entries(parsers).find(([section]) => metadata.name === `config-${section}`);
  if (!found) return {};
  const [section, parse] = found;
  return { [section]: parse(data) };
}

/** Returns a configuration that is updated in place. */
export function watchConfig(informer: SharedInformer<ConfigMap>, log: (line: string) => void): Config {
  const config = defaultConfig();
  const load = (configMap: ConfigMap) => {
    try {
      Object.assign(config, parseConfigMap(configMap));
    } catch (error) {
      log(`Ignoring invalid ConfigMap ${configMap.metadata.name}: ${messageOf(error)}`);
    }
  };
  informer.addHandler({ onAddOrUpdate: load });
  return config;
}

const resourceNames = ['cpu', 'memory', 'ephemeral-storage'] as const;
type ResourceKey = `${(typeof resourceNames)[number]}-${'request' | 'limit'}`;

/** Fills in the requests and limits that are missing, from settings such as "revision-cpu-request". */
export function withDefaultResources(
  given: ResourceRequirements | undefined,
  setting: (key: ResourceKey) => string,
): ResourceRequirements {
  const resources = { ...given };
  for (const bound of ['request', 'limit'] as const)
    for (const name of resourceNames) {
      const value = setting(`${name}-${bound}`);
      if (value) resources[`${bound}s`] = { [name]: value, ...resources[`${bound}s`] };
    }
  return resources;
}
