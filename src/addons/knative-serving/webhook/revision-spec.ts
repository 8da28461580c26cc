// Validates the spec of a Revision: a restricted PodSpec, timeouts and concurrency.

import { maxInt32 } from '../../../base/lib/integer-limits.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import type { Container, ContainerPort, Probe, Volume } from '../../../kubernetes/api/generated/types.ts';
import { isDns1123Label, isDns1123Subdomain } from '../../../kubernetes/api/names.ts';
import { findType, type Shape } from '../../../kubernetes/api/schema/schema.ts';
import { parseImageReference } from '../../../kubernetes/cri/image-reference.ts';
import { probeNames, servingContainer } from '../api/defaults.ts';
import { fieldMask } from '../api/field-mask.ts';
import type { RevisionSpec } from '../api/types.ts';
import type { Config } from '../config/config.ts';
import type { Feature } from '../config/settings.ts';
import {
  disallowed,
  exactlyOne,
  type Findings,
  fieldError,
  inBounds,
  indexed,
  invalidValue,
  missing,
} from './field-errors.ts';

type Features = Config['features'];

const reservedPorts = [8008, 8012, 8013, 8022, 9090, 9091];
const reservedVariables = ['K_SERVICE', 'K_CONFIGURATION', 'K_REVISION'];
const reservedPaths = ['/', '/dev', '/dev/log'];

const featureHint = (path: string, feature: Feature) =>
  `${path} requires "${feature}: enabled" in the ConfigMap config-features of the namespace knative-serving`;

function* maskedFields(value: unknown, shape: Shape, path: string, features: Features): Findings {
  if (shape.kind === 'list' && Array.isArray(value))
    for (const [item, at] of indexed(value, path)) yield* maskedFields(item, shape.items, at, features);
  if (shape.kind !== 'object' || !isObject(value)) return;
  const mask = fieldMask[shape.type];
  for (const field of findType(shape.type)?.fields ?? []) {
    const child = value[field.name];
    const at = `${path}.${field.name}`;
    if (!child) continue;
    const isEmptyListOrMap = field.shape.kind !== 'object' && typeof child === 'object' && !Object.keys(child).length;
    if (isEmptyListOrMap) continue;
    const rule = mask ? mask[field.name] : true;
    if (rule === true || (rule && features[rule])) yield* maskedFields(child, field.shape, at, features);
    else {
      yield disallowed(at);
      if (rule) yield featureHint(at, rule);
    }
  }
}

function* validatePort({ containerPort, name, protocol }: ContainerPort, path: string): Findings {
  const reserved = `${containerPort} is a reserved port`;
  if (reservedPorts.includes(containerPort))
    yield invalidValue(reserved, `${path}.containerPort`, `${reserved}, please use a different value`);
  yield* inBounds(containerPort, 0, 65535, `${path}.containerPort`);
  if (protocol && protocol !== 'TCP') yield invalidValue(protocol, `${path}.protocol`);
  if (name === 'h2c') yield `${path}: Drydock does not support HTTP/2, so this port receives HTTP/1.1 requests`;
  else if (name && name !== 'http1')
    yield fieldError(`Port name ${name} is not allowed`, path, "Name must be empty, or one of: 'h2c', 'http1'");
}

function* validateProbe(probe: Probe, portName: string, path: string): Findings {
  yield* exactlyOne(probe, ['httpGet', 'tcpSocket', 'exec', 'grpc'], path);
  for (const handler of ['httpGet', 'tcpSocket'] as const) {
    const port = probe[handler]?.port;
    if (port && typeof port === 'string' && port !== portName)
      yield invalidValue(port, `${path}.${handler}.port`, 'Probe port must match container port');
  }
}

function* validateReadinessTiming(probe: Probe, path: string): Findings {
  for (const field of ['periodSeconds', 'initialDelaySeconds'] as const)
    yield* inBounds(probe[field], 0, maxInt32, `${path}.${field}`);
  yield* inBounds(probe.successThreshold, 1, maxInt32, `${path}.successThreshold`);
  for (const field of ['failureThreshold', 'timeoutSeconds'] as const) {
    if (probe.periodSeconds) yield* inBounds(probe[field], 1, maxInt32, `${path}.${field}`);
    else if (probe[field]) yield fieldError(`${field} is disallowed when periodSeconds is zero`, `${path}.${field}`);
  }
}

function* validateMounts(container: Container, volumes: Volume[], path: string): Findings {
  const seen = new Set<string>();
  for (const [{ name, mountPath = '', readOnly }, at] of indexed(container.volumeMounts, path)) {
    const volume = volumes.find((candidate) => candidate.name === name);
    if (!volume) yield fieldError('volumeMount has no matching volume', `${at}.name`);
    if (volume?.persistentVolumeClaim?.readOnly && !readOnly)
      yield fieldError('volume is readOnly but volume mount is not', `${at}.readOnly`);
    const clean = `/${mountPath.split('/').filter(Boolean).join('/')}`;
    if (!mountPath) yield missing(`${at}.mountPath`);
    else if (!mountPath.startsWith('/')) yield invalidValue(mountPath, `${at}.mountPath`);
    else if (reservedPaths.includes(clean))
      yield fieldError(`mountPath "${clean}" is a reserved path`, `${at}.mountPath`);
    else if (seen.has(clean)) yield invalidValue(`"${mountPath}" must be unique`, `${at}.mountPath`);
    seen.add(clean);
  }
}

function* validateContainer(container: Container, spec: RevisionSpec, path: string, features: Features): Findings {
  const { name, image, ports: [port] = [], securityContext = {}, terminationMessagePolicy: policy } = container;
  const isServing = container === servingContainer(spec);
  if (name === 'queue-proxy') yield fieldError(`"${name}" is a reserved container name`, `${path}.name`);
  if (!image) yield missing(`${path}.image`);
  else if ('error' in parseImageReference(image))
    yield fieldError(
      'Failed to parse image reference',
      `${path}.image`,
      `image: "${image}", error: could not parse reference: ${image}`,
    );
  for (const [variable, at] of indexed(container.env, `${path}.env`)) {
    if (!variable.name) yield missing(`${at}.name`);
    if (reservedVariables.includes(variable.name) || (isServing && variable.name === 'PORT'))
      yield fieldError(`"${variable.name}" is a reserved environment variable`, `${at}.name`);
  }
  for (const source of container.envFrom ?? [])
    yield* exactlyOne(source, ['configMapRef', 'secretRef'], `${path}.envFrom`);
  if (port && isServing) yield* validatePort(port, `${path}.ports`);
  for (const field of probeNames) {
    const probe = container[field];
    const at = `${path}.${field}`;
    if (!probe) continue;
    if (spec.initContainers?.includes(container)) yield fieldError('field not allowed in an init container', at);
    else if (isServing || features['multi-container-probing']) yield* validateProbe(probe, port?.name || 'http', at);
    else yield* [disallowed(at), featureHint(at, 'multi-container-probing')];
    if (field === 'readinessProbe') yield* validateReadinessTiming(probe, at);
  }
  if (securityContext.privileged) yield disallowed(`${path}.securityContext.privileged`);
  for (const field of ['runAsUser', 'runAsGroup'] as const)
    yield* inBounds(securityContext[field], 0, maxInt32, `${path}.securityContext.${field}`);
  if (policy && !['File', 'FallbackToLogsOnError'].includes(policy))
    yield invalidValue(policy, `${path}.terminationMessagePolicy`);
  yield* validateMounts(container, spec.volumes ?? [], `${path}.volumeMounts`);
}

function* validateVolume(volume: Volume, path: string, features: Features): Findings {
  const { name, emptyDir, persistentVolumeClaim: claim } = volume;
  if (!name) yield missing(`${path}.name`);
  else if (isDns1123Label(name).length) yield invalidValue(name, `${path}.name`);
  const optional = (['persistentVolumeClaim', 'hostPath', 'csi', 'image'] as const).filter((source) => volume[source]);
  yield* exactlyOne(volume, ['secret', 'configMap', 'projected', 'emptyDir', ...optional], path);
  for (const [source, at] of indexed(volume.projected?.sources, `${path}.projected`)) {
    yield* exactlyOne(source, ['secret', 'configMap', 'serviceAccountToken', 'downwardAPI'], at);
    for (const field of ['secret', 'configMap'] as const)
      if (source[field] && !source[field].name) yield missing(`${at}.${field}.name`);
    if (source.serviceAccountToken && !source.serviceAccountToken.path) yield missing(`${at}.serviceAccountToken.path`);
  }
  for (const [item, at] of indexed((volume.secret ?? volume.configMap)?.items, `${path}.items`))
    for (const field of ['key', 'path'] as const) if (!item[field]) yield missing(`${at}.${field}`);
  if (emptyDir?.medium && emptyDir.medium !== 'Memory') yield invalidValue(emptyDir.medium, `${path}.emptyDir.medium`);
  if (!claim) return;
  const found = `but found persistent volume claim ${claim.claimName}`;
  if (!features['kubernetes.podspec-persistent-volume-claim'])
    yield fieldError(`Persistent volume claim support is disabled, ${found}`, '');
  if (!claim.readOnly && !features['kubernetes.podspec-persistent-volume-write']) {
    yield fieldError(`Persistent volume write support is disabled, ${found} that is not read-only`, '');
    yield featureHint(path, 'kubernetes.podspec-persistent-volume-write');
  }
}

function* uniqueNames(items: (readonly [{ name: string }, string])[], noun: string): Findings {
  const seen = new Set<string>();
  for (const [{ name }, at] of items) {
    if (seen.has(name)) yield fieldError(`duplicate ${noun} name "${name}"`, `${at}.name`);
    seen.add(name);
  }
}

export function* validateRevisionSpec(spec: RevisionSpec, path: string, { features, defaults }: Config): Findings {
  const { containers = [], initContainers = [], serviceAccountName } = spec;
  yield* maskedFields(spec, { kind: 'object', type: 'PodSpec' }, path, features);
  if (spec.automountServiceAccountToken) yield disallowed(`${path}.automountServiceAccountToken`);
  for (const problem of serviceAccountName ? isDns1123Subdomain(serviceAccountName) : [])
    yield invalidValue(serviceAccountName, `${path}.serviceAccountName`, problem);

  if (!containers.length) yield missing(`${path}.containers`);
  if (containers.length > 1 && !features['multi-container'])
    yield fieldError(`multi-container is off, but found ${containers.length} containers`, '');
  if (initContainers.length && !features['kubernetes.podspec-init-containers'])
    yield fieldError(
      `pod spec support for init-containers is off, but found ${initContainers.length} init containers`,
      '',
    );
  const portCount = containers.flatMap(({ ports = [] }) => ports).length;
  if (portCount === 0 && containers.length > 1) yield missing(`${path}.containers[*].ports`);
  if (portCount > 1)
    yield fieldError(
      'more than one container port is set',
      `${path}.containers[*].ports`,
      'Only a single port is allowed across all containers',
    );
  const all = [...indexed(containers, `${path}.containers`), ...indexed(initContainers, `${path}.initContainers`)];
  yield* uniqueNames(all, 'container');
  for (const [container, at] of all) yield* validateContainer(container, spec, at, features);

  const volumes = indexed(spec.volumes, `${path}.volumes`);
  const mounted = new Set(all.flatMap(([{ volumeMounts = [] }]) => volumeMounts.map(({ name }) => name)));
  yield* uniqueNames(volumes, 'volume');
  for (const [volume, at] of volumes) {
    if (!mounted.has(volume.name)) yield fieldError(`volume with name "${volume.name}" not mounted`, `${at}.name`);
    yield* validateVolume(volume, at, features);
  }

  for (const field of ['timeoutSeconds', 'responseStartTimeoutSeconds', 'idleTimeoutSeconds'] as const)
    yield* inBounds(spec[field], 0, defaults['max-revision-timeout-seconds'], `${path}.${field}`);
  const minimum = defaults['allow-container-concurrency-zero'] ? 0 : 1;
  yield* inBounds(
    spec.containerConcurrency,
    minimum,
    defaults['container-concurrency-max-limit'],
    `${path}.containerConcurrency`,
  );
}
