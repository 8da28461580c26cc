import { expect, test } from 'vitest';
import { noProgress } from '../../cluster/learner/progress.ts';
import { viewLesson } from '../render/view.ts';
import { readOwnLesson } from './contents.ts';
import { parseCourse } from './format.ts';
import { type PublishedCourse, publishCourse } from './published.ts';

const parse = (tag: string) => parseCourse(`title: Cloud\nlanguage: ${tag}`);

test.each([
  ['de', 'de', 'ltr'],
  ['no', 'no', 'ltr'],
  ['PT-br', 'pt-BR', 'ltr'],
  ['zh-Hant', 'zh-Hant', 'ltr'],
  ['ar', 'ar', 'rtl'],
  ['he-IL', 'he-IL', 'rtl'],
  ['ckb', 'ckb', 'rtl'],
  ['pa', 'pa', 'ltr'],
  ['pa-PK', 'pa-PK', 'rtl'],
  ['ug-Latn', 'ug-Latn', 'ltr'],
])('language: %s is %s, %s', (tag, lang, dir) => {
  expect(parse(tag)).toMatchObject({ course: { language: { lang, dir } }, errors: [] });
});

test.each(['German', 'pt_BR', 'jp', 'de, en', 'de"><b', 'und'])('language: %s is an error', (tag) => {
  const problem = `language must be the BCP 47 tag of a language, such as de, pt-BR or zh-Hant, not "${tag}"`;
  expect(parse(tag).errors).toMatchObject([{ line: 2, problem }]);
});

function publish(yaml: string): PublishedCourse {
  const ownLessons = { 'course.web': { 'lesson.md': '---\ntitle: T\nsummary: S\nminutes: 5\n---\n## Step\nText' } };
  return JSON.parse(JSON.stringify(publishCourse(parseCourse(yaml).course!, { ownLessons })));
}

function languageOfLesson(course: PublishedCourse) {
  const renderer = { block: String, inline: String };
  return viewLesson(readOwnLesson(course, 'course.web'), noProgress, renderer).language;
}

test("a course's own lessons have its language", () => {
  expect(languageOfLesson(publish('title: Cloud\nlanguage: fa'))).toEqual({ lang: 'fa', dir: 'rtl' });
});

test('a course without a language is published as by earlier releases, and its lessons have none', () => {
  const course = publish('title: Cloud');
  expect(course).not.toHaveProperty('language');
  expect(languageOfLesson(course)).toBeUndefined();
});
