// Loads the page's course: the one that the site publishes, or else Drydock's own.

import { siteCourse } from '../../cluster/storage/course.ts';
import { messageOf } from '../../lib/errors.ts';
import type { PublishedCourse } from './published.ts';

let loading: Promise<PublishedCourse> | undefined;

async function download(url: string): Promise<PublishedCourse> {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  // Some hosts respond with index.html for a missing file.
  const course = await response.json().catch(() => undefined);
  if (!course?.sections) throw new Error('the response is not a course');
  return course;
}

/** After a failure, the next call tries again. */
export async function loadCourse(): Promise<PublishedCourse> {
  if (!siteCourse) return (await import('./bundled.ts')).bundledCourse;
  loading ??= download(siteCourse.url).catch((cause) => {
    loading = undefined;
    throw new Error(`The course could not be downloaded (${messageOf(cause)}).`, { cause });
  });
  return loading;
}
