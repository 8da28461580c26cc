// Tells the sandboxes of lessons from the learner's own, by their list entries.

import type { Sandbox } from './list.ts';

/** The slot that the sandboxes of all lessons and exams share. */
export const lessonSlot = 'lesson';

/** Ends the owner of a lesson that does not choose its cluster. Other lessons' owners end with a digest. */
export const courseClusterMark = '@course';

/** Whether it was created for a lesson. A duplicate or fork has an owner but no slot: it is the learner's own. */
export const isLessonSandbox = ({ slot, owner }: Pick<Sandbox, 'slot' | 'owner'>): boolean =>
  slot === lessonSlot && owner !== undefined && !owner.startsWith('exam/');

/** Whether it may use the local server: the bridge, Docker hosts, an external etcd and package downloads. */
export function mayUseLocalServer({ isolated, owner, loginNode }: Sandbox): boolean {
  const hasCourseCluster = owner?.endsWith(courseClusterMark) === true && !loginNode;
  return !isolated || hasCourseCluster;
}
