// kubectl convert, upstream's plugin: rewrites manifests from removed API versions to the served ones.

import { CliError } from '../../../base/command/errors.ts';
import { array, bool, text } from '../../../base/command/flags.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { groupVersion } from '../../../kubernetes/api/resources.ts';
import { meantBy } from '../advice/versions.ts';
import type { Command } from '../cli/command.ts';
import { asJson, at, type KubeObject, put } from '../object.ts';
import { readObjects } from '../resource/files.ts';

const listAt = (value: unknown, ...path: string[]) => [at(value, ...path) ?? []].flat();

function setDefault(object: unknown, path: string[], value: unknown): void {
  if (at(object, ...path) === undefined && value !== undefined) put(object, path, asJson(structuredClone(value)));
}

/** The defaults that differed in the old version become explicit. */
function workload(object: KubeObject): void {
  const { apiVersion, kind } = object;
  if (apiVersion === 'apps/v1beta2') return;
  const labels = at(object, 'spec', 'template', 'metadata', 'labels');
  setDefault(object, ['spec', 'selector'], labels && { matchLabels: labels });
  setDefault(object, ['metadata', 'labels'], labels);
  for (const field of ['rollbackTo', 'templateGeneration']) put(object, ['spec', field], undefined);
  if (kind === 'DaemonSet' || kind === 'StatefulSet')
    setDefault(object, ['spec', 'updateStrategy', 'type'], 'OnDelete');
  if (kind !== 'Deployment') return;
  const unlimited = 2 ** 31 - 1;
  const revisionHistoryLimit = apiVersion === 'apps/v1beta1' ? 2 : unlimited;
  setDefault(object, ['spec', 'revisionHistoryLimit'], revisionHistoryLimit);
  if (apiVersion === 'apps/v1beta1') return;
  setDefault(object, ['spec', 'progressDeadlineSeconds'], unlimited);
  if (at(object, 'spec', 'strategy', 'type') === 'Recreate') return;
  for (const field of ['maxSurge', 'maxUnavailable'])
    setDefault(object, ['spec', 'strategy', 'rollingUpdate', field], 1);
}

function ingress(object: KubeObject): void {
  const backendOf = (owner: unknown) => {
    const name = at(owner, 'backend', 'serviceName');
    const port = at(owner, 'backend', 'servicePort');
    if (name === undefined) return at(owner, 'backend');
    return asJson({ service: { name, port: typeof port === 'string' ? { name: port } : { number: port ?? 0 } } });
  };
  setDefault(object, ['spec', 'defaultBackend'], backendOf(object.spec));
  put(object, ['spec', 'backend'], undefined);
  for (const path of listAt(object, 'spec', 'rules').flatMap((rule) => listAt(rule, 'http', 'paths'))) {
    put(path, ['backend'], backendOf(path));
    setDefault(path, ['pathType'], 'ImplementationSpecific');
  }
}

/** By "apiVersion kind". Without a function, the schema is unchanged. */
const conversions: { pattern: RegExp; rewrite?(object: KubeObject): void }[] = [
  {
    pattern: /^(extensions\/v1beta1|apps\/v1beta[12]) (Deployment|DaemonSet|ReplicaSet|StatefulSet)$/,
    rewrite: workload,
  },
  { pattern: /^(extensions|networking\.k8s\.io)\/v1beta1 Ingress$/, rewrite: ingress },
  { pattern: /^(batch|(rbac\.authorization|scheduling|storage|coordination|node)\.k8s\.io)\/v1beta1 / },
  { pattern: /\/v1beta1 (NetworkPolicy|IngressClass|PodDisruptionBudget)$|^autoscaling\/v2beta2 / },
];

function convert(object: KubeObject, wanted: string): void {
  const { apiVersion, kind } = object;
  const resource = meantBy(apiVersion, kind)?.resource;
  if (!resource) throw new CliError(`no kind "${kind}" is registered for version "${apiVersion}"`);
  const served = groupVersion(resource);
  // --output-version leaves the objects of other groups alone
  const isWantedGroup = [served, apiVersion].some((each) => each.split('/')[0] === wanted.split('/')[0]);
  const target = isWantedGroup ? wanted : served;
  if (target === apiVersion) return;
  const conversion = conversions.find(({ pattern }) => pattern.test(`${apiVersion} ${kind}`));
  if (!conversion || target !== served)
    throw new CliError(`converting a ${kind} from ${apiVersion} to ${target} is not supported here`);
  conversion.rewrite?.(object);
  object.apiVersion = served;
}

export const command: Command = {
  use: 'convert -f FILENAME',
  short: 'Convert config files between different API versions',
  long: 'Print manifests that use removed API versions in the versions that this cluster serves. Elsewhere, this command needs the kubectl-convert plugin.',
  flags: [
    array('filename', 'Filename, folder or - to convert', { short: 'f' }),
    bool('recursive', 'Process the folder used in -f, --filename recursively.', { short: 'R' }),
    bool('local', 'Convert without the server.', { default: 'true' }),
    text('output', 'Output format: json or yaml.', { short: 'o', default: 'yaml' }),
    text('output-version', 'The group and version to convert to, such as apps/v1.'),
  ],
  ignoredFlags: { local: 'the conversion never contacts the API server' },
  async run({ kube, flags }) {
    const names = flags.list('filename');
    const format = flags.string('output');
    if (names.length === 0) throw new CliError('must specify -f');
    if (format !== 'json' && format !== 'yaml') throw new CliError('--output must be json or yaml here');
    const { objects, errors } = await readObjects(kube.io, names, flags.bool('recursive'));
    if (errors.length > 0) throw errors[0];
    const items = objects.map(({ object }) => object);
    if (items.length === 0) throw new CliError('no objects passed to convert');
    for (const item of items) convert(item, flags.string('output-version'));
    const result = asJson(items.length === 1 ? items[0] : { apiVersion: 'v1', kind: 'List', items, metadata: {} });
    kube.out(format === 'json' ? `${JSON.stringify(result, null, 4)}\n` : toYaml(result));
    return 0;
  },
};
