import { expect, test } from 'vitest';
import { columnOfTarget, defaultTarget, defaultTarget as moodle, type Target, targetOfColumn } from './target.ts';

const canvas: Target = { ...moodle, lms: 'canvas' };
const canvasOwn: Target = { ...canvas, canvasField: 'ID' };
const canvasHeaders = ['Student', 'ID', 'SIS User ID', 'SIS Login ID', 'Section'];
const moodleHeaders = ['First name', 'Last name', 'ID number', 'Email address'];

test('a column of an LMS export names its kind of ID', () => {
  expect(targetOfColumn(canvasHeaders, 1, moodle)).toEqual(canvasOwn);
  expect(targetOfColumn(moodleHeaders, 3, moodle)).toEqual({ ...moodle, moodleField: 'Email address' });
  expect(columnOfTarget(canvasHeaders, canvas)).toBe(2);
  expect(columnOfTarget(moodleHeaders, moodle)).toBe(2);
});

test("another LMS's export has no column for the target", () => {
  expect(columnOfTarget(moodleHeaders, canvas)).toBeUndefined();
  expect(columnOfTarget(canvasHeaders, moodle)).toBeUndefined();
});

test("the ID column of a teacher's own list is not taken for Canvas's own IDs", () => {
  expect(targetOfColumn(['Name', 'ID'], 1, canvas)).toBeUndefined();
  expect(columnOfTarget(['Name', 'ID'], canvasOwn)).toBeUndefined();
});

test('a header may have any case, and a Canvas gradebook may lack the SIS columns', () => {
  expect(columnOfTarget(['Name', 'ID Number'], defaultTarget)).toBe(1);
  expect(targetOfColumn(['Student', 'ID', 'Section'], 1, defaultTarget)).toMatchObject({ canvasField: 'ID' });
});
