// Decides what a sandbox may use of the learner's. Other code asks these questions, and never reads the mark itself.
//
// A sandbox is foreign if its content came from someone else: a link, an opened file or an imported lesson. The mark is
// in its list entry, which no link or sandbox file can set.

import { courseClusterMark, othersWorkKey, type Sandbox } from '../../sandbox/kinds.ts';
import { readStored } from './settings.ts';

export const isForeign = ({ foreign }: Sandbox): boolean => foreign === true;

/**
 * Whether it may download packages, and whether the user may give it their kubectl, Docker hosts or an external etcd.
 * It gets each of those through an action in that sandbox, whose record no link, file or backup carries.
 */
export const mayUseLocalServer = ({ isolated, owner = '' }: Sandbox): boolean =>
  !isolated || owner.endsWith(courseClusterMark);

/** Whether it gets the user's kubectl context without being asked to, while no sandbox has it. */
export const takesFreeContext = (sandbox: Sandbox): boolean => !isForeign(sandbox);

/** Whether its files and settings may be used beside a real cluster. */
export const mayShowRealCluster = (sandbox: Sandbox): boolean => !isForeign(sandbox);

/** Whether it may get files from another sandbox unasked. Foreign ones would run with its rights. */
export const mayTakeFiles = (sandbox: Sandbox, from: Sandbox): boolean => isForeign(sandbox) || !isForeign(from);

/** Whether it needs the reader's approval (host-approvals.ts) to contact a host that is not listed. */
export const needsHostApproval = (sandbox: Sandbox): boolean => isForeign(sandbox) || Boolean(sandbox.loginNode);

/** Whether it shares the learner's history, aliases and dotfiles. An exam starts clean. */
export const getsLearnerProfile = (sandbox: Sandbox): boolean =>
  !isForeign(sandbox) && !sandbox.owner?.startsWith('exam/') && !sandbox.loginNode;

const isOthersWork = ({ id }: Sandbox) => readStored(othersWorkKey, false, id);

/** Whether its assignment programs are working copies of the learner's. In an imported lesson, the learner writes them. */
export const sharesPrograms = (sandbox: Sandbox): boolean => !isForeign(sandbox) || !isOthersWork(sandbox);

/** Whether the learner has agreed to a scenario's scripts and downloads there. Anyone's backup can claim to hold one. */
export const isAgreedScenario = (sandbox: Sandbox): boolean => Boolean(sandbox.loginNode) && !isOthersWork(sandbox);

/** Whether its dotfiles are run. Those of a scenario come from its scripts. */
export const mayRunDotfiles = (sandbox: Sandbox): boolean => !isForeign(sandbox) || isAgreedScenario(sandbox);
