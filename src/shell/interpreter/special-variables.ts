// Parameters that the shell computes. A variable of the same name takes precedence.

import { callStack, lineOf } from './call-stack.ts';
import { commandText } from './command-text.ts';
import { optionLetters } from './options.ts';
import type { State } from './state.ts';
import type { Value } from './values.ts';

export const shellPid = '4242';
const uid = ({ host }: State) => (host ? '0' : '1000');
/** The linear congruential generator behind $RANDOM. */
const generator = { multiplier: 1103515245, increment: 12345, modulus: 0x80000000 };
const randomRange = 32768;

export const specialVariables = new Map(
  Object.entries<(state: State) => Value | undefined>({
    '?': ({ lastExit }) => String(lastExit),
    '#': ({ positional }) => String(positional.length),
    $: () => shellPid,
    '!': ({ machine: { exits } }) => (exits.length > 0 ? String(Number(shellPid) + exits.length) : ''),
    '-': ({ options, interactive }) => optionLetters(options) + (interactive ? 'ims' : ''),
    _: ({ lastArgument }) => lastArgument,
    BASH: () => '/bin/bash',
    BASH_COMMAND: ({ command }) => command && commandText(command.node, command.source),
    BASH_LINENO: (state) => callStack(state).map(({ line }) => line),
    BASH_SOURCE: (state) => callStack(state).map(({ file }) => file),
    BASH_SUBSHELL: ({ subshellDepth }) => String(subshellDepth),
    BASH_VERSINFO: () => ['5', '2', '37', '1', 'release', 'x86_64-pc-linux-gnu'],
    BASH_VERSION: () => '5.2.37(1)-release',
    BASHPID: ({ subshellDepth }) => String(Number(shellPid) - subshellDepth),
    EPOCHREALTIME: ({ machine }) => (machine.now() / 1000).toFixed(6),
    EPOCHSECONDS: ({ machine }) => String(Math.floor(machine.now() / 1000)),
    EUID: uid,
    FUNCNAME: (state) => (state.locals ? callStack(state).map(({ name }) => name) : []),
    HOME: ({ home }) => home,
    HOSTNAME: ({ host }) => host ?? 'drydock',
    IFS: () => ' \t\n',
    LINENO: lineOf,
    OPTIND: () => '1',
    OSTYPE: () => 'linux-gnu',
    PATH: () => '/usr/local/bin:/usr/bin:/bin',
    PIPESTATUS: ({ codes }) => codes.map(String),
    PPID: () => '1',
    PS1: ({ interactive }) => (interactive ? '\\$ ' : undefined),
    PWD: ({ folder }) => folder,
    RANDOM: ({ machine }) => {
      machine.seed = (machine.seed * generator.multiplier + generator.increment) % generator.modulus;
      return String((machine.seed >> 8) % randomRange);
    },
    SECONDS: ({ machine, started }) => String(Math.floor((machine.now() - started) / 1000)),
    SHELL: () => '/bin/bash',
    UID: uid,
    USER: ({ host }) => (host ? 'root' : 'you'),
  }),
);
