// Chart.yaml.

import { isObject } from '../../../base/lib/is-object.ts';
import { parseVersion } from '../semver.ts';
import { readMapping } from '../yaml.ts';

export interface Dependency {
  name: string;
  version?: string;
  repository?: string;
  condition?: string;
  tags?: string[];
  enabled?: boolean;
  'import-values'?: (string | { child: string; parent: string })[];
  alias?: string;
}

export interface Metadata {
  apiVersion?: string;
  name: string;
  version: string;
  appVersion?: string;
  description?: string;
  type?: string;
  icon?: string;
  kubeVersion?: string;
  deprecated?: boolean;
  keywords?: string[];
  annotations?: Record<string, string>;
  dependencies?: Dependency[];
}

/** The zero value of each field, in Go's order. A list shows its item type, and `{}` is a map of strings. */
export const metadataShape = {
  name: '',
  home: '',
  sources: [''],
  version: '',
  description: '',
  keywords: [''],
  maintainers: [{ name: '', email: '', url: '' }],
  icon: '',
  apiVersion: '',
  condition: '',
  tags: '',
  appVersion: '',
  deprecated: false,
  annotations: {},
  kubeVersion: '',
  dependencies: [
    {
      name: '',
      version: '',
      repository: '',
      condition: '',
      tags: [''],
      enabled: false,
      'import-values': [null],
      alias: '',
    },
  ],
  type: '',
};

/** Drops unknown and empty fields, and converts scalars to strings: real Helm must be able to decode what we store. */
function conform(value: unknown, shape: unknown, path: string): unknown {
  const acceptsAnyType = shape === null;
  const isSetBoolean = shape === false && value === true;
  if (acceptsAnyType || isSetBoolean) return value;
  if (shape === '' && typeof value !== 'object') return String(value);
  if (Array.isArray(shape) && Array.isArray(value)) return value.map((item) => conform(item, shape[0], path));
  if (!isObject(shape) || !isObject(value)) throw new Error(`${path} has the wrong type`);
  const isMap = Object.keys(shape).length === 0;
  const isSet = (key: string) => value[key] !== shape[key] && String(value[key] ?? '') !== '';
  const keys = isMap ? Object.keys(value) : Object.keys(shape).filter(isSet);
  return Object.fromEntries(
    keys.map((key) => [key, conform(value[key] ?? '', isMap ? '' : shape[key], `${path}.${key}`)]),
  );
}

export const readMetadata = (text: string, file: string) =>
  conform(readMapping(text, `cannot load ${file}`), metadataShape, `cannot load ${file}: metadata`) as Metadata;

export function validateMetadata({ name, version, type = 'application', dependencies = [] }: Metadata): void {
  const invalid = (problem: string) => new Error(`validation: ${problem}`);
  if (!name) throw invalid('chart.metadata.name is required');
  const isPath = /[/\\]|^\.\.?$/.test(name);
  if (isPath) throw invalid(`chart.metadata.name "${name}" is invalid`);
  if (!version) throw invalid('chart.metadata.version is required');
  if (!parseVersion(version)) throw invalid(`chart.metadata.version "${version}" is invalid`);
  if (type !== 'application' && type !== 'library') throw invalid('chart.metadata.type must be application or library');

  if (dependencies.some((each) => !each.name)) throw invalid('dependencies must have a name');
  const badAlias = dependencies.find(({ alias }) => alias && !/^[\w-]+$/.test(alias));
  if (badAlias) throw invalid(`dependency "${badAlias.name}" has disallowed characters in the alias`);
  const names = dependencies.map((each) => each.alias ?? each.name);
  const duplicate = names.find((each, i) => names.indexOf(each) < i);
  if (duplicate) throw invalid(`more than one dependency with name or alias "${duplicate}"`);
}

export const chartId = ({ name, version }: Metadata): string => `${name}-${version}`;
