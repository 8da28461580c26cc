// Parses --admission-control-config-file, whose plugin configurations are inline or in separate files
// (apiserver/pkg/admission/config.go). Unknown settings are rejected, never silently ignored.

import { isObject } from '../../../base/lib/is-object.ts';
import { renderErrors } from '../../api/field-error.ts';
import { parseDocument } from '../../api/serializer/documents.ts';
import {
  configurationOf,
  modes,
  type PodSecurityConfiguration,
  type PodSecurityDocument,
} from './plugins/pod-security-policy.ts';

export interface AdmissionConfiguration {
  podSecurity?: PodSecurityConfiguration;
}

const versions = ['apiserver.config.k8s.io/v1', 'apiserver.k8s.io/v1alpha1'];
const podSecurityVersions = ['v1', 'v1beta1', 'v1alpha1'].map(
  (version) => `pod-security.admission.config.k8s.io/${version}`,
);

/** Parses and validates the file. `readFile` loads the files it references. Throws if any is invalid. */
export function readAdmissionConfiguration(text: string, readFile: (path: string) => string): AdmissionConfiguration {
  const { plugins = [] } = documentFields(parseStrictYaml(text), 'AdmissionConfiguration', versions, ['plugins']);
  if (!Array.isArray(plugins)) throw new Error('plugins: must be a list');
  const out: AdmissionConfiguration = {};
  for (const [i, plugin] of plugins.entries()) {
    const at = `plugins[${i}]`;
    const { name, path, configuration } = fieldsOf(plugin, at, ['name', 'path', 'configuration']);
    // Only PodSecurity is configurable here.
    if (name !== 'PodSecurity')
      throw new Error(`${at}.name: the plugin ${JSON.stringify(name)} takes no configuration`);
    if (path !== undefined && typeof path !== 'string') throw new Error(`${at}.path: must be a string`);
    let given = configuration;
    if (given === undefined && path) given = parseStrictYaml(readFile(path));
    // If a plugin is configured more than once, the first entry wins.
    if (given !== undefined) out.podSecurity ??= podSecurityOf(given);
  }
  return out;
}

function parseStrictYaml(text: string): unknown {
  const { value, strictErrors } = parseDocument(text, 'yaml');
  if (strictErrors.length > 0) throw new Error(`strict decoding error: ${strictErrors.join(', ')}`);
  return value;
}

function podSecurityOf(value: unknown): PodSecurityConfiguration {
  const document = documentFields(value, 'PodSecurityConfiguration', podSecurityVersions, ['defaults', 'exemptions']);
  const defaults = fieldsOf(
    document['defaults'] ?? {},
    'defaults',
    modes.flatMap((mode) => [mode, `${mode}-version`]),
  );
  for (const [name, text] of Object.entries(defaults)) {
    if (typeof text !== 'string') throw new Error(`defaults.${name}: must be a string`);
  }
  const exemptions = fieldsOf(document['exemptions'] ?? {}, 'exemptions', [
    'usernames',
    'namespaces',
    'runtimeClasses',
  ]);
  for (const [name, list] of Object.entries(exemptions)) {
    if (!Array.isArray(list) || list.some((each) => typeof each !== 'string'))
      throw new Error(`exemptions.${name}: must be a list of strings`);
  }
  const { configuration, errors } = configurationOf({ defaults, exemptions } as PodSecurityDocument);
  if (errors.length > 0) throw new Error(renderErrors(errors));
  return configuration;
}

/** Checks the kind, apiVersion and field names of a document, and returns its fields. */
function documentFields(
  value: unknown,
  kind: string,
  apiVersions: readonly string[],
  names: readonly string[],
): Record<string, unknown> {
  if (!isObject(value) || value['kind'] !== kind || !apiVersions.includes(String(value['apiVersion'])))
    throw new Error(`expected kind ${kind} of apiVersion ${apiVersions[0]}`);
  return fieldsOf(value, '', ['kind', 'apiVersion', ...names]);
}

function fieldsOf(value: unknown, at: string, names: readonly string[]): Record<string, unknown> {
  if (!isObject(value)) throw new Error(`${at}: must be an object`);
  for (const name of Object.keys(value)) {
    if (names.includes(name)) continue;
    const fieldPath = at === '' ? name : `${at}.${name}`;
    throw new Error(`strict decoding error: unknown field ${JSON.stringify(fieldPath)}`);
  }
  // A null field counts as absent.
  return Object.fromEntries(Object.entries(value).filter(([, field]) => field !== null));
}
