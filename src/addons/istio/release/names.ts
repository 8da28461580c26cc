// What istioctl and the release's files share.

export const profiles = ['default', 'demo', 'minimal'] as const;

export const completionScript = '# This terminal completes istioctl by itself: press Tab.\n';
