// Mesh-wide settings, stored as YAML in a ConfigMap in istiod's namespace.

import { parseDuration } from '../../../base/lib/go-duration.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { applyMergePatch } from '../../../kubernetes/api/patch/merge-patch.ts';
import { parseYamlValue } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import { istioNamespace } from './names.ts';
import type { OutboundTrafficPolicy } from './networking.ts';
import type { HttpRetry } from './virtual-service.ts';

export const meshConfigMap = { name: 'istio', key: 'mesh' } as const;

export interface MeshConfig {
  rootNamespace: string;
  trustDomain: string;
  trustDomainAliases: string[];
  enableAutoMtls: boolean;
  meshMTLS?: { minProtocolVersion?: string };
  pathNormalization?: { normalization?: string };
  connectTimeout: string;
  outboundTrafficPolicy: OutboundTrafficPolicy;
  defaultHttpRetryPolicy?: HttpRetry;
  defaultServiceExportTo: string[];
  defaultVirtualServiceExportTo: string[];
  defaultDestinationRuleExportTo: string[];
  accessLogFile: string;
  accessLogFormat: string;
  accessLogEncoding: 'TEXT' | 'JSON';
  enableTracing: boolean;
  defaultConfig: { tracing?: { sampling?: number }; [field: string]: unknown };
  defaultProviders: { accessLogging?: string[]; tracing?: string[]; metrics?: string[] };
  extensionProviders: { name: string; [provider: string]: unknown }[];
}

export const defaultMeshConfig: MeshConfig = {
  rootNamespace: istioNamespace,
  trustDomain: 'cluster.local',
  trustDomainAliases: [],
  enableAutoMtls: true,
  connectTimeout: '10s',
  outboundTrafficPolicy: { mode: 'ALLOW_ANY' },
  defaultServiceExportTo: ['*'],
  defaultVirtualServiceExportTo: ['*'],
  defaultDestinationRuleExportTo: ['*'],
  accessLogFile: '',
  accessLogFormat: '',
  accessLogEncoding: 'TEXT',
  enableTracing: true,
  defaultConfig: {},
  defaultProviders: {},
  extensionProviders: [],
};

/** Has a value of the right type for each field that is checked. */
const template: MeshConfig = {
  ...defaultMeshConfig,
  trustDomainAliases: [''],
  meshMTLS: { minProtocolVersion: '' },
  pathNormalization: { normalization: '' },
  defaultHttpRetryPolicy: { attempts: 0, perTryTimeout: '', retryOn: '', backoff: '' },
  defaultConfig: { tracing: { sampling: 0 } },
  defaultProviders: { accessLogging: [''], tracing: [''], metrics: [''] },
  extensionProviders: [{ name: '' }],
};

function typeOf(value: unknown): string {
  if (Array.isArray(value)) return 'list';
  return value === null ? 'null' : typeof value;
}

function checkTypes(value: unknown, expected: unknown, path: string): void {
  if (typeOf(value) !== typeOf(expected))
    throw new Error(`${path}: expected ${typeOf(expected)}, got ${typeOf(value)}`);
  if (Array.isArray(value) && Array.isArray(expected))
    for (const [index, item] of value.entries()) checkTypes(item, expected[0], `${path}[${index}]`);
  else if (isObject(value) && isObject(expected))
    for (const field in expected) if (field in value) checkTypes(value[field], expected[field], `${path}.${field}`);
}

/** Applies the defaults. Throws an Error that names the invalid field. */
export function parseMeshConfig(yaml = ''): MeshConfig {
  const parsed = yaml.trim() ? parseYamlValue(yaml) : undefined;
  const withoutNulls = applyMergePatch({}, parsed ?? {});
  checkTypes(withoutNulls, template, 'meshConfig');
  const mesh = applyMergePatch(defaultMeshConfig, withoutNulls) as MeshConfig;
  if (!['ALLOW_ANY', 'REGISTRY_ONLY'].includes(mesh.outboundTrafficPolicy.mode ?? ''))
    throw new Error('meshConfig.outboundTrafficPolicy.mode: must be ALLOW_ANY or REGISTRY_ONLY');
  const normalizations = ['DEFAULT', 'NONE', 'BASE', 'MERGE_SLASHES', 'DECODE_AND_MERGE_SLASHES'];
  if (!normalizations.includes(mesh.pathNormalization?.normalization ?? 'DEFAULT'))
    throw new Error(`meshConfig.pathNormalization.normalization: must be one of ${normalizations.join(', ')}`);
  if (!['TLS_AUTO', 'TLSV1_2', 'TLSV1_3'].includes(mesh.meshMTLS?.minProtocolVersion ?? 'TLS_AUTO'))
    throw new Error('meshConfig.meshMTLS.minProtocolVersion: must be TLS_AUTO, TLSV1_2 or TLSV1_3');
  if ((parseDuration(mesh.connectTimeout) ?? 0) < 1)
    throw new Error('meshConfig.connectTimeout: must be a duration of at least 1ms');
  return mesh;
}
