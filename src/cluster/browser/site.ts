// The course that this site publishes, as named in its index.html, and whose stored data this tab uses.
// A course's key is its path and ID, such as "/cloud/autumn". All plain sites at an origin have the key ''.

import { attempt } from '../../base/lib/errors.ts';

const meta = globalThis.document?.querySelector?.<HTMLMetaElement>('meta[name="drydock-course"]');
const path = attempt(() => new URL('./', document.baseURI).pathname);

export const ownSiteKey = meta ? `${path}${meta.dataset['id']}` : '';

/** In sessionStorage: the key of another site whose work the learner has opened in this tab. */
export const otherSiteSetting = `drydock-other-site${path}`;

export const siteKey = attempt(() => sessionStorage.getItem(otherSiteSetting)) ?? ownSiteKey;

export const showsOtherSite = siteKey !== ownSiteKey;

/** `url` is that of its JSON file. Another site's work opens without the course, which would add its files to it. */
export const siteCourse = meta && !showsOtherSite ? { url: new URL(meta.content, document.baseURI).href } : undefined;

/** The course's title as index.html has it, before the page changes it. */
export const courseTitle = siteCourse && document.title;

export const prefixOfSite = (key: string): string => key && `drydock-course/${encodeURIComponent(key)}/`;

/** Begins the keys and database names that a sandbox's ID does not make unique. Always '' in a worker. */
export const sitePrefix = prefixOfSite(siteKey);

/** Matches the prefix of any course, and captures its encoded key. */
export const coursePrefix = /^drydock-course\/([^/]+)\//;

/** Begins the IDs of a course's own lessons and exam tasks. */
export const ownIdPrefix = 'course.';
