import { expect, test } from 'vitest';
import { drawOf, readDraw } from './draw.ts';
import { createPaper, type PaperTask } from './paper.ts';
import { solutionOf } from './solution.ts';
import { readTemplate } from './template.ts';

function template(id: string, vary: string, name = '@{app}', minutes = 3) {
  const front = `title: Scale\nsummary: S\nminutes: ${minutes}\ndomains: {ckad: deployment}\nrevisit: probes\nvary: ${vary}`;
  const task = `## Task\nScale ${name}.\n- [ ] \`scaled\` It is scaled.\n  - check: Deployment/${name} in @{ns}`;
  const files = { 'lesson.md': `---\n${front}\n---\n${task}\n`, 'solution/steps.txt': `kubectl scale deploy ${name}` };
  return readTemplate(id, new Map(Object.entries(files)));
}

const seen = (tasks: PaperTask[]) =>
  tasks.map((task) => {
    const { text, namespace, domain, weight, template, lesson } = task;
    const checks = lesson.steps[0]?.tasks[0]?.conditions.map((each) => each.text);
    return { text, namespace, domain, weight, checks, solution: solutionOf(task), revisit: template.revisit };
  });

/** As the sandbox's setting gives it back. */
const storedDraw = (tasks: PaperTask[]): unknown => JSON.parse(JSON.stringify(drawOf(tasks)));

const original = '{app: [orders, billing, search]}';
const other = template('other', original);

test.each([
  ['an added value', '{app: [orders, billing, search, cart]}'],
  ['a removed value', '{app: [orders, search]}'],
  ['reordered values', '{app: [search, orders, billing]}'],
])('a sitting keeps its variation after %s', (_, vary) => {
  const [before, after] = [template('scale', original), template('scale', vary, '@{app}', 9)];
  for (let seed = 0; seed < 40; seed++) {
    const paper = createPaper([before, other], 'ckad', `${seed}`);
    expect(seen(readDraw(storedDraw(paper), [other, after], 'ckad', `${seed}`))).toEqual(seen(paper));
  }
});

test.each(['course.scale', '~scale'])('a sitting keeps the task %s after it is rewritten or removed', (id) => {
  const paper = createPaper([template(id, original)], 'ckad', 's');
  const rewritten = template(id, '{app: [cart], tier: [web]}', '@{app}-@{tier}');
  for (const bank of [[rewritten], []])
    expect(seen(readDraw(storedDraw(paper), bank, 'ckad', 's'))).toEqual(seen(paper));
});

test('a bundled task gets a value for a variable that a later release adds', () => {
  const draw = storedDraw(createPaper([template('scale', '{app: [cart]}')], 'ckad', 's'));
  const later = template('scale', '{app: [orders], tier: [web]}', '@{app}-@{tier}');
  expect(readDraw(draw, [later], 'ckad', 's')[0]?.text).toBe('Scale cart-web.');
  expect(() => readDraw(draw, [], 'ckad', 's')).toThrow('scale is not in this release');
});

test.each([[''], [{}], [[null]], [[{ id: 'other', namespace: 'a', domain: 'd', weight: 1, values: { app: 1 } }]]])(
  'reports the damaged draw %j',
  (draw) => expect(() => readDraw(draw, [other], 'ckad', 's')).toThrow('damaged'),
);

test("a course's task keeps its language after a reload", () => {
  const task = { ...template('course.scale', original), language: { lang: 'de', dir: 'ltr' } as const };
  const [reloaded] = readDraw(storedDraw(createPaper([task], 'ckad', 's')), [task], 'ckad', 's');
  expect(reloaded?.template.language).toEqual(task.language);
});
