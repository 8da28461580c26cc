// A sandbox is one of a learner's saved workspaces: a cluster with its configuration, data and files. It has nothing to
// do with the CRI's pod sandbox, or with the one that isolates users' programs (user-code/sandbox/).
//
// This file has a sandbox's list entry, and what tells the sandboxes of lessons from the learner's own.

export interface Sandbox {
  /** Also its cluster's `config.name`. */
  id: string;
  title: string;
  created: number;
  opened: number;
  /** What ?cluster=SLOT names: a preset, a lesson or a Docker cluster. Of several in one slot, the last opened is meant. */
  slot?: string | undefined;
  /** Identifies the lesson that it was created for. */
  owner?: string | undefined;
  /** In a scenario, the node on which terminals and scripts run. */
  loginNode?: string | undefined;
  /** Made for a lesson or preset, or copied from such a sandbox. A new tab never opens it by default. */
  isolated?: boolean | undefined;
  /** Opened from the file of a lesson's sandbox. A new tab never opens it by default either. */
  fromLesson?: boolean | undefined;
  /** Its content came from someone else. Read it through trust.ts. */
  foreign?: boolean | undefined;
  /** The page may replace it without asking, and says so. No other sandbox is ever replaced. */
  disposable?: boolean | undefined;
  /** The digest of the link or set-aside file that it was made from. */
  source?: string | undefined;
  /** The sandbox that this tab showed when this one was opened. */
  previous?: string | undefined;
}

/** The slot that the sandboxes of all lessons and exams share. */
export const lessonSlot = 'lesson';

/** Ends the owner of a lesson that does not choose its cluster. Other lessons' owners end with a digest. */
export const courseClusterMark = '@course';

/** A sandbox's setting: the learner has not called it their own work, so its solved tasks earn them nothing. */
export const othersWorkKey = 'foreign';

/** The owner of a sandbox whose imported lesson was removed. It matches no lesson. */
export const removedLessonOwner = '~@removed';

/** Whether it was created for a lesson. A duplicate or fork has an owner but no slot: it is the learner's own. */
export const isLessonSandbox = ({ slot, owner }: Pick<Sandbox, 'slot' | 'owner'>): boolean =>
  slot === lessonSlot && owner !== undefined && !owner.startsWith('exam/');

/** The slot that the replays of `whatif` share. A duplicate or fork of one has no slot: it is the learner's own. */
export const replaySlot = 'replay';

const dockerSlotPrefix = 'docker-';

/** The slot of the sandbox that shows a cluster from `drydock up`. */
export const dockerSlotOf = (cluster: string): string => dockerSlotPrefix + cluster;

/** The ID of the cluster from `drydock up` that a sandbox is for, if any. A copy has no slot, and so has Linux nodes. */
export const dockerClusterOf = ({ slot }: Pick<Sandbox, 'slot'>): string | undefined =>
  slot && /^docker-[\da-f]{12}$/.test(slot) ? slot.slice(dockerSlotPrefix.length) : undefined;
