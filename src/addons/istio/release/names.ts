// What istioctl and the release's files share.

export const profiles = ['default', 'demo', 'minimal'] as const;

export const completionScript = '# This terminal completes istioctl by itself: press Tab.\n';

/** A line in the istioctl of a release that is older than 1.27, when native sidecars became the default. */
export const legacySidecarsMark = '# By default, this release injects the proxy as an ordinary container.\n';
