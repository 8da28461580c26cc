// The laws in combine-progress.ts, over generated histories of three computers that run any release and revision.

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { allAnswers, combineProgress } from '../../cluster/storage/learner/combine-progress.ts';
import { type Answer, type Progress, readProgress } from '../../cluster/storage/learner/progress-record.ts';
import { readReport } from '../../cluster/storage/learner/work.ts';
import { isCorrect, shownAnswer } from './answers.ts';
import { writeProgress } from './progress-file.ts';
import { LessonRecord } from './record.ts';
import { requiredTasks } from './revisions.ts';
import { readStudent } from './student.ts';

const choices = [true, false, false].map((right) => ({ right, text: '' }));
const questions = [
  { id: '1.1', isOnly: true, ask: '', choices },
  { id: '2.1', isOnly: false, ask: '', choices },
];
const added: Record<string, number> = { c: 2, d: 3 };
const lesson = { id: 'lab', title: 'Lab', tasks: [['a', 'b', 'c', 'd']], added, questions };
/** "1.0" is the first question before text was added above it. */
const answerIds = ['1.0', '1.1', '2.1'];

const stored = (value: unknown) => readProgress(JSON.parse(JSON.stringify(value)));
const merge = (own: Progress, other: Progress) => stored(combineProgress(own, other));

/** What a release with this format keeps of a record. */
function inFormat(format: number, progress: Progress): Progress {
  const { otherAnswers: _, ...format4 } = progress;
  const { revision: _revision, firstAnswers: _first, ...format3 } = format4;
  const { sandbox: _sandbox, ...format2 } = format3;
  const { submitted: _submitted, format: _format, ...format1 } = format2;
  return stored([format1, { ...format2, format }, { ...format3, format }, format4][format - 1]);
}

function act(progress: Progress, action: (record: LessonRecord) => void): Progress {
  let result = progress;
  const isProgress = (key: string) => key.startsWith('lesson/');
  action(
    new LessonRecord(lesson.id, {
      recall: (key) => (isProgress(key) ? result : undefined),
      keep: (key, value) => {
        if (isProgress(key)) result = stored(value);
      },
    }),
  );
  return result;
}

const computer = fc.nat(2);
const time = fc.nat(1000);
const answer = fc.oneof({ weight: 4, arbitrary: fc.nat(2) }, fc.subarray([0, 1, 2], { minLength: 1 }));
const event = fc.oneof(
  { weight: 4, arbitrary: fc.record({ question: fc.constantFrom(...answerIds), answer }) },
  {
    weight: 4,
    arbitrary: fc.record({
      tasks: fc.subarray(['a', 'b', 'c', 'd'], { minLength: 1 }),
      revision: fc.integer({ min: 1, max: 3 }),
      isHelped: fc.boolean(),
      isRight: fc.constantFrom(true, true, false),
      time,
    }),
  },
  { weight: 2, arbitrary: fc.record({ from: computer }) },
  fc.record({ format: fc.integer({ min: 1, max: 4 }) }),
  fc.record({ enter: time }),
  fc.record({ reset: time }),
);

const records = fc.array(fc.tuple(computer, event), { maxLength: 30, size: 'max' }).map((history) => {
  const all = [0, 1, 2].map(() => readProgress({})) as [Progress, Progress, Progress];
  for (const [at, each] of history) {
    const own = all[at]!;
    if ('from' in each) all[at] = merge(own, all[each.from]!);
    else if ('format' in each) all[at] = inFormat(each.format, own);
    else if ('reset' in each) all[at] = readProgress({ started: true, began: each.reset });
    else
      all[at] = act(own, (record) => {
        if ('question' in each) return record.answer(each.question, each.answer);
        if ('enter' in each) return record.enter(each.enter);
        const tasks = each.tasks.filter((task) => (added[task] ?? 1) <= each.revision);
        const byTask = <T>(value: T) => Object.fromEntries(tasks.map((task) => [task, value]));
        record.update(({ helped, submitted, tries }) => ({
          helped: each.isHelped && each.isRight ? [...helped, ...tasks] : helped,
          submitted: { ...submitted, ...byTask(`${each.time}`) },
          tries: { ...tries, ...byTask(each.time) },
        }));
        if (each.isRight) record.pass(tasks, each.time, each.revision);
      });
  }
  return all;
});

const law = (name: string, check: (a: Progress, b: Progress, c: Progress) => void) =>
  test(name, () =>
    fc.assert(
      fc.property(records, (all) => check(...all)),
      { seed: 1, numRuns: 200 },
    ),
  );

const isFinished = (progress: Progress) =>
  requiredTasks(lesson, progress).every((task) => progress.passed.includes(task));
const answerSet = (progress: Progress) =>
  new Set(answerIds.flatMap((id) => allAnswers(progress, id).map((each) => JSON.stringify([id, each]))));

function reportedAnswers(progress: Progress): Record<string, Answer> {
  const lessons = [lesson as unknown as Parameters<typeof readStudent>[1][number]];
  const answers = { ...progress.answers, ...progress.firstAnswers };
  const answered = Object.fromEntries(Object.keys(answers).map((question, order) => [question, order]));
  const file = writeProgress('Ada', new Date(0), lessons, () => readReport({ answers, answered }));
  return readStudent(file, lessons).results[lesson.id]?.answers ?? {};
}

law('merging again, or with itself, changes nothing', (a, b, c) => {
  expect(merge(a, a)).toEqual(a);
  expect(merge(merge(a, b), b)).toEqual(merge(a, b));
  const all = merge(merge(a, b), c);
  expect(merge(all, b)).toEqual(all);
});

law('no pass is removed, invented or turned into "Show me", and each keeps its submitted text', (a, b) => {
  const merged = merge(a, b);
  expect(new Set(merged.passed)).toEqual(new Set([...a.passed, ...b.passed]));
  for (const task of merged.passed) {
    const { helped, submitted } = a.passed.includes(task) ? a : b;
    expect(merged.helped.includes(task)).toBe(helped.includes(task));
    // Format 1 has no texts.
    if (task in submitted) expect(merged.submitted[task]).toBe(submitted[task]);
  }
});

law('a finished lesson stays finished', (a, b) => {
  if (isFinished(a) || isFinished(b)) expect(isFinished(merge(a, b))).toBe(true);
});

law("the teacher sees the learner's own first answers, and predictions stay", (a, b) => {
  const merged = merge(a, b);
  expect(reportedAnswers(merged)).toEqual({ ...reportedAnswers(b), ...reportedAnswers(a) });
  for (const key of questions) {
    const prediction = (progress: Progress) => shownAnswer(progress, key, { kind: 'predict', choices });
    expect(prediction(merged)).toEqual(prediction(a) ?? prediction(b));
  }
});

law('no answer is lost, and a quiz is right if it is right in either record', (a, b) => {
  expect(answerSet(merge(a, b))).toEqual(new Set([...answerSet(a), ...answerSet(b)]));
  for (const key of questions) {
    const isRight = (progress: Progress) =>
      isCorrect(choices, shownAnswer(progress, key, { kind: 'quiz', choices }) ?? []);
    expect(isRight(merge(a, b))).toBe(isRight(a) || isRight(b));
  }
});

law('order and grouping do not matter to passes, answers and required tasks', (a, b, c) => {
  const outcome = (progress: Progress) => [
    new Set(progress.passed),
    answerSet(progress),
    requiredTasks(lesson, progress),
  ];
  expect(outcome(merge(a, b))).toEqual(outcome(merge(b, a)));
  expect(outcome(merge(merge(a, b), c))).toEqual(outcome(merge(a, merge(b, c))));
});

test('a correction becomes the latest answer', () => {
  const home = readProgress({ answers: { q: 1 } });
  const lab = act(home, (record) => record.answer('q', 0));
  expect(merge(home, lab)).toMatchObject({ answers: { q: 0 }, firstAnswers: { q: 1 } });
});
