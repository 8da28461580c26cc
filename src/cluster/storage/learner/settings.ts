// The learner's name, class membership and preferences.

import { isObject } from '../../../base/lib/is-object.ts';
import { put, records, watchStore } from './records.ts';

interface Membership {
  code: string;
  /** Identifies the learner's row on the board. */
  key: string;
}

const isText = (value: unknown): value is string => typeof value === 'string';
const isNumber = (value: unknown): value is number => Number.isFinite(value);
const isFlag = (value: unknown): value is boolean => typeof value === 'boolean';
const isTexts = (value: unknown): value is string[] => Array.isArray(value) && value.every(isText);
const isTextMap = (value: unknown): value is Record<string, string> =>
  isObject(value) && Object.values(value).every(isText);
const isMembership = (value: unknown): value is Membership =>
  isObject(value) && isText(value['code']) && isText(value['key']);

/** The type of each setting. A value may come from anyone's backup, so one of another type counts as missing. */
const types = {
  name: isText,
  /** Tells apart students with the same name. It is not a secret. */
  'student-id': isText,
  class: isMembership,
  /** The membership that ended last, so that joining again does not add a second row. */
  'class/former': isMembership,
  'lesson-path': isText,

  layout: isObject,
  zoom: isNumber,
  'vim-keys': isFlag,
  'picture-as-text': isFlag,
  'replay-speed': isNumber,
  'replay-known': isFlag,
  'exam-extra-time': (value: unknown): value is number | string => isNumber(value) || isText(value),
  'stepping-predict': isFlag,
  'stepping-every-step': isFlag,

  'shell-history': isTexts,
  'shell-aliases': isTextMap,
  'dotfile/.bashrc': isText,
  'dotfile/.vimrc': isText,

  /** The sandbox that a new tab opens. */
  'home-sandbox': isText,
  /** The sites whose notice was dismissed. */
  'earlier-sites': isTexts,
  /** A teacher's secret for the class board, and list of students' IDs. */
  board: isText,
  'gradebook-ids': isObject,
};

export type SettingName = keyof typeof types;
type Value<Name extends SettingName> = (typeof types)[Name] extends (value: unknown) => value is infer T ? T : never;

export const settingNames = Object.keys(types) as SettingName[];

/** No backup carries these: they mean nothing in another browser, or are other people's data. */
export const localSettings: readonly SettingName[] = ['home-sandbox', 'earlier-sites', 'board', 'gradebook-ids'];

export const isValidSetting = <Name extends SettingName>(name: Name, value: unknown): value is Value<Name> =>
  types[name](value);

export const learnerSettings = {
  get<Name extends SettingName>(name: Name): Value<Name> | undefined {
    const value = records.get('settings', name);
    return isValidSetting(name, value) ? value : undefined;
  },

  /** Undefined removes it. The value is copied, since IndexedDB cannot store Svelte's proxies. */
  set<Name extends SettingName>(name: Name, value: Value<Name> | undefined): void {
    records.write(put('settings', name, value === undefined ? undefined : JSON.parse(JSON.stringify(value))));
  },

  /** Calls back after a change by any tab, until the returned function is called. */
  watch: (name: SettingName, callback: (isOwn: boolean) => void): (() => void) =>
    watchStore('settings', (key, isOwn) => key === name && callback(isOwn)),
};
