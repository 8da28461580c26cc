// Generates whole Dockerfiles: directives, stages, layout, and the slips of text pasted from a handout.

import type { Random } from '../../../../src/base/env/random.ts';
import { Choices } from './choices.ts';
import { type Generated, instruction, type Scope } from './dockerfile-instructions.ts';

export interface GeneratedDockerfile {
  text: string;
  args: Record<string, string>;
  /** If the text has a slip: what a message about it must say, and the text without it. */
  slip?: { cause: RegExp; intended: string };
}

function separator({ choose, escapeCharacter }: Scope): string {
  if (choose.chance(0.85)) return ' ';
  const between = choose.mostly(
    [''],
    ['# comment\n', '\n', '  \n', `  # comment ${escapeCharacter}\n`, `${escapeCharacter}\n`],
    0.3,
  );
  const continuation = ` ${escapeCharacter}${choose.mostly([''], [' ', '\t'], 0.1)}\n${between}${choose.oneOf('', '    ', '\t')}`;
  return choose.oneOf('  ', '\t', continuation, continuation);
}

function layOut(scope: Scope, { words: [keyword = '', ...words], body = [] }: Generated): string {
  const { choose, escapeCharacter } = scope;
  const before = choose.mostly(
    [''],
    ['\n', '# comment\n', '  ', '\t', '# escape=`\n', `# comment ${escapeCharacter}\n`],
    0.15,
  );
  const cased = choose.mostly(
    [keyword],
    [keyword.toLowerCase(), `${keyword[0]}${escapeCharacter}\n${keyword.slice(1)}`],
    0.08,
  );
  const after = choose.mostly([''], [' ', '\t'], 0.08);
  const line = before + cased + words.map((word) => separator(scope) + word).join('') + after;
  return [line, ...body].join('\n');
}

function directives({ choose, escapeCharacter }: Scope): string[] {
  const check = choose.mostly([[]], [['# check=skip=all'], ['#check = skip=JSONArgsRecommended']], 0.08);
  if (escapeCharacter === '`') return [...check, choose.oneOf('# escape=`', '#escape = ` ', '  #\tESCAPE=`')];
  const rare = [
    ['# escape=\\'],
    ['# escape=x'],
    ['# escape=\\', '# escape=\\'],
    ['# other=1', '# escape=`'],
    ['', '# escape=`'],
    ['# escape='],
  ];
  return [...check, ...choose.mostly([[]], rare, 0.05)];
}

function stage(scope: Scope, index: number): string[] {
  const { choose, stages } = scope;
  const named = stages.filter((name) => !/^\d/.test(name));
  const image = scope.hasShell ? 'busybox' : 'scratch';
  const images = [image, image, `"${image}"`, `\${UNSET:-${image}}`];
  const base = named.length > 0 && choose.chance(0.6) ? choose.oneOf(...named) : choose.oneOf(...images);
  const name = choose.mostly([`stage${index}`, `Build-${index}.x`, 'same', ''], ['1st', 'a b'], 0.01);
  const flags = choose.mostly([[]], [['--platform=$BUILDPLATFORM']]);
  const from = { words: ['FROM', ...flags, base, ...(name ? [choose.oneOf('AS', 'as'), name] : [])] };
  const seed = { words: ['COPY', '<<EOF', '/seed.txt'], body: [`stage ${index}`, 'EOF'] };
  const generated = [from, seed, ...choose.some(5, () => instruction(scope))];
  stages.push(name.toLowerCase() || String(index));
  return generated.map((each) => layOut(scope, each));
}

function withSlip(choose: Choices, text: string): { text: string; cause: RegExp } {
  const replaceOne = (pattern: RegExp, replace: (found: string) => string) => {
    const matches = [...text.matchAll(pattern)];
    if (matches.length === 0) return text;
    const { index, 0: found } = choose.oneOf(...matches);
    return text.slice(0, index) + replace(found) + text.slice(index + found.length);
  };
  return choose.oneOf(
    () => ({ text: `\`\`\`${choose.oneOf('', 'dockerfile')}\n${text}\n\`\`\`\n`, cause: /Markdown code fence/ }),
    () => ({ text: replaceOne(/(?<=^[A-Z].*) /gm, () => '\u00a0'), cause: /no-break space/ }),
    () => ({
      text: replaceOne(/(?<=[=[ ])"[\w /]+"/g, (found) => `“${found.slice(1, -1)}”`),
      cause: /typographic quote/,
    }),
    () => ({ text: replaceOne(/--(?=\w+=)/g, () => '–'), cause: /typographic dash/ }),
    () => ({ text: replaceOne(/^(?=[A-Z]+ )/gm, () => '\u200b'), cause: /invisible character/ }),
  )();
}

export function generateDockerfile(random: Random): GeneratedDockerfile {
  const choose = new Choices(random);
  const scope: Scope = {
    choose,
    escapeCharacter: choose.mostly(['\\'], ['`'], 0.12),
    stages: [],
    hasShell: choose.chance(0.1),
  };
  const globals = choose.chance(0.4) ? choose.some(2, () => layOut(scope, instruction(scope, 'ARG'))) : [];
  const stages = choose.some(choose.oneOf(1, 3), (index) => stage(scope, index));
  const written = [...directives(scope), ...globals, ...stages.flat()].join('\n') + choose.oneOf('\n', '');

  const { text, cause } = choose.chance(0.1) ? withSlip(choose, written) : { text: written, cause: undefined };
  const byteOrderMark = choose.mostly([''], ['\ufeff'], 0.05);
  return {
    text: byteOrderMark + text.replaceAll('\n', choose.mostly(['\n'], ['\r\n'], 0.08)),
    args: choose.oneOf<Record<string, string>>({}, {}, { A: 'given' }, { B: '', VERSION: '1.0 $A "x"' }),
    ...(cause && text !== written && { slip: { cause, intended: written } }),
  };
}
