// Decides what a sandbox may use of the learner's. Other code asks these questions, and never reads the mark itself.
//
// A sandbox is foreign if its content came from someone else: a link, an opened file or an imported lesson. The mark is
// in its list entry, which no link or sandbox file can set.

import { settingPrefix } from '../stores.ts';
import { courseClusterMark, othersWorkKey } from './kinds.ts';
import type { Sandbox } from './list.ts';
import { readSetting } from './settings.ts';

export const isForeign = ({ foreign }: Sandbox): boolean => foreign === true;

/** Whether it may use the local server: the bridge, Docker hosts, an external etcd and package downloads. */
export const mayUseLocalServer = ({ isolated, owner = '' }: Sandbox): boolean =>
  !isolated || owner.endsWith(courseClusterMark);

/** Whether it needs the reader's approval (host-approvals.ts) to contact a host that is not listed. */
export const needsHostApproval = (sandbox: Sandbox): boolean => isForeign(sandbox) || Boolean(sandbox.loginNode);

/** Whether it shares the learner's history, aliases and dotfiles. An exam starts clean. */
export const getsLearnerProfile = (sandbox: Sandbox): boolean =>
  !isForeign(sandbox) && !sandbox.owner?.startsWith('exam/') && !sandbox.loginNode;

/** Whether its dotfiles are run. Those of a scenario come from the scripts that the learner has agreed to run there. */
export function mayRunDotfiles(sandbox: Sandbox): boolean {
  const isAgreedScenario = Boolean(sandbox.loginNode) && !readSetting(settingPrefix + othersWorkKey, sandbox.id);
  return !isForeign(sandbox) || isAgreedScenario;
}
