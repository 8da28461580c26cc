// Rules for a container whose process could not be started. They compare the runtime's error with its settings and files.

import type { Executable } from '../../../kubernetes/cri/inspection.ts';
import { type Cause, causedBy } from '../../causes/cause.ts';
import { record } from '../../observation.ts';
import { commandLineOf } from './command-line.ts';
import { fileCauses } from './file-causes.ts';
import { misplacedProgram, notOnPath } from './missing-files.ts';
import { missingFromMount, mountOver } from './mounts.ts';
import { argvCauses, processCauses } from './process-causes.ts';
import { isExecDenied, missingExecutable } from './runtime-error.ts';
import type { ContainerRule, ErrorRule } from './view.ts';
import { shownBy } from './wording.ts';

const shellSyntax = /^(?:cd|source|export|while|for|if|\w+=.*)$/;
const mountOverFile = /mount.* to (?:rootfs at )?[`"]\/?(?<file>[^`"]+)[`"].*not a directory/is;

export const programNotFound: ContainerRule<'startError'> = async (view, { text }): Promise<Cause | undefined> => {
  const word = missingExecutable(text);
  if (!word) return undefined;
  const { command = [], args = [], image = '' } = view.spec;
  const entrypoint = (await view.inspect())?.entrypoint ?? [];
  const isFromImage = command.length === 0 && (entrypoint.length > 0 || args.length === 0);
  const details = { ...(await commandLineOf(view)).inCommand, word, image };
  if (/\s/.test(word)) return argvCauses.commandIsOneWord({ ...details, word: word.trim(), isFromImage });
  if (word.startsWith('-'))
    return command.length > 0
      ? processCauses.flagReplacesEntrypoint(details)
      : processCauses.flagWithoutEntrypoint(details);
  if (shellSyntax.test(word)) return argvCauses.syntaxWithoutShell(details);
  const misplaced = await misplacedProgram(view, word);
  if (misplaced) return misplaced;

  const isPath = word.includes('/');
  for (const path of isPath ? [word] : [`/bin/${word}`, `/usr/bin/${word}`]) {
    const mount = mountOver(await view.mounts(), path);
    if (mount) return missingFromMount(view, mount, path);
  }
  if (isPath) return processCauses.commandPathMissing({ ...details, isFromImage });

  const absent = await notOnPath(view, word);
  // The entrypoint script of an official image would fail to find the same program, unless that is a script for node.
  const takesArguments = entrypoint.join() === 'docker-entrypoint.sh' ? word.includes('.') : entrypoint.length > 0;
  if (command.length === 0 || !takesArguments || word.endsWith('sh')) return absent;
  return causedBy(absent, processCauses.argumentReplacesEntrypoint({ ...details, entrypoint: entrypoint.join(' ') }));
};

/** A directory cannot be mounted over a file, nor a file over a directory. */
export const mountMismatch: ContainerRule<'startError'> = async (view, error) => {
  const file = mountOverFile.exec(error.text)?.groups?.file;
  if (!file) return undefined;
  const mount = (await view.mounts()).find(({ mountPath }) => mountPath === `/${file}`);
  return fileCauses.mountTypeDiffers({ ...shownBy(view, mount?.field ?? error), path: `/${file}`, mount });
};

export const notExecutable: ContainerRule<'startError'> = async (view, { text }) => {
  if (!isExecDenied(text)) return undefined;
  const { argv, inCommand } = await commandLineOf(view);
  const inspected = await view.inspect();
  const path = inspected?.executable?.path ?? argv[0];
  const mount = mountOver(await view.mounts(), path ?? '');
  // Without an entrypoint of its own, the first word of the spec may be an argument.
  const program = inspected || view.spec.command?.length ? path : undefined;
  return processCauses.commandNotExecutable({ ...inCommand, program, mount });
};

function describeFile(file: Executable): string {
  if (file.format === 'elf') return `an ELF executable for ${file.architecture}`;
  if (file.format === 'script') return `a script for ${file.interpreter}${file.crlf ? ', with CRLF line endings' : ''}`;
  return file.format === 'text' ? `text${file.bom ? ' with a BOM' : ''}` : 'data';
}

/** The runtime logs the kernel's refusal to execute a file. Its first bytes distinguish the causes of one error. */
export const unloadableExecutable: ErrorRule = async (view, { type, line }) => {
  const isBadFormat = type === 'execFormatError';
  // An entrypoint script may be reporting on another file.
  const file =
    (isBadFormat || type === 'execNotFound') && line.startsWith('exec ') && (await view.inspect())?.executable;
  if (!file) return undefined;
  const evidence = record(view.key, `${file.path}: ${describeFile(file)}`);
  const details = { ...shownBy(view, evidence), file, mount: mountOver(await view.mounts(), file.path) };
  if (file.format === 'text') return processCauses.shebangMissing(details);
  if (file.format === 'script') {
    if (file.crlf) return processCauses.shebangHasCrlf(details);
    return isBadFormat ? undefined : processCauses.interpreterMissing({ ...details, interpreter: file.interpreter });
  }
  if (file.format !== 'elf') return undefined;
  const { architecture } = file;
  const isForeign = architecture === 'amd64' ? isBadFormat : architecture !== '386';
  if (isForeign) return processCauses.binaryForOtherCpu({ ...details, architecture });
  return isBadFormat ? undefined : processCauses.dynamicLoaderMissing(details);
};
