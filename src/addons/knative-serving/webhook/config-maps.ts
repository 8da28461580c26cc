// Validates the ConfigMaps config-*.

import type { ConfigMap } from '../../../kubernetes/api/generated/types.ts';
import { defaultDomain } from '../api/names.ts';
import { parseConfigMap } from '../config/config.ts';
import { supportedKeys } from '../config/keys.ts';
import { checkIngressClass } from './validation.ts';

/** Settings that protect workloads, and that Drydock lacks. */
const unsupportedProtections = [
  'secure-pod-defaults',
  'system-internal-tls',
  'cluster-local-domain-tls',
  'internal-encryption',
];
const switchedOff = /^(disabled|false|)$/i;

/** Returns warnings about settings that have no effect. Throws if a value is invalid, or turns on such a protection. */
export function validateConfigMap(configMap: ConfigMap, old: ConfigMap | undefined): string[] {
  const { name } = configMap.metadata;
  if (!name.startsWith('config-')) return [];
  const { network, domain } = parseConfigMap(configMap);
  const { _example: example, ...data } = configMap.data ?? {};
  const refused = unsupportedProtections.find(
    (key) => data[key] !== old?.data?.[key] && !switchedOff.test(data[key] ?? ''),
  );
  if (refused) throw new Error(`"${refused}" is not supported in Drydock, so it would protect nothing`);
  const warnings = [...checkIngressClass(network?.['ingress-class'])];
  const oldExample = old?.data?.['_example'] ?? example;
  if (example && example !== oldExample)
    warnings.push('"_example" has no effect; to change a setting, add its key directly under "data"');
  if (domain) {
    const [used, ...others] = domain.filter((entry) => !entry.selector.length && entry.name !== defaultDomain);
    return [
      ...warnings,
      ...others.map(
        (other) =>
          `the domain ${other.name} is unused, because ${used?.name} also has no selector and takes precedence`,
      ),
    ];
  }
  const unknown = Object.keys(data).filter((key) => !Object.hasOwn(supportedKeys[name] ?? {}, key));
  return [...warnings, ...unknown.map((key) => `the key "${key}" of ${name} has no effect in Drydock`)];
}
