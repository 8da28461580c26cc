// The released commits that have an upgrade scenario, oldest first.

export const releases = [
  { version: '0.3', commit: '471e030' },
  { version: '0.4', commit: '5b7677c' },
  { version: '0.5', commit: '5e35a364' },
  { version: '0.6', commit: 'a737a186' },
  { version: '0.6', commit: '6e5f1c1c' },
  { version: '0.7', commit: '775a5a03' },
  { version: '0.8', commit: '754a2b938' },
] as const;

export type ReleasedCommit = (typeof releases)[number]['commit'];
