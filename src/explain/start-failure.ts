// Why the runtime could not start a container's program at all. Its message is three wrappers around a few words; which mistake those stand for, the manifest tells.

import type { Container } from '../api/generated/types.ts';
import { sentence } from './explanation.ts';
import type { Meaning } from './last-words.ts';

/** The runtime's own words, without who passed them on. */
export const innermost = (message: string): string =>
  message
    .replace(/^.*(?:crun \w+ failed|unable to start container process|OCI runtime \w+ failed): /s, '')
    .replace(/: unknown$/, '');

/** The program that a runtime did not find, in crun's words or runc's. */
export const missingProgram = (message: string): string | undefined =>
  /executable file `(.*)` not found|exec: "(.*)": (?:executable file not found|stat .*no such file)/s
    .exec(message)
    ?.slice(1)
    .find(Boolean);

/** The mount that lies over a path of the image, and hides what was there. */
export const mountOver = ({ volumeMounts = [] }: Container, path: string) =>
  volumeMounts.find(({ mountPath }) => path.startsWith(mountPath.replace(/\/?$/, '/')));

const meaning = (words: string, mend: string): Meaning => ({ words, mend: { words: mend } });

function notFound(spec: Container, program: string): Meaning {
  if (/\s/.test(program))
    return meaning(
      `\`${program}\` is taken for the name of one program, spaces and all.`,
      'Make each word an item of its own, or hand the line to a shell: ["sh", "-c", "the line"].',
    );
  if (program.startsWith('-'))
    return meaning(
      `\`${program}\` is taken for its program: \`${spec.image}\` has no entrypoint, so args are the whole command.`,
      'Name the program in `command`.',
    );
  const paths = program.includes('/') ? [program] : ['/bin', '/usr/bin'].map((directory) => `${directory}/${program}`);
  const [mount] = paths.flatMap((path) => mountOver(spec, path) ?? []);
  if (mount)
    return meaning(
      `there is no \`${program}\`: the volume \`${mount.name}\` at ${mount.mountPath} does not have it, and hides what the image has there.`,
      'Put it into the volume, or mount that elsewhere.',
    );
  return meaning(
    `its command \`${program}\` is not in the image \`${spec.image}\`.`,
    /(^|\/)bash$/.test(program)
      ? 'Small images have no bash: use `sh`.'
      : 'Correct command and args, or use an image that has the program.',
  );
}

/** `words` follow "cannot start:". */
export function startFailure(spec: Container, message: string): Meaning {
  if (message.includes('ImageVolumeMountFailed'))
    return meaning(sentence(message), 'Correct the volume or its subPath.');
  if (/chdir .*not a directory/i.test(message))
    return meaning(`its workingDir ${spec.workingDir} is a file.`, 'Make workingDir a directory.');
  const profile = /cannot load seccomp profile "(.+?)": (open )?/.exec(message);
  if (profile)
    return meaning(
      `its seccomp profile is to be the file ${profile[1]} of its node, which ${profile[2] ? 'is not there' : 'is not JSON'}.`,
      'Write that file in the shell of each node, or use the type RuntimeDefault.',
    );
  const program = missingProgram(message);
  if (program) return notFound(spec, program);
  const file = /mount.* to (?:rootfs at )?[`"]\/?([^`"]+)[`"].*not a directory/is.exec(message)?.[1];
  const part = spec.volumeMounts?.find(({ mountPath }) => mountPath === `/${file}`)?.subPath;
  if (part)
    return meaning(
      `/${file} is a file of the image, and \`${part}\` is no file of its volume: a subPath that is not there becomes a directory.`,
      'Make the subPath the name of a key, or of a file in the volume.',
    );
  if (file)
    return meaning(
      `a volume is a directory, and /${file} is a file of the image.`,
      'Mount one file of the volume there, with subPath.',
    );
  return meaning(
    sentence(innermost(message)),
    /permission denied|not executable/i.test(message)
      ? 'A script must be executable: give its volume defaultMode: 0755, or run it as ["sh", "the script"].'
      : 'Correct command and args, or use an image that has the program.',
  );
}
