// Rules that relate a file error in a container's log to the container's mounts and user.

import { isWithin, trimSlashes } from '../../../base/files/path.ts';
import { type Cause, causedBy } from '../../causes/cause.ts';
import { record } from '../../observation.ts';
import { fileCauses } from './file-causes.ts';
import { causeOfMessage, reports } from './log-patterns.ts';
import { hiddenFile, missingFromMount, mountOver, pathsIn } from './mounts.ts';
import { permissionsAlong } from './permissions.ts';
import { unconfirmed } from './suspects.ts';
import type { ContainerView, ErrorRule, LoggedError } from './view.ts';
import { shownBy } from './wording.ts';

const absolutePath = /(?<![\w/.:])\/[\w./+-]+/g;
/** A shell prefixes its errors with its own path, or with that of its script and the line. */
const shellPrefix = /^\S*sh: (?:(?:line )?\d+: )?(?:exec: )?(?:line \d+: )?|^\S+: (?:line )?\d+: /;
/** nginx appends the request, whose path is not a file's. */
const requestContext = /, client: .*/;
const firstUnprivilegedPort = 1024;

const absolutePathsIn = (line: string): string[] => line.replace(shellPrefix, '').match(absolutePath) ?? [];

/** The first path that an error names, and the mount that has it. */
async function targetOf(view: ContainerView, line: string) {
  const [path = '', ...others] = absolutePathsIn(line);
  const mount = path ? mountOver(await view.mounts(), path) : undefined;
  return { path, mount, isOnlyPath: others.every((each) => each === path) };
}

/** The container's user. `uid` is NaN if it is not known. */
async function userOf(view: ContainerView) {
  const setting = view.field('user');
  const uid = (await view.inspect())?.uid ?? Number.parseInt(setting.value ?? '', 10);
  return {
    uid,
    ...shownBy(view, setting.value ? setting : record(view.key, `The user of its image has the UID ${uid}.`)),
  };
}

/** The path for which a line reports EACCES. Undefined if it names several, since any of them may be meant. */
export function deniedPathIn(line: string): string | undefined {
  const paths = new Set(absolutePathsIn(line.replace(requestContext, '')));
  return reports(line, 'denied') && paths.size === 1 ? [...paths][0] : undefined;
}

export const readOnlyFiles: ErrorRule = async (view, { type, line }) => {
  if (type !== 'readOnly') return undefined;
  const { path, mount } = await targetOf(view, line);
  if (mount) return mount.readOnly ? fileCauses.mountIsReadOnly({ ...shownBy(view, mount.field), mount }) : undefined;
  if (!view.spec.securityContext?.readOnlyRootFilesystem) return undefined;
  const cause = fileCauses.rootIsReadOnly(shownBy(view, view.field('readOnlyRoot')));
  const mayBeInMount = !path && (await view.mounts()).some(({ readOnly }) => readOnly);
  return mayBeInMount ? unconfirmed(cause) : cause;
};

export const chownWithoutRoot: ErrorRule = async (view, { type, line }) => {
  if (type !== 'notPermitted' || !/chown|ownership/.test(line)) return undefined;
  const user = await userOf(view);
  return user.uid ? fileCauses.chownNeedsRoot(user) : undefined;
};

/** Explains EACCES. */
export const deniedAccess: ErrorRule = async (view, { type, line, logged }) => {
  if (type !== 'denied') return undefined;
  const { path, mount } = await targetOf(view, line);
  const user = await userOf(view);
  if (mount?.mode !== undefined)
    return fileCauses.mountModeDenies({ ...shownBy(view, mount.field), mount, uid: user.uid || undefined });

  const command = shellPrefix.test(line) && /^(\S+): Permission denied$/.exec(line.replace(shellPrefix, ''))?.[1];
  if (!user.uid) {
    if (view.spec.securityContext?.capabilities?.drop?.length) return causeOfMessage(view, 'notPermitted', logged);
    // Root may read and write any file, but executes only those that have an execute bit.
    const basis = user.uid === 0 ? 'observed' : 'inferred';
    if (command) return fileCauses.noExecuteBit({ ...shownBy(view, logged), path: command, mount, basis });
    // A server that starts as root may run its workers as another user.
    const denied = deniedPathIn(line);
    return denied ? (await permissionsAlong(view, denied)).cause : undefined;
  }

  if (/bind|listen/i.test(line) && !path) {
    const port = Number(/:(\d+)\b(?!:)/.exec(line.slice(line.search(/bind|listen/i)))?.[1]);
    return fileCauses.portNeedsRoot({ ...user, basis: port < firstUnprivilegedPort ? 'observed' : 'inferred' });
  }
  const target = path || command || '';
  // Without a path, the message may be that of a server which refused a request.
  if (!target && !/Errno 13|EACCES/.test(line)) return undefined;
  const evidence = mount ? [...user.evidence, mount.field] : user.evidence;
  return fileCauses.userLacksPermission({ ...user, evidence, path: target, mount, isCommand: Boolean(command) });
};

export const directoryMount: ErrorRule = async (view, { type, line }) => {
  if (type !== 'isDirectory') return undefined;
  const { path, mount, isOnlyPath } = await targetOf(view, line);
  if (mount?.mountPath !== path) return undefined;
  return fileCauses.mountIsDirectory({
    ...shownBy(view, mount.field),
    mount,
    basis: isOnlyPath ? 'observed' : 'inferred',
  });
};

export const indexNotInMount: ErrorRule = async (view, { type, name, logged }) => {
  const mount = type === 'noIndexFile' && mountOver(await view.mounts(), name);
  if (!mount) return undefined;
  const index = `${trimSlashes(name)}/index.html`;
  const absent = (await hiddenFile(view, (each) => each === index)) ?? missingFromMount(view, mount, index);
  return causedBy(causeOfMessage(view, type, logged)!, absent);
};

/** Other messages may say "not found" too, and name a file only as their source. */
const aboutMissingFile: readonly LoggedError['type'][] = [
  'execNotFound',
  'noNodeModule',
  'noPath',
  'noScript',
  'noSuchFile',
  'unset',
  'notFound',
];

/** For an error about a missing file, in whatever form: its first path is in a mount that lacks it. */
export async function notInMount(view: ContainerView, { type, line }: LoggedError): Promise<Cause | undefined> {
  const wasCreatingFile = /create|mkdir/.test(line);
  if (!aboutMissingFile.includes(type) || wasCreatingFile || !reports(line, 'noSuchFile', 'notFound')) return undefined;
  const { path, mount, isOnlyPath } = await targetOf(view, line);
  if (!mount || pathsIn(mount).some((each) => isWithin(each, trimSlashes(path)))) return undefined;
  const hidden = await hiddenFile(view, (each) => each === path);
  // A script is also reported as not found if its interpreter is missing.
  const isKnown = hidden || mount.files;
  if (!isKnown && line.startsWith('exec ')) return undefined;
  const found = hidden ?? missingFromMount(view, mount, path);
  return isOnlyPath && (isKnown || reports(line, 'noSuchFile')) ? found : unconfirmed(found);
}
