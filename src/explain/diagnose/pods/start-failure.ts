// Diagnoses a container whose process could not be started, by unwrapping the runtime's error and comparing it with the
// spec.

import type { Container } from '../../../api/generated/types.ts';
import { type Finding, finding, sentence } from '../../explanation.ts';
import { argvMistake, imageMistake } from './command-line.ts';
import { mountOver } from './file-errors.ts';

const executableNotFound =
  /executable file `(?<crun>.*)` not found|exec: "(?<runc>.*)": (?:executable file not found|stat .*no such file)/s;
const shellSyntax = /^(?:cd|source|export|while|for|if|\w+=.*)$/;
const runtimeErrorPrefix = /^.*(?:crun \w+ failed|unable to start container process|OCI runtime \w+ failed): /s;
const seccompError = /cannot load seccomp profile "(?<path>.+?)": (?<openFailed>open )?/;
const mountOverFile = /mount.* to (?:rootfs at )?[`"]\/?(?<file>[^`"]+)[`"].*not a directory/is;

/** The runtime's innermost error, without the wrapping. */
export const innermost = (message: string): string => message.replace(runtimeErrorPrefix, '').replace(/: unknown$/, '');

/** The program that a runtime did not find, from crun's or runc's error. */
export function missingExecutable(message: string): string | undefined {
  const { crun, runc } = executableNotFound.exec(message)?.groups ?? {};
  return crun || runc || undefined;
}

function notFound(spec: Container, executableName: string, entrypoint: readonly string[]): Finding {
  const fromImage = !spec.command?.length && (entrypoint.length > 0 || !spec.args?.length);
  const unsplit = fromImage
    ? imageMistake({ name: spec.name }, { argv: [executableName] })
    : argvMistake([executableName]);
  if (unsplit) return unsplit;
  if (executableName.startsWith('-') && spec.command?.length) {
    return finding(
      `\`${executableName}\` is treated as the program, because \`command\` replaces the image's entrypoint.`,
      'Put flags in `args`.',
    );
  }
  if (shellSyntax.test(executableName)) {
    return finding(
      `\`${executableName}\` is shell syntax, not a program.`,
      'Run the line in a shell: ["sh", "-c", "the whole line"].',
    );
  }
  if (executableName.startsWith('-')) {
    return finding(
      `\`${executableName}\` is treated as the program: \`${spec.image}\` has no entrypoint, so args are the whole command.`,
      'Name the program in `command`.',
    );
  }

  const paths = executableName.includes('/')
    ? [executableName]
    : ['/bin', '/usr/bin'].map((directory) => `${directory}/${executableName}`);
  const [mount] = paths.flatMap((path) => mountOver(spec, path) ?? []);
  if (mount) {
    return finding(
      `there is no \`${executableName}\`: the volume \`${mount.name}\` at ${mount.mountPath} does not have it, and hides what the image has there.`,
      'Put it into the volume, or mount that elsewhere.',
    );
  }

  // The entrypoint script of an official image would fail to find the same program, unless that is a script for node.
  const takesArguments =
    entrypoint.join() === 'docker-entrypoint.sh' ? executableName.includes('.') : entrypoint.length > 0;
  const isPathOrShell = executableName.includes('/') || executableName.endsWith('sh');
  if (spec.command && takesArguments && !isPathOrShell) {
    return finding(
      `\`${executableName}\` is not on the container's PATH. It is run as a program because \`command\` replaces the image's entrypoint, \`${entrypoint.join(' ')}\`.`,
      'If it is an argument for that entrypoint, move it to `args`.',
    );
  }

  const absent = executableName.includes('/') ? 'is not in' : 'is not on the PATH of';
  let text = `its command \`${executableName}\` ${absent} the image \`${spec.image}\`.`;
  if (spec.env?.some(({ name }) => name === 'PATH')) text += ' Its env replaces PATH.';
  if (/(^|\/)bash$/.test(executableName)) return finding(text, 'Small images have no bash: use `sh`.');
  if (fromImage) {
    return finding(text, "Correct ENTRYPOINT or CMD in the image's Dockerfile, or override it with `command`.");
  }
  return finding(text, 'Correct command and args, or use an image that has the program.');
}

/** `text` follows "cannot start:". */
export function startFailure(spec: Container, message: string, entrypoint: readonly string[] = []): Finding {
  if (message.includes('ImageVolumeMountFailed')) {
    return finding(sentence(message), 'Correct the volume or its subPath.');
  }
  if (/chdir .*not a directory/i.test(message)) {
    return finding(`its workingDir ${spec.workingDir} is a file.`, 'Make workingDir a directory.');
  }
  const profile = seccompError.exec(message)?.groups;
  if (profile) {
    const problem = profile.openFailed ? 'does not exist' : 'is not JSON';
    return finding(
      `its seccomp profile refers to the file ${profile.path} on its node, which ${problem}.`,
      'Write that file in the shell of each node, or use the type RuntimeDefault.',
    );
  }

  const executableName = missingExecutable(message);
  if (executableName) return notFound(spec, executableName, entrypoint);
  const file = mountOverFile.exec(message)?.groups?.file;
  const subPath = spec.volumeMounts?.find(({ mountPath }) => mountPath === `/${file}`)?.subPath;
  if (subPath) {
    return finding(
      `/${file} is a file of the image, and \`${subPath}\` is not a file in its volume: a subPath that does not exist becomes a directory.`,
      'Make the subPath the name of a key, or of a file in the volume.',
    );
  }
  if (file) {
    return finding(
      `a volume is a directory, and /${file} is a file of the image.`,
      'Mount one file of the volume there, with subPath.',
    );
  }
  if (!/permission denied|not executable/i.test(message)) {
    return finding(
      sentence(innermost(message)),
      'Check the field that the message names: command, volumeMounts, resources or securityContext.',
    );
  }

  const program = spec.command?.[0] ?? entrypoint[0];
  const isInImage = program?.startsWith('/') && !mountOver(spec, program);
  const advice = isInImage ? "Add RUN chmod +x for it to the image's Dockerfile" : 'Give its volume defaultMode: 0755';
  return finding(
    sentence(innermost(message)),
    `Likely cause: the file is not executable. ${advice}, or run it as ["sh", "the script"].`,
  );
}
