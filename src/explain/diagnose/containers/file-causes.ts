// The causes for which a container lacks a file, or may not use one.

import { dirname } from '../../../base/files/path.ts';
import type { FileMode } from '../../../kubernetes/cri/inspection.ts';
import { defineCauses } from '../../causes/cause.ts';
import { code, formatList, joinSentences } from '../../explanation.ts';
import type { Mount } from './view.ts';
import { byPlatform, inImage, type OnPlatform, outsidePod, term } from './wording.ts';

type InMount = OnPlatform & { mount: Mount };
type AtPath = OnPlatform & { path: string; mount?: Mount | undefined };
type OfModule = OnPlatform & { module: string; installer: 'npm' | 'pip' };
type OfUser = OnPlatform & { uid: number };

const maxListedFiles = 8;
const listFiles = (names: readonly string[]) => formatList([...new Set(names)].map(code), maxListedFiles);

const describeMount = ({ source, mountPath }: Mount) => `${source} at ${mountPath}`;
const describeContents = ({ files }: Mount) =>
  files && `It contains ${listFiles(files.map((file) => file.split('/')[0]!)) || 'no files'}.`;

/** The directory of installed packages that has a path. */
const packageDirectory = /^.*?\/(?:node_modules|\.?venv)(?=\/)/;

function unhideAdvice({ platform, mount, path }: InMount & AtPath): string {
  if (platform === 'kubernetes')
    return 'Mount the volume at a directory of its own, or mount single files with subPath.';
  if (mount.type === 'volume') {
    const renew = platform === 'compose' ? ' (`docker compose up -V` renews anonymous ones)' : '';
    return `A volume gets the image's files only while it is empty. Mount it elsewhere, or remove the volume${renew} if you do not need its data.`;
  }
  const packages = packageDirectory.exec(path)?.[0];
  const keep = packages ? `, or keep the image's packages with an anonymous volume at ${packages}` : '';
  return `Remove the mount, or mount only what you edit${keep}.`;
}

function ownerAdvice({ platform, uid, mount: { type, hasGroup, mountPath } }: InMount & OfUser): string {
  if (platform !== 'kubernetes') {
    return type === 'bind'
      ? `Give UID ${uid} access to the directory on the host, or run the container as its owner.`
      : `Create ${mountPath} for UID ${uid} in the Dockerfile; only a new volume takes its owner from there.`;
  }
  if (type !== 'bind' && !hasGroup) return 'Set securityContext.fsGroup, or change the owner in an init container.';
  const reason = type === 'bind' ? 'a hostPath ignores fsGroup' : 'fsGroup is set, but was not enough';
  return `Run chown ${uid} ${mountPath} in an init container that runs as root; ${reason}.`;
}

const changeFile = (c: AtPath, advice: string) => (c.mount ? outsidePod(advice) : inImage(c, advice));

export const noBash = 'Small images have no bash: use `sh`.';

export const fileCauses = defineCauses({
  mountHidesFile: (c: InMount & AtPath) => ({
    text: `The image has ${c.path}, but ${describeMount(c.mount)} hides it.`,
    advice: unhideAdvice(c),
  }),
  fileNotInMount(c: InMount & AtPath) {
    const text = `${c.path} is not in ${describeMount(c.mount)}, which hides whatever the image has there.`;
    const narrower = byPlatform(c, { kubernetes: 'mount single files with subPath', docker: 'mount less' });
    const advice = `Correct the path, put the file there, or ${narrower}.`;
    return { text: joinSentences(text, describeContents(c.mount)), advice };
  },
  mountIsDirectory({ platform, mount }: InMount) {
    const text = `${mount.mountPath} is a directory`;
    if (platform !== 'kubernetes') {
      const advice = 'Mount a file that exists on the host: Docker creates a directory for a path that does not.';
      return { text: `${text}, because ${mount.source} is one.`, advice };
    }
    const reason = mount.subPath
      ? `: the subPath ${code(mount.subPath)} is not a file in ${mount.source}`
      : `, because ${mount.source} is mounted there without a subPath`;
    const advice = 'To mount one file, set subPath to its name in the volume.';
    return { text: joinSentences(`${text}${reason}.`, describeContents(mount)), advice };
  },
  mountTypeDiffers({ platform, path, mount }: AtPath) {
    const isEitherWay = mount?.type === 'bind' || (mount?.subPath && !mount.files);
    if (platform !== 'kubernetes' || isEitherWay) {
      const text = `One of ${path} in the image and ${mount?.source ?? 'its mount'} is a file, and the other is a directory.`;
      if (platform !== 'kubernetes')
        return { text, advice: 'Check the path on the host: Docker creates a directory for one that does not exist.' };
      const created = mount?.subPath ? 'subPath' : 'hostPath';
      return { text, advice: `Check both paths. A ${created} that does not exist can become a directory.` };
    }
    if (!mount?.subPath) {
      const text = `A volume is a directory, and ${path} is a file of the image.`;
      return { text, advice: 'Mount one file of the volume there, with subPath.' };
    }
    if (mount.files?.includes(mount.subPath)) {
      const text = `${path} is a directory of the image, and the subPath ${code(mount.subPath)} is a file.`;
      return { text, advice: "Add the file's name to the mountPath." };
    }
    const text = `${path} is a file of the image, and ${code(mount.subPath)} is not a file in its volume: a subPath that does not exist becomes a directory.`;
    return { text, advice: 'Make the subPath the name of a key, or of a file in the volume.' };
  },

  fileNotInImage(c: AtPath & { /** Undefined if its directory is missing too. */ siblings: string[] | undefined }) {
    const parent = dirname(c.path);
    const contents = c.siblings
      ? `${parent} contains ${listFiles(c.siblings) || 'nothing'}.`
      : `It has no directory ${parent}.`;
    return {
      text: joinSentences(`The image has no ${c.path}.`, parent === '/' ? undefined : contents),
      advice: inImage(c, 'Correct the path, or COPY or create it in the Dockerfile; check .dockerignore too.'),
    };
  },
  argumentFileMissing: ({ word, path }: AtPath & { word: string }) => ({
    text: `Its command names ${code(word)}, but neither the image nor a mount provides ${path}.`,
    advice: 'Correct the path or the working directory, mount the file, or COPY it into an image of your own.',
  }),
  fileNameDiffers: ({ path, similar }: AtPath & { similar: string }) => ({
    text: `There is no ${path}, but ${code(similar)}; names must match exactly, including case.`,
    advice: outsidePod('Correct the name where the program or its command uses it, or rename the file.'),
  }),
  /** `expected`: for a module, the working directory. */
  fileIsElsewhere(c: AtPath & { expected: string; installer: OfModule['installer'] | undefined }) {
    if (c.path.includes('/site-packages/')) {
      const advice =
        'Install it with the Python and for the user that run the program, or put the virtual environment first on PATH.';
      return { text: `The image has it at ${c.path}, where this Python does not look.`, advice: inImage(c, advice) };
    }
    const text = `The container has ${c.path}, but ${c.installer ? 'its working directory is' : 'the program looks for'} ${c.expected}.`;
    if (c.installer === 'npm')
      return { text, advice: inImage(c, "Run npm install in the program's directory, without -g.") };
    return {
      text,
      advice: outsidePod(
        `Correct the ${c.installer ? 'name of the module' : 'path'}, the working directory, or where the file is copied or mounted.`,
      ),
    };
  },
  moduleNotInstalled: (c: OfModule & { isImageKnown: boolean }) => ({
    text: `The program imports the module ${code(c.module)}, which is not ${c.isImageKnown ? 'in its image' : 'installed where it looks'}.`,
    advice: inImage(
      c,
      `Install it with ${c.installer} in the Dockerfile, COPY it if it is your own, or correct its name.`,
    ),
  }),
  pathVariableReplaced: ({ program, origin }: { program: string; origin: string }) => ({
    text: `${code(program)} is not on its PATH, which ${origin} replaces.`,
    advice: "Include the image's directories in PATH, or use the program's full path.",
  }),
  programNotOnPath: ({ program, image }: { program: string; image?: string }) => ({
    text: `The image${image ? ` ${code(image)}` : ''} has no ${code(program)} on its PATH.`,
    advice:
      program === 'bash'
        ? noBash
        : 'Correct the name, install the program in the Dockerfile, or use an image that has it.',
  }),
  programIsElsewhere({ path, program }: AtPath & { program: string }) {
    const isPath = program.includes('/');
    return {
      text: `The container has ${path}, but ${isPath ? `its command is ${code(program)}` : `${dirname(path)} is not on its PATH`}.`,
      advice: `Use that full path in the command${isPath ? '' : ', or add its directory to PATH in the Dockerfile'}.`,
    };
  },

  mountIsReadOnly(c: InMount) {
    const text = `It writes to ${describeMount(c.mount)}, which is`;
    if (c.mount.type !== 'projected' || c.platform !== 'kubernetes')
      return { text: `${text} mounted read-only.`, advice: `Remove ${term(c, 'readOnlyMount')}, or write elsewhere.` };
    return {
      text: `${text} read-only, as ConfigMap, Secret and projected volumes always are.`,
      advice: 'Copy the files to an emptyDir in an init container, or write elsewhere.',
    };
  },
  rootIsReadOnly: (c: OnPlatform) => ({
    text: `The container has ${term(c, 'readOnlyRoot')} set.`,
    advice: `Mount ${term(c, 'scratchVolume')} where the program writes.`,
  }),
  mountModeDenies: ({ mount, uid }: InMount & { uid: number | undefined }) => ({
    text: `The files of ${describeMount(mount)} have the mode 0${mount.mode?.toString(8)}, which does not allow ${uid ? `UID ${uid} ` : ''}this access.`,
    advice: `Change defaultMode (0755 for a script)${mount.hasGroup ? '' : ', or set fsGroup for a non-root user'}.`,
  }),
  userLacksPermission(c: OfUser & AtPath & { isCommand: boolean }) {
    const { mount, isCommand } = c;
    const text = `The container runs as UID ${c.uid}, which lacks permission for ${c.path || 'that file'}`;
    if (mount)
      return {
        text: `${text} in ${describeMount(mount)}.`,
        advice: isCommand ? undefined : ownerAdvice({ ...c, mount }),
      };
    const advice = isCommand
      ? 'Make it executable for that user with chmod in the Dockerfile.'
      : `Give that user the path with chown or COPY --chown in the Dockerfile, mount ${term(c, 'scratchVolume')} there, or run as the user that the image expects.`;
    return { text: `${text}.`, advice };
  },
  modeDeniesProcesses(c: AtPath & { file: FileMode; users: { name: string; uid: number }[] }) {
    const { path, uid, gid, mode } = c.file;
    const who = formatList([...new Set(c.users.map((user) => `${code(user.name)} (UID ${user.uid})`))]);
    return {
      text: `${path} belongs to ${uid}:${gid} and has the mode ${mode}, so ${who} cannot ${path === c.path ? 'open' : 'enter'} it.`,
      advice: changeFile(
        c,
        `Give that user access to ${path} with chmod or chown, or make the program use another path.`,
      ),
    };
  },
  noExecuteBit: (c: AtPath) => ({
    text: `${code(c.path)} is not an executable file.`,
    advice: changeFile(c, 'Make it executable with chmod +x.'),
  }),
  chownNeedsRoot: (c: OfUser) => ({
    text: `The container runs as UID ${c.uid}. Only root can change the owner of a file.`,
    advice: byPlatform(c, {
      kubernetes: 'Remove the chown and use fsGroup, or change the owner in an init container that runs as root.',
      docker: 'Remove the chown, or start the container as root.',
    }),
  }),
  portNeedsRoot: ({ uid }: OfUser) => ({
    text: `The container runs as UID ${uid}, and ports below 1024 need root or NET_BIND_SERVICE.`,
    advice: 'Listen on a higher port.',
  }),
});
