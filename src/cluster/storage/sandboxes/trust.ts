// Decides what a sandbox may use of the learner's. Other code asks these questions, and never reads the mark itself.
//
// A sandbox is foreign if its content came from someone else: a link, an opened file or an imported lesson. The mark is
// in its list entry, which no link or sandbox file can set.

import { courseClusterMark } from './kinds.ts';
import type { Sandbox } from './list.ts';

export const isForeign = ({ foreign }: Sandbox): boolean => foreign === true;

/** Whether it may use the local server: the bridge, Docker hosts, an external etcd and package downloads. */
export const mayUseLocalServer = ({ isolated, owner = '' }: Sandbox): boolean =>
  !isolated || owner.endsWith(courseClusterMark);

/** Whether it shares the learner's history, aliases and dotfiles. An exam starts clean. */
export const getsLearnerProfile = (sandbox: Sandbox): boolean =>
  !isForeign(sandbox) && !sandbox.owner?.startsWith('exam/') && !sandbox.loginNode;
