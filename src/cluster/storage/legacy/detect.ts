// Recognizes what releases up to 0.7 stored in a browser. Only this file of the folder is loaded without need.

import { attempt } from '../../../base/lib/errors.ts';

const oldKey = /^(drydock\/(?!layout$)|drydock-(clusters\/|sandbox$|migrated$)|(sandbox|separate)-[^/]+\/drydock\/)/;
const oldDatabase = /^drydock-(learner\/|aside$|data\/[^/]+\/commit$)/;

/** `prefix` is the site's. */
export const isOldKey = (name: string, prefix: string): boolean =>
  name.startsWith(prefix) && oldKey.test(name.slice(prefix.length));

export const isOldDatabase = (name: string, prefix: string): boolean =>
  name.startsWith(prefix) && oldDatabase.test(name.slice(prefix.length));

export const localKeys = (): string[] => attempt(() => Object.keys(localStorage)) ?? [];

/** The preferences and the keys for the local server had no site's prefix. */
const sharedKey =
  /^drydock\/(layout|zoom|vim-keys|picture-as-text|replay-(speed|known)|exam-extra-time|stepping-(predict|every-step)|bridge(\/up)?|window|docker\/cluster)$/;

export const isSharedKey = (name: string): boolean => sharedKey.test(name);

/** Whether a site has work in localStorage, besides what all sites shared. */
export const hasOldKeys = (prefix: string): boolean =>
  localKeys().some((name) => !isSharedKey(name) && isOldKey(name, prefix));
