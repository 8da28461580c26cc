// Advice about instructions that BuildKit reads differently from a shell.

import { heredocWords } from './heredocs.ts';
import type { Instruction } from './instruction.ts';
import { jsonArray, splitFields, splitWords } from './words.ts';

/** For an instruction that builds, but probably does not do what was meant. */
export function warningAbout({ keyword, rest, heredocs: [script] }: Instruction): string | undefined {
  if (/^(CMD|ENTRYPOINT)$/.test(keyword) && !rest) {
    return `this is an empty shell command: write ${keyword} [] to clear the setting`;
  }
  if (keyword === 'RUN' && script?.stripsTabs && /^\t+#!/.test(script.body)) {
    return 'an indented "#!" is a comment: remove the tabs before it';
  }
  return undefined;
}

/** For an instruction that failed, if it is split at a space that a shell would keep. */
export function splittingHint({ keyword, rest }: Instruction): string | undefined {
  const words = splitWords(rest);
  const [name = ''] = words;
  if (/^(ENV|LABEL)$/.test(keyword) && !name.includes('=') && splitFields(name).length > 1) {
    return `A name with a space needs the form ${keyword} "my name"=value.`;
  }
  if (!/^(COPY|ADD|VOLUME)$/.test(keyword) || jsonArray(rest)) return undefined;
  if (words.includes('<<')) return 'Remove the space after "<<".';
  if (words.length === splitFields(rest).length) return undefined;
  return `${keyword} splits at every space, also in quotes. Use the JSON form: ${keyword} ["my path", ...].`;
}

/** For a line that does not parse, and may have been meant as a part of the `previous` instruction. */
export function continuationHint(previous: Instruction | undefined): string | undefined {
  if (!previous) return undefined;
  const { rest, line } = previous;
  if (heredocWords(rest).includes('<<-')) return `Remove the space after "<<-" in line ${line}.`;
  // Plain spaces after the backslash would have continued the line.
  return /(^|\s)\\$/.test(rest) ? 'Remove the no-break space after the backslash above.' : undefined;
}
