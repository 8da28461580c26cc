// Relates a file error in a container's log to the container's mounts and security context.

import type { ConfigMap, Container, Pod, Volume, VolumeMount } from '../../../api/generated/types.ts';
import { argsOf, type ClusterReader, find, inspectContainer } from '../../cluster-reader.ts';
import { code, type Finding, finding, formatList } from '../../explanation.ts';
import { dataMounts } from '../storage/mounts.ts';
import { variablesOf } from './variables.ts';

const asDirectory = (path: string) => path.replace(/\/?$/, '/');

/** The innermost mount at or above a path. */
export const mountOver = ({ volumeMounts = [] }: Container, path: string) =>
  volumeMounts
    .filter(({ mountPath }) => asDirectory(path).startsWith(asDirectory(mountPath)))
    .sort((a, b) => b.mountPath.length - a.mountPath.length)[0];

const volumeOf = (pod: Pod, mount: VolumeMount | undefined) =>
  pod.spec.volumes?.find(({ name }) => name === mount?.name);

/** The file names of a ConfigMap or Secret volume. */
export async function filesOf(reader: ClusterReader, pod: Pod, mount: VolumeMount): Promise<string[] | undefined> {
  const { configMap, secret } = volumeOf(pod, mount) ?? {};
  const name = configMap?.name ?? secret?.secretName;
  const kind = secret ? 'Secret' : 'ConfigMap';
  const source = name ? await find<ConfigMap>(reader, { kind, namespace: pod.metadata.namespace, name }) : undefined;
  const items = (configMap ?? secret)?.items;
  if (items) return items.map(({ path }) => path);
  return source && Object.keys({ ...source.data, ...source.binaryData });
}

const sqliteError = /unable to open database file|attempt to write a readonly database|SQLITE_(?:CANTOPEN|READONLY)/;
const sqliteFile = /(?<![\w/.:}])(?<directory>\/[\w./-]+\/)[\w.-]+\.(?:db|sqlite3?)\b/;
const absolutePath = /(?<![\w/.:])\/[\w./+-]+/;
const readOnlyError = /read-only file ?system/i;
const permissionError = /permission denied|not permitted|EACCES/i;
const pythonOrNodePermissionError = /^(?:PermissionError|Error: EACCES)/;
const privilegeError = /not permitted|you (?:must be )?root/i;
const kernelSetting = /^sysctl|\/proc\/sys\/| \/sys\//;
const missingFileError = /no such file|ENOENT|directory index of/i;
const notFoundError = /not found|cannot find/i;
const parserError = /\b(?:pars(?:e|ing)|unmarshal\w*|decod(?:e|ing))[ :]/i;

/** The mount that directly contains the database. SQLite's errors name no file, but a traceback or variable may. */
async function databaseMount(reader: ClusterReader, pod: Pod, spec: Container, lines: readonly string[]) {
  const values = (await variablesOf(reader, pod, spec)).map(({ value = '' }) => value);
  const directory = [...lines.toReversed(), ...values]
    .map((text) => sqliteFile.exec(text.replace('sqlite:///', ''))?.groups?.directory)
    .find(Boolean);
  return spec.volumeMounts?.find(({ mountPath }) => asDirectory(mountPath) === directory);
}

/** An error line, with the path that it names and the mount that has that path. */
interface FailedAccess {
  pod: Pod;
  spec: Container;
  line: string;
  path: string | undefined;
  mount: VolumeMount | undefined;
  volume: Volume | undefined;
}

const projectedSource = (volume: Volume | undefined) =>
  volume?.configMap ?? volume?.secret ?? volume?.projected ?? volume?.downwardAPI;
const isMountedReadOnly = ({ mount, volume }: FailedAccess) =>
  mount?.readOnly || volume?.persistentVolumeClaim?.readOnly;
const describeMount = (mount: VolumeMount | undefined) => `volume ${code(mount?.name ?? '')} at ${mount?.mountPath}`;
const showPod = (pod: Pod) => `kubectl get pod ${argsOf(pod)} -o yaml`;

export async function fileError(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  line: string,
  lines: readonly string[] = [],
): Promise<Finding | undefined> {
  // A shell prefixes its errors with its own path.
  const path = absolutePath.exec(line.replace(/^\S*sh: /, ''))?.[0];
  const database = sqliteError.test(line) ? await databaseMount(reader, pod, spec, lines) : undefined;
  const mount = database ?? (path ? mountOver(spec, path) : undefined);
  const volume = volumeOf(pod, mount);
  const access = { pod, spec, line, path, mount, volume };

  const isReadOnly = projectedSource(volume) || isMountedReadOnly(access);
  if (readOnlyError.test(line) || (database && isReadOnly)) return readOnlyCause(access);

  const uid =
    (await inspectContainer(reader, pod, spec.name))?.uid ??
    spec.securityContext?.runAsUser ??
    pod.spec.securityContext?.runAsUser;
  if (permissionError.test(line) || (database && uid)) return permissionCause(reader, access, uid);

  if (sqliteError.test(line)) {
    let obstacle = '';
    if (spec.securityContext?.readOnlyRootFilesystem) obstacle = ', or is read-only because of readOnlyRootFilesystem';
    else if (uid) obstacle = `, or UID ${uid} may not write to it`;
    return finding(
      `Likely cause: the directory of the SQLite database does not exist${obstacle}.`,
      'Keep the database on a writable volume, and check its path against the mountPath.',
    );
  }
  if (path?.includes('/kubernetes.io/serviceaccount') && !mount) {
    return finding(
      'No ServiceAccount token is mounted in the container.',
      'Check automountServiceAccountToken on the pod and its ServiceAccount.',
      showPod(pod),
    );
  }
  return volumeContentsCause(reader, access);
}

function readOnlyCause(access: FailedAccess): Finding {
  const { pod, spec, line, mount, volume } = access;
  const mounted = `The ${describeMount(mount)}`;
  if (projectedSource(volume)) {
    return finding(
      `${mounted} is read-only, as ConfigMap, Secret and projected volumes always are.`,
      'Copy the files to an emptyDir in an init container, or write elsewhere.',
    );
  }
  if (isMountedReadOnly(access)) {
    return finding(`${mounted} is mounted readOnly.`, 'Remove readOnly, or write elsewhere.');
  }
  if (kernelSetting.test(line)) {
    return finding(
      '/proc/sys and /sys are read-only in an unprivileged container.',
      'Use securityContext.sysctls, or a privileged init container.',
    );
  }

  const cause =
    !mount && spec.securityContext?.readOnlyRootFilesystem
      ? 'The container has readOnlyRootFilesystem set.'
      : 'Likely cause: the path is on a read-only mount.';
  return finding(cause, 'Mount an emptyDir where the program writes.', showPod(pod));
}

async function permissionCause(reader: ClusterReader, access: FailedAccess, uid: number | undefined): Promise<Finding> {
  const { pod, spec, line, mount, volume } = access;
  const isHostPath = (await dataMounts(reader, [pod])).some((each) => each.volume === volume && each.hostPath);
  const hasGroup = pod.spec.securityContext?.fsGroup !== undefined;
  const show = showPod(pod);
  const projected = projectedSource(volume);
  if (projected) {
    const mode = (projected.defaultMode ?? 0o644).toString(8);
    const whom = uid ? `UID ${uid} ` : '';
    const orGroup = hasGroup ? '' : ', or set fsGroup for a non-root user';
    return finding(
      `The ${describeMount(mount)} has the defaultMode 0${mode}. Likely cause: that mode does not allow ${whom}this access.`,
      `Change defaultMode (0755 for a script)${orGroup}.`,
      show,
    );
  }
  if (!uid) return rootPermissionCause(access);

  const user = `The container runs as UID ${uid}.`;
  if (/bind|listen/i.test(line)) {
    return finding(
      `${user} Likely cause: ports below 1024 need root or NET_BIND_SERVICE.`,
      'Listen on a higher port.',
      show,
    );
  }
  if (/chown|ownership/.test(line)) {
    const advice = hasGroup ? 'Remove the chown' : 'Use fsGroup';
    return finding(
      `${user} Only root can change the owner of a file.`,
      `${advice}, or change the owner in an init container that runs as root.`,
    );
  }
  if (mount) {
    const text = `${user} Likely cause: the ${describeMount(mount)} belongs to another user.`;
    if (!isHostPath && !hasGroup) {
      return finding(text, 'Set securityContext.fsGroup, or change the owner in an init container.', show);
    }
    const reason = isHostPath ? 'a hostPath ignores fsGroup' : 'fsGroup is set, but was not enough';
    return finding(
      text,
      `Run chown ${uid} ${mount.mountPath} in an init container that runs as root; ${reason}.`,
      show,
    );
  }
  if (pythonOrNodePermissionError.test(line) && !spec.image?.includes('nginx')) {
    return finding(
      `${user} Likely cause: that path belongs to root, like everything that COPY and WORKDIR create by default.`,
      'Give the user its directory with chown or COPY --chown in the Dockerfile, or mount an emptyDir there.',
    );
  }

  const isRootNginx = /\[emerg\]/.test(line) && !spec.image?.includes('nginx-unprivileged');
  return finding(
    `${user} Likely cause: the program expects to run as root.`,
    isRootNginx
      ? 'Use nginxinc/nginx-unprivileged, which listens on 8080.'
      : 'Check securityContext.runAsUser, or mount an emptyDir where the program writes.',
    show,
  );
}

/** Explains a permission error in a container that runs as root, or whose user is unknown. */
function rootPermissionCause({ pod, spec, line }: FailedAccess): Finding {
  const show = showPod(pod);
  const dropped = spec.securityContext?.capabilities?.drop;
  if (dropped?.length) {
    return finding(
      `Likely cause: the container drops capabilities (${formatList(dropped)}) that the program needs.`,
      'Add them back, or use an image made to run unprivileged.',
      show,
    );
  }
  if (privilegeError.test(line) && !spec.securityContext?.privileged) {
    const hasNetAdmin = spec.securityContext?.capabilities?.add?.includes('NET_ADMIN');
    const example = hasNetAdmin ? '' : ', such as NET_ADMIN for network settings';
    return finding(
      'Likely cause: the operation needs a Linux capability that containers lack by default.',
      `Add it in securityContext.capabilities${example}.`,
      show,
    );
  }
  return finding(
    "Likely cause: the file's mode or owner does not allow this access.",
    'Check runAsUser and fsGroup, and whether the file is executable.',
    show,
  );
}

async function volumeContentsCause(
  reader: ClusterReader,
  { pod, line, path, mount, volume }: FailedAccess,
): Promise<Finding | undefined> {
  if (!mount) return undefined;
  const files = await filesOf(reader, pod, mount);
  const mounted = `The ${describeMount(mount)}`;
  let contents = '';
  if (files) contents = ` It contains ${formatList(files.map(code)) || 'no files'}.`;
  else if (volume?.hostPath) {
    contents = ` It is ${volume.hostPath.path} on the node ${pod.spec.nodeName}, not on your computer.`;
  }

  if (/is a directory|EISDIR/i.test(line) && path === mount.mountPath) {
    const reason = mount.subPath
      ? `: its subPath ${code(mount.subPath)} is not a file in the volume`
      : ', because it has no subPath';
    return finding(
      `${mounted} is a directory${reason}.${contents}`,
      'To mount one file, set subPath to its name in the volume.',
    );
  }

  // If a parser reports "not found", it has read the file, and something inside the file is missing.
  const isMissing = missingFileError.test(line) || (notFoundError.test(line) && !parserError.test(line));
  const wasCreatingFile = /create|mkdir/.test(line);
  if (isMissing && !wasCreatingFile) {
    return finding(
      `${mounted} hides whatever the image has there. Likely cause: the file is not in that volume.${contents}`,
      'Put the file into the volume, or mount single files with subPath.',
      showPod(pod),
    );
  }
  return undefined;
}
