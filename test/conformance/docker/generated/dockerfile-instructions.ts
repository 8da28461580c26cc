// Generates the instructions of the Dockerfile reference, a few of them invalid. None needs a network.
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Dockerfile variables

import type { Choices } from './choices.ts';
import { variableName, word } from './dockerfile-words.ts';

export interface Scope {
  choose: Choices;
  escapeCharacter: string;
  /** The names or indexes of the earlier stages. Each has the file /seed.txt. */
  stages: string[];
  hasShell: boolean;
}

/** The words of an instruction, and the lines of its here-documents. */
export interface Generated {
  words: string[];
  body?: string[];
}

export const contextFiles = { 'a.txt': 'a', 'b c.txt': 'b', 'src/main.js': 'main', 'src/lib/util.js': 'util' };

function pairs({ choose, escapeCharacter }: Scope, name: () => string): string[] {
  if (choose.chance(0.2)) return [name(), ...choose.some(3, () => word(choose, escapeCharacter))];
  const pair = () => `${name()}=${choose.chance(0.05) ? '' : word(choose, escapeCharacter)}`;
  return choose.mostly([choose.some(3, pair)], [[name()], [pair(), 'extra'], ['=x'], [name(), '=', 'x'], []]);
}

function command({ choose }: Scope): string[] {
  const usual = [
    ['["echo",', '"a b"]'],
    ['[', '"sh"', ',"-c",', '"echo $A \\"\\u00e9\\"\\n"', ']'],
    ['echo', '$A', '"b  c"'],
  ];
  const rare = [
    ['[]'],
    ['[""]'],
    [],
    ["['echo',", "'a']"],
    ['["sleep",', '5]'],
    ['["a",]'],
    ['["a"]', '#', 'b'],
    ['["c:\\d"]'],
  ];
  return choose.mostly([...usual, ['true', '#', 'not a comment']], rare, 0.15);
}

function healthcheck(scope: Scope): string[] {
  const { choose } = scope;
  const duration = () =>
    choose.mostly(['5s', '1m30s', '0', '1.5h', '100ms', '"2s"'], ['5', '-1s', '1us', '', '$A', '1d']);
  const timings = ['interval', 'timeout', 'start-period', 'start-interval'].map((name) => `--${name}=${duration()}`);
  const retries = `--retries=${choose.mostly(['3', '0', '+2'], ['-1', 'x', ''], 0.1)}`;
  const flags = [...timings, retries].filter(() => choose.chance(0.3));
  const rareFlags = [['--interval', '5s'], ['--retry=3'], ['--timeout=1s', '--timeout=2s']];
  const test = choose.mostly(
    [[choose.oneOf('CMD', 'cmd'), ...command(scope)]],
    [['NONE'], ['none', 'x'], ['curl', 'x']],
    0.2,
  );
  return [...choose.mostly([flags], rareFlags), ...test];
}

function port({ choose }: Scope): string {
  const usual = ['80', '53/udp', '443/TCP', '8000-8002', '9/sctp', '${PORT:-81}', '"82"', '8080:80', '$UNSET', '080'];
  const rare = [
    '80/',
    '0',
    '70000',
    '80,443',
    'http',
    '80/http',
    '9-7',
    '127.0.0.1:80:81',
    'x:80',
    '"80 81"',
    '#',
    '1-2:3-9',
  ];
  return choose.mostly(usual, rare, 0.06);
}

function heredoc({ choose }: Scope, name: string, lines: string[]): Required<Generated> {
  const dash = choose.oneOf('', '', '-');
  const delimiter = choose.mostly([name, name, `"${name}"`, `'${name}'`], [` ${name}`, `\\${name}`, `${name}""`], 0.15);
  const indent = dash ? '\t' : '';
  const terminator = choose.mostly([indent + name], [`${name} `, ` ${name}`], 0.03);
  return { words: [`<<${dash}${delimiter}`], body: [...lines.map((line) => indent + line), terminator] };
}

function copy(scope: Scope): Generated {
  const { choose, stages } = scope;
  const owner = choose.oneOf('--chown=1:2', '--chown=${UID:-7}');
  const mode = choose.oneOf('--chmod=640', '--chmod="0755"', '--chmod=u+x');
  const usualFlags = [owner, mode, '--link', '--exclude=lib'].filter(() => choose.chance(0.15));
  const rareFlags = [
    ['--chmod=9'],
    ['--chown'],
    ['--link=no'],
    ['--link=FALSE'],
    ['--'],
    ['--Chown=1'],
    ['--chmod=1', '--chmod=600'],
  ];
  const flags = choose.mostly([usualFlags], rareFlags);
  const target = choose.oneOf('/to/', './', '.', 'dir/', '/${UNSET:-opt}/', '"/quoted/"');
  if (choose.chance(0.3)) {
    const line = () => choose.oneOf(word(choose, '\\'), '# comment', '', '  two \\', 'FROM x', '"$A" \'$B\'');
    const { words, body } = heredoc(scope, 'EOF', choose.some(3, line));
    const second = choose.chance(0.2) ? heredoc(scope, 'b.txt', ['second']) : { words: [], body: [] };
    const destination = second.words.length > 0 ? target : choose.oneOf(target, '/file');
    return { words: [...flags, ...words, ...second.words, destination], body: [...body, ...second.body] };
  }
  const usual = [
    ['a.txt', target],
    ['a.txt', '/renamed'],
    ['src', target],
    ['*.txt', 'src/main.js', target],
    ['["b c.txt",', '"/my dir/"]'],
    ['${UNSET:-a}.txt', target],
  ];
  const rare = [
    ['a.txt'],
    ['"b', 'c.txt"', target],
    ['missing', target],
    ['a.txt', target, '#', 'note'],
    ['["a.txt",', '1]'],
  ];
  if (stages.length > 0 && choose.chance(0.4)) {
    const stage = choose.oneOf(...stages);
    const from = choose.mostly([stage, stage.toUpperCase(), `"${stage}"`], [`\${UNSET:-${stage}}`, '9']);
    return { words: [`--from=${from}`, '/seed.txt', target] };
  }
  return { words: [...flags, ...choose.mostly(usual, rare)] };
}

function run(scope: Scope): Generated {
  const { choose } = scope;
  const usualFlags = [
    '--network=none',
    '--mount=type=tmpfs,target=/t',
    '--mount=type=cache,"target=/c"',
    '--mount=target=/m',
  ];
  const flags = choose.chance(0.3)
    ? [choose.mostly(usualFlags, ['--network=lan', '--mount=type=x,target=/t', '--mount=target=/m,x=1'], 0.1)]
    : [];
  if (choose.chance(0.5)) {
    const commands = [
      ['true', '$A', '&&', 'true', '"<<A"'],
      ['["true",', '"$A"]'],
      [':', '$((1', '<<', '2))'],
      ['true', '#', "it's"],
    ];
    return { words: [...flags, ...choose.oneOf(...commands)] };
  }
  const { words, body } = heredoc(scope, 'EOF', [choose.oneOf('#!/bin/sh', '# comment', ''), 'true "$A" \\', '  x']);
  return { words: [...flags, ...choose.oneOf([], ['cat'], ['sh', '-e']), ...words], body };
}

const operands: Record<string, (scope: Scope) => string[]> = {
  ENV: (scope) =>
    pairs(scope, () => scope.choose.mostly([variableName(scope.choose)], ['PATH', '"Q"', 'a.b', 'X$A'], 0.1)),
  LABEL: (scope) =>
    pairs(scope, () => scope.choose.mostly(['a', 'org.example.b', '"c d"', 'k$A'], ['__proto__', '"e=f"'])),
  ARG({ choose, escapeCharacter }) {
    const declaration = () =>
      variableName(choose) + choose.oneOf('', '=', `=${word(choose, escapeCharacter)}`, '=a.b/c.tar.gz');
    return choose.mostly(
      [choose.some(2, declaration)],
      [['TARGETOS'], ['TARGETSTAGE'], ['=x'], ['A', '=', '1'], []],
      0.08,
    );
  },
  EXPOSE: (scope) => scope.choose.some(3, () => port(scope)),
  VOLUME: ({ choose }) =>
    choose.mostly(
      [['/data'], ['/a', '/b/$A'], ['["/a b",', '"/$B"]'], ['"/q"']],
      [['[]'], ['[""]'], ['$UNSET'], ['[/x]'], ['"/a', 'b"'], ['[" /s "]']],
      0.15,
    ),
  USER: ({ choose }) => choose.mostly([['0'], ['1000:1000'], ['${UID:-5}'], ['"7"']], [[], ['$UNSET']]),
  WORKDIR: ({ choose }) =>
    choose.mostly(
      [['/app'], ['sub'], ['/a/../b/'], ['/my', 'dir'], ['"/q r"'], ['/${UNSET:-w}'], ['..'], ['/']],
      [[], ['$UNSET'], ['//x//y']],
      0.1,
    ),
  SHELL: ({ choose }) => choose.mostly([['["/bin/sh",', '"-ec"]']], [['/bin/sh', '-c'], ['[]']], 0.1),
  STOPSIGNAL: ({ choose }) => [
    choose.mostly(['SIGTERM', '9', 'quit', '${SIG:-SIGINT}', 'SIGRTMIN+3'], ['SIGFOO', '0', 'TERM KILL'], 0.1),
  ],
  MAINTAINER: ({ choose }) => choose.oneOf(['Ann', '<ann@example.org>'], ['"$A"']),
  CMD: command,
  ENTRYPOINT: command,
  HEALTHCHECK: healthcheck,
};

const keywords = [
  ...Object.keys(operands),
  'ENV',
  'ENV',
  'ENV',
  'ARG',
  'ARG',
  'LABEL',
  'LABEL',
  'COPY',
  'COPY',
  'ADD',
  'ONBUILD',
];

export function instruction(scope: Scope, keyword = scope.choose.oneOf(...keywords)): Generated {
  const { choose } = scope;
  if (choose.chance(0.003)) return { words: [choose.oneOf('RNU', 'ENV:', 'EXPORT', '&&'), 'x'] };
  if (scope.hasShell && keyword !== 'ARG' && choose.chance(0.3)) return prefixed('RUN', run(scope));
  if (keyword === 'ONBUILD') return prefixed(keyword, instruction({ ...scope, stages: [] }));
  if (keyword === 'COPY') return prefixed(keyword, copy(scope));
  if (keyword === 'ADD') return prefixed(keyword, copy({ ...scope, stages: [] }));
  return { words: [keyword, ...(operands[keyword]?.(scope) ?? [])] };
}

const prefixed = (keyword: string, rest: Generated): Generated => ({ ...rest, words: [keyword, ...rest.words] });
