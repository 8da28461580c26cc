// Loads the page's course: the one that the site publishes, or else Drydock's own.

import { download } from '../../base/env/download.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { siteCourse } from '../../cluster/browser/site.ts';
import type { PublishedCourse } from './published.ts';

let loading: Promise<PublishedCourse> | undefined;

async function readCourse(response: Response): Promise<PublishedCourse> {
  const course = await response.json().catch(() => undefined);
  if (!course?.sections) throw new Error('the response is not a course');
  return course;
}

/** After a failure, the next call tries again. */
export async function loadCourse(): Promise<PublishedCourse> {
  if (!siteCourse) return (await import('./bundled.ts')).bundledCourse;
  const { url } = siteCourse;
  loading ??= download((get) => get(url).then(readCourse)).catch((cause) => {
    loading = undefined;
    throw new Error(`The course could not be downloaded (${messageOf(cause)}).`, { cause });
  });
  return loading;
}
