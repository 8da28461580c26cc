import { expect, test } from 'vitest';
import { parseLesson } from '../format/format.ts';
import { stepLinks } from './step-links.ts';

const stepsOf = (headings: string[]) =>
  parseLesson(`---\ntitle: T\nsummary: S\nminutes: 1\n---\n${headings.map((text) => `## ${text}\n`).join('')}`).steps;
const linksOf = (id: string, ...headings: string[]) =>
  stepLinks({ id, steps: stepsOf(headings) }).map(({ name, number }) => `${number} ${name}`);
const added = (revision: number) => `<!-- added in revision ${revision} -->`;

test('any heading gives a unique name that is not a number', () => {
  expect(linksOf('~a', "A pod's `/etc/hosts`?", 'U\u0308bung', '部署', '3.', '⚠️', 'Übung').join()).toBe(
    '1 a-pods-etc-hosts,2 übung,3 部署,4 step-3,5 step,6 übung-2',
  );
});

test.each([`<!-- name: old --> ${added(2)}`, `${added(2)} <!--Name: Old-->`])('a heading may end with %s', (marks) => {
  expect(stepsOf([`New ${marks}`])).toMatchObject([{ title: 'New', revision: 2 }]);
  expect(linksOf('~a', 'Old', `New ${marks}`)).toEqual(['1 old-2', '2 old']);
});

test('a step inserted into a bundled lesson takes no name or number from another', () => {
  expect(linksOf('probes', `A ${added(2)}`, 'A')).toEqual(['2 a-2', '1 a']);
  expect(linksOf('scheduling', `A ${added(3)}`, `B ${added(2)}`, 'C')).toEqual(['3 a', '1 b', '2 c']);
});

test("a teacher's steps are numbered by position", () => {
  expect(linksOf('~a', `A ${added(2)}`, 'B')).toEqual(['1 a', '2 b']);
});
