// Reads the pod annotations that override the injector's settings.

import { withErrorContext } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import type { ResourceRequirements, Volume, VolumeMount } from '../../../kubernetes/api/generated/types.ts';
import { applyMergePatch } from '../../../kubernetes/api/patch/merge-patch.ts';
import { tryParseQuantity } from '../../../kubernetes/api/quantity.ts';
import { parseYamlValue } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import { notActedOn } from '../../../kubernetes/api/support/warnings.ts';
import { istioLabels, type MeshConfig } from '../api/index.ts';
import { proxyImage } from '../images.ts';
import { type CaptureOption, captureOptions, checkCaptureOption } from '../init/options.ts';
import type { InjectorValues } from './values.ts';

export const statusAnnotation = 'sidecar.istio.io/status';

/** The fields of ProxyConfig that have an effect. The proxy always keeps all its statistics. */
const proxyConfigFields = [
  'terminationDrainDuration',
  'holdApplicationUntilProxyStarts',
  'proxyStatsMatcher',
  'gatewayTopology.numTrustedProxies',
  'gatewayTopology.forwardClientCertDetails',
  'proxyMetadata.ISTIO_META_HTTP10',
  'proxyMetadata.SECRET_TTL',
];

export const isProxySetting = (field: string, child?: string): boolean =>
  proxyConfigFields.includes(field) || proxyConfigFields.includes(`${field}.${child}`);

const resourceAnnotations = [
  ['proxyCPU', 'requests', 'cpu'],
  ['proxyMemory', 'requests', 'memory'],
  ['proxyCPULimit', 'limits', 'cpu'],
  ['proxyMemoryLimit', 'limits', 'memory'],
] as const;

const parseChoice =
  (...choices: string[]) =>
  (text: string) => {
    if (!choices.includes(text)) throw new Error(`use ${choices.join(' or ')}`);
    return text;
  };

const parseBoolean = (text: string) => parseChoice('true', 'false')(text.toLowerCase()) === 'true';

function parseQuantity(text: string): string {
  if (!tryParseQuantity(text)) throw new Error('expected a quantity, such as 100m or 128Mi');
  return text;
}

function parseObject(text: string): Record<string, unknown> {
  const value = (text.trim() ? parseYamlValue(text) : undefined) ?? {};
  if (!isObject(value)) throw new Error('expected an object');
  return value;
}

/** JSON: a list, or an object whose keys are the names. The API server validates the items. */
const parseNamed = <T>(text: string) =>
  Object.entries<object>(JSON.parse(text)).map(([name, item]) => ({ name, ...item }) as T);

/** Excludes the statsInclusion annotations, since the proxy keeps all its statistics anyway. */
const sidecarAnnotation = /\bsidecar\.istio\.io\/(?!statsInclusion)/;

/** The paths of the fields in a ProxyConfig that have no effect, to a depth of two. */
function ignoredConfigFields(config: Record<string, unknown>): string[] {
  const ignored: string[] = [];
  for (const [field, value] of Object.entries(config)) {
    if (isObject(value)) {
      const children = Object.keys(value).filter((child) => !isProxySetting(field, child));
      ignored.push(...children.map((child) => `${field}.${child}`));
    } else if (!isProxySetting(field)) {
      ignored.push(field);
    }
  }
  return ignored;
}

export type ProxySettings = ReturnType<typeof proxySettings>;

/** Throws if an annotation is invalid. */
export function proxySettings(annotations: Readonly<Record<string, string>>, mesh: MeshConfig, values: InjectorValues) {
  const { proxy } = values.global;
  const used = new Set([statusAnnotation, istioLabels.inject]);
  function read<T>(name: string, parse: (text: string) => T): T | undefined {
    used.add(name);
    const text = annotations[name];
    return withErrorContext(`invalid value '${text}' for annotation '${name}'`, () =>
      text === undefined ? undefined : parse(text),
    );
  }
  const sidecar = <T>(name: string, parse: (text: string) => T) => read(`sidecar.istio.io/${name}`, parse);

  // As upstream, any one of these annotations replaces all the default requests and limits.
  let resources: ResourceRequirements | undefined;
  for (const [name, kind, resource] of resourceAnnotations) {
    const quantity = sidecar(name, parseQuantity);
    if (quantity) resources = { ...resources, [kind]: { ...resources?.[kind], [resource]: quantity } };
  }
  const capture: Record<CaptureOption, string> = { ...proxy };
  for (const option of captureOptions)
    read(`traffic.sidecar.istio.io/${option.replace('IPRanges', 'OutboundIPRanges')}`, (list) => {
      checkCaptureOption(option, list);
      capture[option] = list;
    });
  const config = read('proxy.istio.io/config', parseObject) ?? {};
  const settings = {
    isGateway: read('inject.istio.io/templates', parseChoice('sidecar', 'gateway')) === 'gateway',
    isNative: sidecar('nativeSidecar', parseBoolean) ?? values.pilot.env.ENABLE_NATIVE_SIDECARS !== 'false',
    intercepts: sidecar('interceptionMode', parseChoice('REDIRECT', 'NONE')) !== 'NONE',
    rewritesProbes: sidecar('rewriteAppHTTPProbers', parseBoolean) ?? values.sidecarInjectorWebhook.rewriteAppHTTPProbe,
    image: sidecar('proxyImage', String) ?? proxyImage,
    logLevel: sidecar('logLevel', String) ?? proxy.logLevel,
    volumes: sidecar('userVolume', parseNamed<Volume>) ?? [],
    volumeMounts: sidecar('userVolumeMount', parseNamed<VolumeMount>) ?? [],
    resources: resources ?? proxy.resources,
    config: applyMergePatch(mesh.defaultConfig, config) as MeshConfig['defaultConfig'],
    capture,
  };
  const ignored = [
    ...Object.keys(annotations).filter((name) => sidecarAnnotation.test(name) && !used.has(name)),
    ...ignoredConfigFields(config).map((path) => `proxy.istio.io/config: ${path}`),
  ];
  return {
    ...settings,
    warnings: ignored.map((name) => `annotation ${name}: ${notActedOn}: the proxy has no such setting`),
  };
}
