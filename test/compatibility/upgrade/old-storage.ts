// Reads what the old release has stored: in localStorage up to 0.7, and in the learner's database from 0.8.

import type { Page } from 'puppeteer-core';
import { readRecords, readSettings } from '../../e2e/learner-database.ts';

/** What the current release must have too, in the form of its own records. */
export interface LearnerRecords {
  /** Without their IDs, which a restore may change. */
  examResults: object[];
  /** The settings that identify the learner. */
  identity: Record<string, unknown>;
}

export interface OldStorage {
  bashrc(page: Page): Promise<unknown>;
  sittings(page: Page): Promise<object[]>;
  learnerRecords(page: Page): Promise<LearnerRecords>;
}

const readAll = (page: Page): Promise<Record<string, string>> => page.evaluate(() => ({ ...localStorage }));

const valuesMatching = (all: Record<string, string>, pattern: RegExp): object[] =>
  Object.entries(all)
    .filter(([key]) => pattern.test(key))
    .map(([, text]) => JSON.parse(text));

export const inLocalStorage: OldStorage = {
  bashrc: async (page) => (await readAll(page))['drydock/dotfile/.bashrc'],
  sittings: async (page) => valuesMatching(await readAll(page), /\/exam-sitting$/),
  async learnerRecords(page) {
    const all = await readAll(page);
    const { code, key, name } = JSON.parse(all['drydock/class']!);
    const id = all['drydock/student-id'];
    return {
      examResults: valuesMatching(all, /^drydock\/exam-results\//),
      identity: { name, class: { code, key }, ...(id && { 'student-id': JSON.parse(id) }) },
    };
  },
};

export const inLearnerDatabase: OldStorage = {
  bashrc: async (page) => (await readRecords(page, 'settings'))['dotfile/.bashrc'],
  sittings: async (page) => (await readSettings<object>(page, 'exam-sitting')).map(([, sitting]) => sitting),
  async learnerRecords(page) {
    const settings = await readRecords(page, 'settings');
    return {
      examResults: Object.values(await readRecords(page, 'examResults')),
      identity: { name: settings['name'], class: settings['class'], 'student-id': settings['student-id'] },
    };
  },
};
