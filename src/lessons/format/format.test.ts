import { describe, expect, test } from 'vitest';
import { noProgress } from '../../cluster/learner/progress.ts';
import { viewLesson } from '../render/view.ts';
import { readFolder } from './folder.ts';
import { parseLesson } from './format.ts';

const front = '---\ntitle: T\nsummary: S\nminutes: 5\n---\n';

describe('parseLesson', () => {
  test('splits text into steps and tasks', () => {
    const lesson = parseLesson(
      `${front}\nIntroduction.\n\n## One\n\nText.\n\n\`\`\`\n## no step\n- [ ] \`no-task\` a\n\`\`\`\n\n- [ ] \`do-it\` Do *it*.\n  - hint: Look *up*.\n\n## Two\nMore.\n`,
    );
    expect(lesson).toMatchObject({ title: 'T', summary: 'S', minutes: 5, part: '', after: [], goals: [], paths: [] });
    expect(lesson.steps).toEqual([
      {
        title: 'One',
        line: 9,
        blocks: [{ text: 'Text.\n\n```\n## no step\n- [ ] `no-task` a\n```' }],
        tasks: [{ id: 'do-it', title: 'Do *it*.', line: 18, conditions: [], hints: ['Look *up*.'] }],
        notes: '',
      },
      { title: 'Two', line: 21, blocks: [{ text: 'More.' }], tasks: [], notes: '' },
    ]);
  });

  test('reads the feedback of a choice, which can span lines and leaves the next choice alone', () => {
    const text = '### Quiz: Why?\n- ( ) One,\n  two\n  - feedback: Three\n    `four`.\n- (x) Five\n> Six.';
    const [step] = parseLesson(`${front}## One\n${text}`).steps;
    const choices = [
      { text: 'One, two', right: false, feedback: 'Three `four`.' },
      { text: 'Five', right: true },
    ];
    expect(step?.blocks).toEqual([{ question: { kind: 'quiz', ask: 'Why?', choices, answer: 'Six.' } }]);
  });

  test('names feedback without indentation as the reason that later choices are missing', () => {
    const text = '### Quiz: Why?\n- ( ) One\n- feedback: Two.\n- (x) Three';
    expect(() => parseLesson(`${front}## One\n${text}`)).toThrow('indent this feedback below its choice');
  });

  test('reads questions between the text, and notes for the teacher', () => {
    const [step] = parseLesson(
      `${front}## One\nBefore.\n\n### Predict: How many?\n\n- ( ) Two\n- (x) Three,\n  as before\n\n> It *counts*.\n>\n> Again.\n\nAfter.\n\n### Quiz: Who?\n- (x) a\n- ( ) b\n\n### For the teacher\nAsk around.\n\n### A heading\nText.\n`,
    ).steps;
    expect(step?.blocks).toEqual([
      { text: 'Before.' },
      {
        question: {
          kind: 'predict',
          ask: 'How many?',
          choices: [
            { text: 'Two', right: false },
            { text: 'Three, as before', right: true },
          ],
          answer: 'It *counts*.\n\nAgain.',
        },
      },
      { text: 'After.' },
      {
        question: {
          kind: 'quiz',
          ask: 'Who?',
          choices: [
            { text: 'a', right: true },
            { text: 'b', right: false },
          ],
          answer: '',
        },
      },
      { text: '### A heading\nText.' },
    ]);
    expect(step?.notes).toBe('Ask around.');
  });

  test('tasks, hints and checks continue on indented lines', () => {
    const [step] = parseLesson(
      `${front}## One\n- [ ] \`run\` Create a pod,\n  and let it\n  start.\n  - check: Pod/api\n    status.phase = Running |\n    Not yet.\n  - hint: Look\n    up.\n  - a point\n\n  Text.\n`,
    ).steps;
    expect(step?.tasks).toMatchObject([{ title: 'Create a pod, and let it start.', line: 7, hints: ['Look up.'] }]);
    expect(step?.tasks[0]?.conditions).toMatchObject([
      { text: 'Pod/api status.phase = Running', otherwise: 'Not yet.' },
    ]);
    expect(step?.blocks).toEqual([{ text: '- a point\n\n  Text.' }]);
  });

  test('reads the part, prerequisites, goals and paths', () => {
    const source = front.replace(
      'minutes: 5',
      'minutes: 5\npart: Network\nafter: [01-a]\ngoals:\n  - Do\npaths: [exam]',
    );
    expect(parseLesson(`${source}## A\n`)).toMatchObject({
      part: 'Network',
      after: ['01-a'],
      goals: ['Do'],
      paths: ['exam'],
    });
  });

  test.each([
    ['## no front matter', /^lesson\.md:1: .*front matter/],
    ['---\ntitle: T\n---\n## A\n', /^lesson\.md:1: .*missing summary, minutes/],
    [front.replace('5', 'five'), /^lesson\.md:4: minutes must be a number/],
    [front.replace('title: T', 'title: 42'), /^lesson\.md:2: title must be a string/],
    ['---\ntitle: T\nsummary: `a` b\n---\n## A\n', /^lesson\.md:3: invalid YAML.*Put quotes around/],
    [front.replace('T', '*Pods*'), /^lesson\.md:2: .*put it in quotes/],
    [front.replace('minutes: 5', 'minutes: 5\nafter: x'), /^lesson\.md:5: after must be a list/],
    [
      front.replace('minutes: 5', 'minutes: 5\neditorAssistance: off'),
      /^lesson\.md:5: editorAssistance must be true or false/,
    ],
    [front.replace('minutes: 5', 'minutes: 5\naddons: [sea]'), /^lesson\.md:5: unknown add-on "sea"/],
    [front.replace('minutes: 5', 'minutes: 5\npaths: [sea]'), /^lesson\.md:5: unknown path "sea"/],
    [`${front}no steps`, /^lesson\.md:6: .*at least one step/],
    [`${front}## A\n- [ ] \`x\` a\n- [ ] \`x\` b\n`, /^lesson\.md:8: duplicate task ID x/],
    [
      `${front}## A\n- [ ] \`x\` a\n  - check: Pod web\n  - check: Pod/web a=\n`,
      /^lesson\.md:9: expected a value after =/,
    ],
    [`${front}## A\n### Quiz: b?\n- ( ) c\n- ( ) d\n`, /^lesson\.md:7: none of .* 2 choices is marked as right/],
    [`${front}## A\n### Quiz: b?\n- (x) c\n`, /^lesson\.md:7: this question has only one choice/],
    [`${front}## A\n### Quiz: b?\nText.\n- ( ) c\n- (x) d\n`, /^lesson\.md:7: a question needs choices/],
  ])('reports the line and cause of an error: %#', (source, message) => {
    expect(() => parseLesson(source)).toThrow(message);
  });
});

describe('Markdown variations', () => {
  const plain = `${front}## First step

Text.
### Quiz: Which one?
- ( ) This
- (x) That
> Because.
- [ ] \`ip\` Find the IP.
  - answer: IP address
  - check: Pod/api status.podIP = $answer | Try again.
  - hint: Use kubectl.

## Second step

More.
`;
  const stepsOf = (body: string) => parseLesson(front + body).steps;
  const content = (source: string) =>
    JSON.stringify(parseLesson(source), (key, value) => (key === 'line' ? undefined : value)).replaceAll('\u00a0', ' ');

  test.each<[string, RegExp, string]>([
    ['asterisks', /- /g, '* '],
    ['plus signs', /- /g, '+ '],
    ['numbered lists', /- /g, '1. '],
    ['numbers with parentheses', /^- /gm, '12) '],
    ['ticked tasks', /\[ \]/g, '[x]'],
    ['loose lists', /^ *[->] /gm, '\n$&'],
    ['indented lists', /^ *- /gm, '  $&'],
    ['tab indentation', /^ {2}/gm, '\t'],
    ['deep indentation', /^ {2}/gm, '\n        '],
    ['tabs after markers', /([-#\]]) /g, '$1\t'],
    ['setext headings', /^## (.*)/gm, '$1\n---'],
    ['closing hashes', /^(#+) .*/gm, '$& $1'],
    ['no-break spaces', / /g, '\u00a0'],
    ['trailing spaces', /\n/g, '  \n'],
    ['trailing comments', /^(## | +- ).*/gm, '$& <!-- review -->'],
    ['a comment between choices', /- \(x/g, '<!-- - ( ) Other -->\n$&'],
    ['a byte order mark', /^/, '\ufeff'],
    ['a leading blank line', /^/, '\n'],
    ['CRLF', /\n/g, '\r\n'],
  ])('accepts %s', (_, pattern, replacement) => {
    expect(content(plain.replace(pattern, replacement))).toBe(content(plain));
  });

  test.each([
    '````md\n```\n## No\n- [ ] `no` No\n```\n````',
    '~~~\n```\n## No\n~~~',
    '- ```\n  - [ ] `no` No\n  ```',
    '```inline``` code',
    '<!--\n## No\n\n- [ ] `no` No\n-->',
    '<!-- never closed',
    '<details>\nText\n</details>',
    'Text above a rule\n---',
    '1. Run:\n   ```\nls\n   ```',
    '```sh\nls\n```sh',
    '[a]: https://example.org\n[a]: https://example.com',
    '> - Quote\ncontinued',
  ])('treats %j as text and finds what follows', (text) => {
    const line = 7 + text.split('\n').length;
    expect(stepsOf(`## A\n${text}\n- [ ] \`yes\` Yes\n## B\n`)).toMatchObject([
      { blocks: [{ text }], tasks: [{ id: 'yes', line }] },
      { title: 'B', line: line + 1 },
    ]);
  });

  test('shows the introduction without changing question IDs', () => {
    const source = plain.replace('## First', '# Title\nWelcome.\n## First');
    const lesson = readFolder('a', new Map([['lesson.md', source]]));
    const { steps } = viewLesson(lesson, noProgress, { block: String, inline: String });
    expect(steps[0]?.blocks).toMatchObject([{ html: 'Welcome.' }, { html: 'Text.' }, { question: { id: '1.1' } }]);
  });

  test('finds a hint directly after an over-indented code block', () => {
    const [step] = stepsOf('## A\n- [ ] `a` A\n\nText\n\n    ```\n    - hint: No\n    ```\n    - hint: Yes\n');
    expect(step?.tasks[0]?.hints).toEqual(['Yes']);
  });

  test('collects link definitions', () => {
    expect(parseLesson(`${plain}\n[Docs]: https://kubernetes.io`).links['docs']?.href).toBe('https://kubernetes.io');
  });

  test('accepts unquoted colons in the front matter', () => {
    const source = plain.replace('title: T', 'title: Pods: the "basics"\npart: A # b: c\ngoals:\n\t- set replicas: 3');
    expect(parseLesson(source)).toMatchObject({ title: 'Pods: the "basics"', part: 'A', goals: ['set replicas: 3'] });
  });
});
