// The flags of commands that run another command, shared by their implementations and by completion.

import { Flags, flagList } from '../../base/command/flags.ts';
import { type CommandContext, warnIgnored } from '../command.ts';

export const wrapperFlags = {
  env: flagList('i|ignore-environment u|unset='),
  nohup: [],
  stdbuf: flagList('i|input= o|output= e|error='),
  sudo: flagList('u|user= g|group= i|login s|shell E|preserve-env H|set-home n|non-interactive v|validate'),
  time: flagList('p'),
  timeout: flagList('k|kill-after= s|signal= foreground'),
  watch: flagList('n|interval= t|no-title c|color x|exec'),
};

export type Wrapper = keyof typeof wrapperFlags;

/** Splits off the wrapper's own flags. Unknown ones are ignored, with a warning. */
export function parseWrapper(name: Wrapper, args: string[], run: CommandContext) {
  // Untyped, because some switches take an optional value: sudo --preserve-env=PATH.
  const flags = new Flags(wrapperFlags[name].map((spec) => ({ ...spec, kind: 'array' })));
  const { args: words } = flags.parse(args, {
    style: 'getopt',
    passesArguments: true,
    onError({ problem, flag }) {
      if (problem === 'missing') throw new Error(`option requires an argument -- '${flag.replace(/^-+/, '')}'`);
      warnIgnored(name, flag, run);
    },
  });
  return { flags, words };
}
