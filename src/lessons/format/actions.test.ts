import { expect, test } from 'vitest';
import { actionsByStep, parseActions } from './actions.ts';
import { parseLesson } from './format.ts';

const read = (text: string) => parseActions({ name: 'steps.txt', text });

test('parses commands, waits and process faults', () => {
  const text = [
    '# why',
    'kubectl apply -f a.yaml',
    '',
    'wait done',
    'until seen kubectl label pod a b=c',
    "sh kubectl get pods -o name | xargs  -I{} kubectl label {} 'a=b'",
    'until seen sh echo  a',
    'fails done not called "bash"',
    'kill leader',
    'start etcd-1',
    'cut node-1',
    'heal node-1',
    'pass 60',
    'pause',
    'step 3',
    'resume',
  ].join('\r\n');
  const actions = read(text);
  expect(actions.map(({ operation }) => operation)).toEqual([
    { run: ['apply', '-f', 'a.yaml'] },
    { wait: 'done' },
    { run: ['label', 'pod', 'a', 'b=c'], until: 'seen' },
    { shell: "kubectl get pods -o name | xargs  -I{} kubectl label {} 'a=b'" },
    { shell: 'echo  a', until: 'seen' },
    { fails: 'done', message: 'not called "bash"' },
    { kill: 'leader' },
    { start: 'etcd-1' },
    { cut: 'node-1' },
    { heal: 'node-1' },
    { pass: 60 },
    { pause: true },
    { step: 3 },
    { resume: true },
  ]);
  expect(actions[0]).toMatchObject({ why: 'why', text: 'kubectl apply -f a.yaml', line: 2 });
});

test.each(['rm -rf /', 'wait', 'pass soon', 'step 0', 'until done', 'kill a b'])('reports the line of "%s"', (line) => {
  expect(() => read(`kubectl version\n${line}`)).toThrow(/^steps\.txt:2: expected "kubectl \.\.\."/);
});

test('actions belong to the step whose task they wait for next', () => {
  const lesson = parseLesson(
    '---\ntitle: T\nsummary: S\nminutes: 5\n---\n## A\n- [ ] `a` a\n- [ ] `b` b\n## Text\n## C\n- [ ] `c` c\n',
  );
  const textsByStep = (text: string) =>
    actionsByStep(lesson, read(text)).map((step) => step.map(({ text: each }) => each));
  expect(textsByStep('kill x\nwait a\nkill y\nwait b\nkill z\nwait c\nkill last')).toEqual([
    ['kill x', 'wait a', 'kill y', 'wait b'],
    [],
    ['kill z', 'wait c', 'kill last'],
  ]);
  expect(() => textsByStep('wait d')).toThrow('steps.txt:1: there is no task d');
  expect(() => textsByStep('wait c\nwait a')).toThrow('steps.txt:2: a belongs to step 1, and step 3 came before');
});

test('an edit belongs to the next action, and stays in the home directory', () => {
  const actions = read('edit app/web.yaml v2.yaml\n# why\nkubectl apply -f app\nkubectl get pods');
  expect(actions.map(({ edits }) => edits)).toEqual([{ 'app/web.yaml': 'v2.yaml' }, {}]);
  for (const text of ['edit web.yaml', 'edit a b c', 'edit ../a b', 'edit /etc/a b', 'edit .bashrc b'])
    expect(() => read(text)).toThrow('steps.txt:1: expected "edit FILE VERSION"');
});
