// The objects that templates see as .Chart, .Files and .Capabilities.

import { base64OfBytes } from '../../../base/lib/encoding/base64.ts';
import { matchesGlob } from '../../../base/lib/glob.ts';
import { fn } from '../../../base/lib/go-template/function.ts';
import { type Dict, fromJson, Struct, stringOf, type Value, withMethods } from '../../../base/lib/go-template/value.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { groupVersion, resources } from '../../../kubernetes/api/resources.ts';
import { at } from '../../kubectl/object.ts';
import { yamlOf } from '../functions/encoding.ts';
import { baseName } from '../paths.ts';
import { parseVersion } from '../semver.ts';
import { type Metadata, metadataShape } from './metadata.ts';

/** The first letter of each word, or the whole of an initialism. */
const capitalizedInGo = /(?:^|-)(api|url|.)/g;

export const buildInfo = { Version: 'v4.2.0+drydock', GitCommit: '', GitTreeState: '', GoVersion: '' };

export interface Capabilities {
  kubeVersion: string;
  apiVersions: string[];
}

/** Used when the cluster is not consulted. */
export const defaultCapabilities: Capabilities = {
  kubeVersion: 'v1.36.0',
  apiVersions: [...new Set(resources.map(groupVersion))],
};

export function capabilitiesObject({ kubeVersion, apiVersions }: Capabilities): Struct {
  const [Major, Minor] = parseVersion(kubeVersion)?.numbers.map(String) ?? [];
  if (!Major) throw new Error(`invalid kube version '${kubeVersion}': invalid semantic version`);
  const Version = kubeVersion.replace(/^v?/, 'v');
  return new Struct('*common.Capabilities', {
    KubeVersion: withMethods(new Struct('common.KubeVersion', { Version, Major, Minor }, Version), {
      GitVersion: fn('', () => Version),
      String: fn('', () => Version),
    }),
    APIVersions: withMethods([...apiVersions], { Has: fn('string', (version) => apiVersions.includes(version)) }),
    HelmVersion: new Struct('version.BuildInfo', buildInfo),
  });
}

function withGoNames(value: unknown, shape: unknown): Value {
  if (Array.isArray(shape)) return ((value ?? []) as unknown[]).map((item) => withGoNames(item, shape[0]));
  if (!isObject(shape) || Object.keys(shape).length === 0) return fromJson(value ?? shape);
  const goName = (key: string) => key.replace(capitalizedInGo, (_, start: string) => start.toUpperCase());
  return new Map(Object.keys(shape).map((key) => [goName(key), withGoNames(at(value, key), shape[key])]));
}

export const chartObject = (metadata: Metadata, isRoot: boolean): Dict =>
  (withGoNames(metadata, metadataShape) as Dict).set('IsRoot', isRoot);

export function filesObject(entries: [path: string, data: Uint8Array][]): Dict {
  const files = new Map(entries);
  const bytes = (path: string) => files.get(path) ?? new Uint8Array();
  const asData = (encode: (data: Uint8Array) => string) =>
    fn('', () => yamlOf(new Map(entries.map(([path, data]) => [baseName(path), encode(data)]))));
  return withMethods(files, {
    Get: fn('string', (path) => stringOf(bytes(path))),
    GetBytes: fn('string', bytes),
    Lines: fn('string', (path) => (files.has(path) ? stringOf(bytes(path)).replace(/\n$/, '').split('\n') : [])),
    Glob: fn('string', (glob) => filesObject(entries.filter(([path]) => matchesGlob(glob, path)))),
    AsConfig: asData(stringOf),
    AsSecrets: asData(base64OfBytes),
  });
}
