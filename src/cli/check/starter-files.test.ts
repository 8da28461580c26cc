import { expect, test } from 'vitest';
import { readCourse } from '../course/read.ts';
import { workspace, writeFiles } from '../course/testing/workspace.ts';
import { starterFileWarnings } from './starter-files.ts';

/** Only nginx is available. */
function warnings(files: Record<string, string>): string[] {
  const { course, site } = workspace();
  writeFiles(course, { 'course.yaml': 'title: C\nfiles: ./labs\nimageMap: {shop: nginx}' });
  writeFiles(`${course}/labs`, files);
  const read = readCourse(course, site);
  const originOf = (image: string) => (image.startsWith('nginx') ? 'bundled' : undefined);
  const found = starterFileWarnings({ ...read, course: read.course! }, originOf);
  return found.map(({ file, line }) => `${file}:${line}`);
}

test('reports links and pictures that lead to no file', () => {
  const valid = '[a](../README.md#top) [b](/lab%201/) [c](#top) [d](http://localhost:8080) `[e](code.md)`';
  expect(warnings({ 'README.md': '', 'lab 1/a.md': `${valid}\n\n[f](nope.md)\n![g](nope.png)` })).toEqual([
    'lab 1/a.md:3',
    'lab 1/a.md:4',
  ]);
});

test('reports the images that are neither available nor built by students', () => {
  const compose = `services:
  db:
    image: mongo:7
  app: {image: "app:1", build: .}
  worker: {image: "app:1"}
  overridden: {image: api}
  mapped: {image: shop}
  tagged: {image: mine}
  variable: {image: "app:$TAG"}
  empty:`;
  const files = {
    'compose.yaml': compose,
    'compose.override.yaml': 'services: {overridden: {build: .}}',
    'README.md': 'Run `docker build -t mine .`, or write:\n\n    image: example',
    Dockerfile: 'FROM nginx AS base\nFROM base\nFROM golang:1.22',
    'invalid.yaml': 'services: [',
  };
  expect(warnings(files).sort()).toEqual(['Dockerfile:3', 'compose.yaml:3']);
});
