import { expect, test } from 'vitest';
import { noWork } from '../../cluster/learner/work.ts';
import { lessonCatalog } from '../index.ts';
import { choiceOrder, isCorrect, tally } from './answers.ts';
import { classList } from './class-list.ts';
import { progressCsv } from './gradebook.ts';
import { writeProgress } from './progress-file.ts';
import { readStudent } from './student.ts';

const choices = [true, false, true, false].map((right) => ({ right }));

test('checkboxes must match exactly, and an old single answer keeps its meaning', () => {
  const graded = [[0, 2], [0], [0, 1, 2], 2, 1].map((selection) => isCorrect(choices, selection));
  expect(graded).toEqual([true, false, false, true, false]);
  expect(tally(choices, [[0, 2], [1, 3], 3, [0]])).toEqual({ correct: 1, popular: { count: 2, indexes: [3] } });
  expect(tally(choices, [[0]]).popular.indexes).toEqual([]);
});

test('the order is stable for a learner, and even across learners', () => {
  const texts = ['None of the above', 'a', 'b', 'c'];
  expect(choiceOrder(texts, 'x')).toEqual(choiceOrder(texts, 'x'));
  const orders = Array.from({ length: 600 }, (_, learner) => choiceOrder(texts, `${learner}Why?`).join(''));
  for (const order of ['1230', '1320', '2130', '2310', '3120', '3210'])
    expect(orders.filter((each) => each === order).length).toBeGreaterThan(70);
});

test('the teacher sees the first attempt, and ignores choices that do not exist', () => {
  const text = '---\ntitle: T\nsummary: S\nminutes: 1\n---\n## S\n### Quiz: Why?\n- (x) `a`\n- ( ) b\n- ( ) c\n';
  const { lessons } = lessonCatalog.read({ 'own/lesson.md': text });
  const student = (...attempts: number[]) => {
    const work = { ...noWork, answers: { '1.0': attempts.map((value, time) => ({ value, time })) } };
    return readStudent(
      writeProgress('A', new Date(0), lessons, () => work),
      lessons,
    );
  };
  const students = [student(1, 2, 0), student(0), student(7), student(0.5)];
  const rows = progressCsv(classList(students), lessons).trim().split('\r\n');
  expect(rows.map((row) => row.split(',').slice(9, 11))).toEqual([
    ['~own: right answers', '~own: answers'],
    ['0', 'Why? Wrong: b'],
    ['1', 'Why? Correct'],
    ['0', ''],
    ['0', ''],
  ]);
});
