// What a member reports when it cannot use its disk, or the data on it.

export interface Damage {
  /** 'waiting': for a quorum to admit it under a new ID. 'no quorum': the others cannot; see ./recovery.ts. */
  state: 'waiting' | 'no quorum' | 'rejoined';
  /** The file, and what is wrong at which offset. */
  problem: string;
  /** Where the damaged data was moved. */
  movedTo?: string;
}

export function describeDamage({ state, problem, movedTo }: Damage): string {
  const outcome = {
    waiting: 'Waiting for a quorum of healthy members.',
    'no quorum': 'There is no quorum of healthy members.',
    rejoined: 'Rejoined as a new member, with the data of the healthy quorum.',
  };
  return `${problem}. ${outcome[state]}${movedTo ? ` The damaged data was moved to ${movedTo}.` : ''}`;
}

/** Describes the argument of `onDiskFull`. */
export const describeDiskSpace = (error: string | undefined): string =>
  error ? `${error}. It accepts no writes until space is freed.` : 'the disk has space again';
