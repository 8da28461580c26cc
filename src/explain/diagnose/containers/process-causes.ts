// The causes in a container's command line, executable and main process.

import type { Executable, SourceLine } from '../../../kubernetes/cri/inspection.ts';
import { defineCauses } from '../../causes/cause.ts';
import { code } from '../../explanation.ts';
import { enableEmulation } from '../pods/image-causes.ts';
import { noBash } from './file-causes.ts';
import { placeOf } from './traceback.ts';
import type { Mount } from './view.ts';
import { byPlatform, inImage, type OnPlatform, outsidePod, term } from './wording.ts';

/** `word`: the argument at fault. `other`: the program that gets it, or the arguments that are ignored. */
type InArgv = OnPlatform & { word: string; other?: string | undefined; isFromImage?: boolean | undefined };
type InFile = OnPlatform & { file: Executable; mount: Mount | undefined };
type InSource = { frame: Omit<SourceLine, 'text'> };

const shellCommand = '["sh", "-c", "the whole line"]';
const useShell = `Run it in a shell: ${shellCommand}.`;

/** Words for a mistake that may be in the image's own command. */
const inArgv = (text: (c: InArgv) => string, advice: string | ((c: InArgv) => string)) => (c: InArgv) => {
  const change = typeof advice === 'string' ? advice : advice(c);
  const inDockerfile = `Correct ENTRYPOINT or CMD in the image's Dockerfile. ${change}`;
  return { text: text(c), advice: c.isFromImage ? inImage(c, inDockerfile) : change };
};

export const argvCauses = defineCauses({
  commandIsOneWord: inArgv(
    ({ word }) => `${code(word)} is treated as the name of one program, including its spaces.`,
    `Make each word a separate argument, or run the line in a shell: ${shellCommand}.`,
  ),
  operatorWithoutShell: inArgv(
    ({ word, other = '' }) =>
      `${code(word)} is passed to ${code(other)} as a plain argument, because no shell interprets the command.`,
    useShell,
  ),
  flagJoinedWithValue: inArgv(
    ({ word }) => `${code(word)} is passed as one argument, including the space.`,
    'Make the flag and its value separate arguments.',
  ),
  quotesWithoutShell: inArgv(
    ({ word }) => `The quotes in ${code(word)} reach the program, because no shell removes them.`,
    'Remove the inner quotes.',
  ),
  variableWithoutShell: inArgv(
    ({ word }) => `${code(word)} is passed literally, because no shell expands it.`,
    (c) => {
      const kubernetes = `In command and args, write $(${c.word.replace(/\W/g, '')}), or use a shell: ${shellCommand}.`;
      return byPlatform(c, { kubernetes, docker: useShell });
    },
  ),
  wildcardWithoutShell: inArgv(
    (c) => `${code(c.word)} is passed literally, because no shell expands the wildcard.`,
    useShell,
  ),
  syntaxWithoutShell: inArgv(({ word }) => `${code(word)} is shell syntax, not a program.`, useShell),
  shellLacksFlag: inArgv(
    () => 'Without `-c`, the shell treats the command line as the name of a script file.',
    'Put "-c" before it.',
  ),
  scriptIsQuoted: inArgv(
    ({ word }) => `The inner quotes make the shell treat ${code(word)} as the name of one program.`,
    'Remove the inner quotes.',
  ),
  scriptIsSplit: inArgv(
    ({ word, other = '' }) =>
      `The shell runs only the first argument after \`-c\`, ${code(word)}, and ignores ${code(other)}.`,
    'Put the whole command line in one argument.',
  ),
});

const inFile = (c: InFile, problem: string, advice: string) => ({
  text: `${code(c.file.path)} ${problem}.`,
  advice: c.mount ? outsidePod(`${advice} The file is in ${c.mount.source}.`) : inImage(c, advice),
});

const restartNote = ({ platform }: OnPlatform) =>
  platform === 'kubernetes' ? ' With restartPolicy Always, a container is restarted even after success.' : '';

export const processCauses = defineCauses({
  entrypointInShellForm: (c: OnPlatform & { shell: string; script: string; ignored: string }) => ({
    text: `The image's ENTRYPOINT is in shell form, so it runs as \`${c.shell} -c\` with ${code(c.script)} and ignores ${code(c.ignored)}.`,
    advice: inImage(c, 'In the Dockerfile, use the exec form: `ENTRYPOINT ["program", "argument"]`.'),
  }),
  flagReplacesEntrypoint: (c: InArgv) => ({
    text: `${code(c.word)} is treated as the program, because ${term(c, 'entrypoint')} replaces the image's entrypoint.`,
    advice: `Put flags ${term(c, 'inArguments')}.`,
  }),
  flagWithoutEntrypoint: (c: InArgv & { image: string }) => ({
    text: `${code(c.word)} is treated as the program: ${code(c.image)} has no entrypoint, so the arguments are the whole command.`,
    advice: byPlatform(c, {
      kubernetes: 'Name the program in `command`.',
      docker: "Put docker's own options before the image's name, or name the program before its flags.",
      compose: 'Name the program first in `command`.',
    }),
  }),
  argumentReplacesEntrypoint: (c: OnPlatform & { entrypoint: string }) => ({
    text: `It is run as a program because ${term(c, 'entrypoint')} replaces the image's entrypoint, ${code(c.entrypoint)}.`,
    advice: `If it is an argument for that entrypoint, put it ${term(c, 'inArguments')}. Otherwise, use an image that has it.`,
  }),
  commandPathMissing({ word, image, isFromImage }: InArgv & { image: string }) {
    const text = `Its command ${code(word)} is not in ${word.startsWith('/') ? `the image ${code(image)}` : 'its working directory'}.`;
    if (word.endsWith('/bash')) return { text, advice: noBash };
    if (isFromImage)
      return { text, advice: "Correct ENTRYPOINT or CMD in the image's Dockerfile, or COPY the file there." };
    return { text, advice: 'Correct the command, or use an image that has the program.' };
  },
  commandNotExecutable({ program, mount }: { program: string | undefined; mount: Mount | undefined }) {
    let advice = 'Run chmod +x on its source file or copy it with COPY --chmod=755, and build the image again';
    if (mount?.type === 'projected') advice = 'Give its volume defaultMode: 0755';
    else if (mount) advice = `Run chmod +x on the file in ${mount.source}`;
    const text = `${program ? code(program) : 'Its command'} is not a file that the container's user may execute.`;
    return { text, advice: `${advice}, or run it as ["sh", "the script"].` };
  },

  shebangHasCrlf: (c: InFile) =>
    inFile(
      c,
      'has Windows (CRLF) line endings, so its shebang names an interpreter that ends in a carriage return',
      'Save the script with LF line endings.',
    ),
  interpreterMissing: (c: InFile & { interpreter: string }) =>
    inFile(
      c,
      `exists, but the kernel could not load ${code(c.interpreter)}, the interpreter in its shebang`,
      'Name an interpreter that the image has, such as #!/bin/sh, or install that one.',
    ),
  shebangMissing: (c: InFile) =>
    inFile(
      c,
      'is a text file that does not begin with a shebang',
      'Make #!/bin/sh its first line, and save it without a BOM.',
    ),
  dynamicLoaderMissing: (c: InFile) =>
    inFile(
      c,
      'exists and is a binary, but the image lacks its dynamic loader, as with a glibc program on Alpine',
      'Link it statically, or use the base image that it was built on.',
    ),
  binaryForOtherCpu: ({ platform, file, architecture }: InFile & { architecture: string }) => ({
    text: `${code(file.path)} is built for ${architecture}, and the node is 386.`,
    advice: architecture === 'amd64' && platform === 'kubernetes' ? enableEmulation : 'Use an image built for 386.',
  }),

  commandNeedsInput: (c: OnPlatform & { command: string }) => ({
    text: `Its command is only ${code(c.command)}, which exits at once without standard input.${restartNote(c)}`,
    advice: `Add a CMD that starts your program to the Dockerfile, or ${byPlatform(c, {
      kubernetes: 'give it a long-running command, such as ["sleep", "infinity"]',
      docker: 'run it with -it',
      compose: 'set `stdin_open: true` and `tty: true`',
    })}.`,
  }),
  serverDaemonizes: (c: InArgv) => ({
    text: `${code(c.word)} puts the server into the background, and a container ends with its main process.${restartNote(c)}`,
    advice: `Run the server in the foreground${c.word === 'nginx' ? ', with -g "daemon off;"' : ''}.`,
  }),
  mainProcessFinished: (c: OnPlatform & { command: string }) => ({
    text: `Its main process${/^.{1,60}$/.test(c.command) ? `, ${code(c.command)},` : ''} finished, and a container ends with it.${restartNote(c)}`,
    advice: `Give it a command that keeps running in the foreground${c.platform === 'kubernetes' ? ', or use a Job' : ''}.`,
  }),

  hostOutOfMemory: (c: OnPlatform) => ({
    text: `It has no memory limit, so its ${term(c, 'host')} ran out.`,
    advice: byPlatform(c, {
      kubernetes: 'Make resources.requests.memory cover what it uses, or make the program use less.',
      docker: 'Stop other containers, or make the program use less.',
    }),
  }),
  memoryLimitReached: (c: OnPlatform & { limit: string; origin: string | undefined }) => ({
    text: `Its memory limit is ${c.limit}${c.origin ? `, set by ${c.origin}` : ''}.`,
    advice: `Raise ${term(c, 'memoryLimit')}, or make the program use less.`,
  }),
  serverNotYetListening(c: OnPlatform) {
    const wait = byPlatform(c, {
      kubernetes: 'wait in an init container',
      docker: 'start it first',
      compose: 'give it a healthcheck and use depends_on with `condition: service_healthy`',
    });
    const advice = `If the server starts later, retry the connection or ${wait}.`;
    return { text: 'The server may not have been listening yet.', advice };
  },
  exceptionInOwnCode: ({ frame }: InSource) => ({
    text: `The exception comes from ${placeOf(frame)}.`,
    advice: `Correct ${placeOf(frame)}, or the data or setting that it uses.`,
  }),
});
