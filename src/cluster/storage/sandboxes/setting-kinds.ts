// Which of a sandbox's settings a file or backup carries. A key is "drydock/NAME" or "drydock/NAME/...".

import type { Settings } from './settings.ts';

/** Only in backups. */
const privateNames = ['pki', 'breakpoints'];

/** In neither. Among them are the reader's decisions on hosts, which content must not be able to bring. */
const localNames = ['hosts', 'election', 'clock', 'volumes', 'docker', 'etcd', 'dotfile-base', 'program-chosen'];

/** These change through mere use, so they do not make two versions of a sandbox differ. */
const volatileNames = [
  ...['seed', 'rewind', 'history', 'arriving', 'shared-note', 'guide-away', 'namespace', 'course'],
  ...['files', 'file-open', 'file-tabs', 'file-tree', 'applied', 'rendered-open'],
  ...['lesson-open', 'lesson-shown', 'lesson-last', 'lesson-files', 'exam-foreign', 'foreign', 'whatif-replay'],
];

export const nameOfSetting = (key: string): string => /^drydock\/(?<name>[^/]+)/.exec(key)?.groups?.['name'] ?? '';

export const isPrivate = (key: string): boolean => privateNames.includes(nameOfSetting(key));

export const isVolatile = (key: string): boolean => volatileNames.includes(nameOfSetting(key));

/** An unknown setting, as another release may write, travels with its sandbox. */
const isPortable = (key: string) => !['', ...privateNames, ...localNames].includes(nameOfSetting(key));

/** What a file or a copy carries: no keys, Docker hosts or external etcd. */
export const portableSettings = (settings: Settings): Settings =>
  Object.fromEntries(Object.entries(settings).filter(([key]) => isPortable(key)));
