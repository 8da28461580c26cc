// The flags that edit the pod spec of a Service's template.

import type { RevisionSpec } from '../../../addons/knative-serving/api/types.ts';
import { array, type Flags, int, strings, text } from '../../../base/command/flags.ts';
import type { Container, Probe, Volume } from '../../../kubernetes/api/generated/types.ts';
import { parseQuantity } from '../../../kubernetes/api/quantity.ts';
import { hashOf } from '../../../kubernetes/client/equality.ts';
import { changeList, changeMap, cut, parseChanges } from './arguments.ts';

const probeKinds = ['liveness', 'readiness'] as const;
const probeOptions = [
  'initialDelaySeconds',
  'timeoutSeconds',
  'periodSeconds',
  'successThreshold',
  'failureThreshold',
] as const;

export const podFlags = [
  text('image', 'Image to run'),
  text('port', 'Port that the application listens on: [NAME:]PORT', { short: 'p' }),
  array('cmd', "Command that replaces the image's entrypoint; one word per flag"),
  array('arg', 'Argument of the command; one per flag'),
  array('env', 'Environment variable: NAME=VALUE, or NAME- to remove it', { short: 'e' }),
  array('env-value-from', 'Variable from one key: NAME=cm:CONFIGMAP:KEY or NAME=secret:SECRET:KEY'),
  array('env-from', 'Variables from all keys: cm:NAME or secret:NAME. Append - to remove it'),
  array('volume', 'Volume: NAME=TYPE:SOURCE with the type cm, secret, pvc or emptyDir, or NAME-'),
  array('mount', 'Volume mount: PATH=VOLUME[/SUBPATH], PATH=TYPE:SOURCE[/SUBPATH], or PATH-'),
  strings('request', 'Resource requests: cpu=100m,memory=64Mi, or cpu- to remove one'),
  strings('limit', 'Resource limits, in the same format as --request'),
  ...probeKinds.flatMap((kind) => [
    text(`probe-${kind}`, `The ${kind} probe: http[s]:HOST:PORT:PATH, tcp:HOST:PORT or exec:WORD,...`),
    strings(`probe-${kind}-opts`, 'Timing of that probe, such as periodSeconds=5,failureThreshold=2'),
  ]),
  text('pull-policy', 'Image pull policy: Always, Never or IfNotPresent'),
  text('pull-secret', 'Image pull secret; empty to remove it'),
  text('service-account', 'ServiceAccount of the pods; empty to remove it'),
  array('node-selector', 'Node label to require: KEY=VALUE, or KEY-'),
  int('user', 'User ID to run the container as'),
  int('concurrency-limit', 'Hard limit of concurrent requests per replica'),
  int('timeout', 'Request timeout in seconds'),
];

export function editPodSpec(spec: RevisionSpec, flags: Flags): void {
  const container = servingContainer(spec);
  const given = (name: string) => flags.changed(name);
  if (given('image')) container.image = flags.string('image');
  if (given('port')) container.ports = [parsePort(flags.string('port'))];
  if (given('cmd')) container.command = flags.list('cmd');
  if (given('arg')) container.args = flags.list('arg');
  if (given('pull-policy')) container.imagePullPolicy = parsePullPolicy(flags.string('pull-policy'));
  if (given('user')) container.securityContext = { ...container.securityContext, runAsUser: flags.int('user') };
  if (given('pull-secret'))
    spec.imagePullSecrets = flags.string('pull-secret') ? [{ name: flags.string('pull-secret') }] : undefined;
  if (given('service-account')) spec.serviceAccountName = flags.string('service-account') || undefined;
  if (given('node-selector')) spec.nodeSelector = changeMap(spec.nodeSelector, changesOf(flags, 'node-selector'));
  if (given('concurrency-limit')) spec.containerConcurrency = flags.int('concurrency-limit');
  if (given('timeout')) spec.timeoutSeconds = flags.int('timeout');
  if (given('volume') || given('mount')) editVolumes(spec, container, flags);
  editEnvironment(container, flags);
  editResources(container, flags);
  editProbes(container, flags);
}

/** The container that receives requests. If there are several containers, it alone declares a port. */
export const servingContainer = ({ containers }: RevisionSpec): Container =>
  containers.find(({ ports }) => ports?.length) ?? containers[0]!;

const changesOf = (flags: Flags, name: string) => parseChanges(flags.list(name), name);

function parsePort(value: string) {
  const { name, port } = /^(?:(?<name>[^:]*):)?(?<port>\d+)$/.exec(value)?.groups ?? {};
  if (port) return { name, containerPort: Number(port) };
  throw new Error(
    `the port specification '${value}' is not valid. Please provide in the format 'NAME:PORT', where 'NAME' is optional. Examples: '--port h2c:8080' , '--port 8080'`,
  );
}

function parsePullPolicy(value: string) {
  const policy = (['Always', 'Never', 'IfNotPresent'] as const).find(
    (each) => each.toLowerCase() === value.toLowerCase(),
  );
  if (policy) return policy;
  throw new Error(`invalid --pull-policy ${value}. Valid arguments (case insensitive): Always | Never | IfNotPresent`);
}

const isConfigMap = (type: string) => type === 'cm' || type === 'config-map';
const isSecret = (type: string) => type === 'sc' || type === 'secret';

function parseEnvSource(value: string) {
  const [type = '', name, key = ''] = value.split(':');
  if (!name) throw new Error(`argument requires a value that contains the : character; got "${value}"`);
  if (isSecret(type) || isConfigMap(type)) return { secret: isSecret(type), name, key };
  throw new Error(`unsupported env source type "${type}"; supported source types are "config-map" and "secret"`);
}

function editEnvironment(container: Container, flags: Flags): void {
  // The command line's order is kept, because $(NAME) can only refer to an earlier variable.
  const changes = { env: changesOf(flags, 'env'), 'env-value-from': changesOf(flags, 'env-value-from') };
  for (const [flag] of flags.given) {
    if (flag !== 'env' && flag !== 'env-value-from') continue;
    const nextChange = changes[flag].splice(0, 1);
    container.env = changeList(container.env, 'name', nextChange, (name, value) => {
      if (flag === 'env') return { name, value };
      const { secret, ...ref } = parseEnvSource(value);
      if (!ref.key) throw new Error(`argument requires a value in form [resourceType]:[name]:[key]; got "${value}"`);
      return { name, valueFrom: secret ? { secretKeyRef: ref } : { configMapKeyRef: ref } };
    });
  }
  for (const [source, value] of changesOf(flags, 'env-from')) {
    const { secret, name } = parseEnvSource(source);
    const field = secret ? 'secretRef' : 'configMapRef';
    const sources = container.envFrom ?? [];
    if (value === undefined) container.envFrom = sources.filter((each) => each[field]?.name !== name);
    else if (!sources.some((each) => each[field]?.name === name))
      container.envFrom = [...sources, { [field]: { name } }];
  }
}

function editResources(container: Container, flags: Flags): void {
  for (const flag of ['request', 'limit'] as const) {
    if (!flags.changed(flag)) continue;
    const changes = changesOf(flags, flag);
    // Parsing throws for an invalid quantity.
    for (const [, quantity] of changes) if (quantity !== undefined) parseQuantity(quantity);
    container.resources ??= {};
    container.resources[`${flag}s`] = changeMap(container.resources[`${flag}s`], changes);
  }
}

function parseVolume(name: string, value: string): Volume {
  const [type = '', source, options] = value.split(':');
  if (!source) throw new Error(`argument requires a value that contains the : character; got "${value}"`);
  if (options)
    throw new Error(`the volume options "${options}" are not supported by Drydock's kn. Set them in a manifest.`);
  if (isConfigMap(type)) return { name, configMap: { name: source } };
  if (isSecret(type)) return { name, secret: { secretName: source } };
  if (type === 'ed' || type === 'emptyDir') return { name, emptyDir: {} };
  if (type === 'pvc' || type === 'persistentVolumeClaim') return { name, persistentVolumeClaim: { claimName: source } };
  throw new Error(`unsupported volume source type "${type}"`);
}

const generatedVolumeName = (mountPath: string) => `mount-${hashOf(mountPath)}`;

function editVolumes(spec: RevisionSpec, container: Container, flags: Flags): void {
  const mounts = changesOf(flags, 'mount');
  const volumes = changesOf(flags, 'volume');
  for (const [path, value] of mounts) {
    // TYPE:SOURCE[/SUBPATH] gets a generated volume. Any other value removes the one that this path had.
    const source = value?.includes(':') ? value.replace(/\/[^:]*/, '') : undefined;
    volumes.push([generatedVolumeName(path), source]);
  }
  spec.volumes = changeList(spec.volumes, 'name', volumes, parseVolume);
  container.volumeMounts = changeList(container.volumeMounts, 'mountPath', mounts, (mountPath, value) => {
    const [source, subPath] = cut(value, '/');
    const name = source.includes(':') ? generatedVolumeName(mountPath) : source;
    const volume = spec.volumes?.find((each) => each.name === name);
    if (!volume) throw new Error(`There is no volume matched with "${name}"`);
    return { name, mountPath, subPath, readOnly: !volume.emptyDir && !volume.persistentVolumeClaim };
  });
}

function parseProbe(value: string): Probe {
  const [type, rest = ''] = cut(value, ':');
  if (type === 'exec' && rest) return { exec: { command: rest.split(',') } };
  const [host, port = '', path] = rest.split(':');
  const address = { host: host || undefined, port: /^\d*$/.test(port) ? Number(port) : port };
  if (type === 'tcp' && rest.includes(':')) return { tcpSocket: address };
  if (/^https?$/.test(type) && path !== undefined)
    return { httpGet: { ...address, path, scheme: type === 'https' ? 'HTTPS' : undefined } };
  throw new Error(
    `unexpected probe format '${value}', please use http:host:port:path, tcp:host:port or exec:cmd[,cmd,...]`,
  );
}

function editProbes(container: Container, flags: Flags): void {
  for (const kind of probeKinds) {
    const field = `${kind}Probe` as const;
    if (flags.changed(`probe-${kind}`)) {
      const timing = Object.fromEntries(probeOptions.map((option) => [option, container[field]?.[option]]));
      container[field] = { ...timing, ...parseProbe(flags.string(`probe-${kind}`)) };
    }
    for (const [name, value = ''] of changesOf(flags, `probe-${kind}-opts`)) {
      const option = probeOptions.find((each) => each.toLowerCase() === name.toLowerCase());
      if (!option || !/^\d+$/.test(value)) throw new Error(`not a valid probe parameter '${name}=${value}'`);
      container[field] = { ...container[field], [option]: Number(value) };
    }
  }
}
