// The laws of the record of work, over generated histories of three computers with wrong clocks and any revision.

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type LessonProgress, mergeLesson, noProgress, recordOfWork } from '../../cluster/learner/progress.ts';
import { readLessonProgress } from '../../cluster/learner/read-progress.ts';
import { mergeWork } from '../../cluster/learner/work.ts';
import { readReport, reportOf } from '../../cluster/learner/work-report.ts';
import { memoryRecords } from '../testing/record-host.ts';
import { LessonRecord } from './record.ts';
import { requiredTasks } from './revisions.ts';

const tasks = ['a', 'b', 'c', 'd'];
const lesson = { tasks: [tasks], added: { c: 2, d: 3 } };

const computer = fc.nat(2);
const someTasks = fc.subarray(tasks, { minLength: 1 });
const action = fc.oneof(
  fc.record({ question: fc.constantFrom('1.0', '2.1'), answer: fc.oneof(fc.nat(2), fc.subarray([0, 1, 2])) }),
  { weight: 2, arbitrary: fc.record({ pass: someTasks, revision: fc.integer({ min: 1, max: 3 }) }) },
  fc.record({ show: someTasks }),
  fc.record({ submit: fc.constantFrom('x', 'y'), tries: someTasks }),
  fc.record({ step: fc.nat(3) }),
  fc.record({ reset: fc.constant(true) }),
  fc.record({ bringBack: fc.constant(true) }),
  fc.record({ restoreFrom: computer }),
);
const event = fc.record({ computer, sandbox: fc.constantFrom('one', 'two'), time: fc.nat(50), action });
const history = fc.array(event, { maxLength: 30, size: 'max' });
type History = typeof history extends fc.Arbitrary<infer T> ? T : never;

/** As it arrives in a backup. */
const transferred = (progress: LessonProgress) => readLessonProgress(JSON.parse(JSON.stringify(progress)));

function play(events: History, onChange?: (before: LessonProgress, after: LessonProgress, isLocal: boolean) => void) {
  const computers = [memoryRecords(), memoryRecords(), memoryRecords()];
  const stored = (at: number) => computers[at]!.progress.get('lab');
  for (const { computer, sandbox, time, action } of events) {
    const before = stored(computer);
    const host = { ...computers[computer]!.hostIn(sandbox), now: () => time };
    const record = new LessonRecord('lab', host);
    if ('restoreFrom' in action) host.progress.add('lab', transferred(stored(action.restoreFrom)));
    else record.enter();
    if ('question' in action) record.answer(action.question, action.answer);
    if ('pass' in action) record.pass(action.pass, action.revision);
    if ('show' in action) record.markShown(action.show);
    if ('submit' in action) record.submit('a', action.submit);
    if ('tries' in action) record.countTries(action.tries);
    if ('step' in action) record.goTo(action.step);
    if ('reset' in action) record.beginAttempt(noProgress);
    if ('bringBack' in action) record.makeCurrent();
    onChange?.(before, stored(computer), !('restoreFrom' in action));
  }
  return [stored(0), stored(1), stored(2)] as const;
}

const forAll = (check: (events: History) => void) => fc.assert(fc.property(history, check), { numRuns: 300 });

test('the merge is commutative, associative and idempotent', () =>
  forAll((events) => {
    const [a, b, c] = play(events);
    expect(mergeLesson(a, b)).toEqual(mergeLesson(b, a));
    expect(mergeLesson(mergeLesson(a, b), c)).toEqual(mergeLesson(a, mergeLesson(b, c)));
    expect(mergeLesson(a, a)).toEqual(a);
    expect(transferred(a)).toEqual(a);
  }));

test('merging progress files gives what the learner would hand in after merging backups', () =>
  forAll((events) => {
    const [a, b] = play(events);
    const fileOf = (progress: LessonProgress) =>
      readReport(JSON.parse(JSON.stringify(reportOf(recordOfWork(progress)))));
    expect(reportOf(mergeWork(fileOf(a), fileOf(b)))).toEqual(reportOf(recordOfWork(mergeLesson(a, b))));
  }));

test('no action or merge lowers a grade, and none on one computer changes a first answer', () =>
  forAll((events) => {
    play(events, (earlier, later, isLocal) => {
      const [before, after] = [reportOf(recordOfWork(earlier)), reportOf(recordOfWork(later))];
      const unaided = ({ passed, helped }: typeof before) => passed.filter((task) => !helped.includes(task));
      const grade = (work: typeof before) => work.passed.length / requiredTasks(lesson, work).length;
      expect(after.passed).toEqual(expect.arrayContaining(before.passed));
      expect(unaided(after)).toEqual(expect.arrayContaining(unaided(before)));
      expect(grade(after)).toBeGreaterThanOrEqual(grade(before));
      if (isLocal) expect(after.answers).toMatchObject(before.answers);
    });
  }));

test('practising again does not lengthen the time that a lesson took', () => {
  const records = memoryRecords();
  const first = new LessonRecord('lab', records.hostIn('one'));
  first.enter();
  first.pass(['a']);
  const second = new LessonRecord('lab', records.hostIn('two'));
  second.beginAttempt(noProgress);
  second.enter();
  second.pass(['a']);
  const { began, ended } = first.progress;
  expect(recordOfWork(records.progress.get('lab'))).toMatchObject({ began, ended });
  expect(second.progress.lastPass).toBeGreaterThan(second.progress.began);
});

test.each(['in another sandbox', 'after a reset'])('a solution that was only read counts %s', (where) => {
  const records = memoryRecords();
  const helped = () => recordOfWork(records.progress.get('lab')).helped;
  new LessonRecord('lab', records.hostIn('one')).markShown(['a']);
  const second = new LessonRecord('lab', records.hostIn('two'));
  if (where === 'after a reset') second.beginAttempt(noProgress);
  second.pass(['a', 'b']);
  expect(helped()).toEqual(['a']);
  const third = new LessonRecord('lab', records.hostIn('three'));
  third.beginAttempt(noProgress);
  third.pass(['a']);
  expect(helped()).toEqual([]);
});
