// Annotations that give a pod on a hollow node simulated timing. Its containers then ignore their commands and images'
// programs: they start, serve and exit after these times. `whatif` sets them on its copies of pod templates.

/** Values are Go durations, such as "1.5s". */
export const timingAnnotations = {
  launchMs: 'hollow.drydock.dev/launch-time',
  startupMs: 'hollow.drydock.dev/startup-time',
  shutdownMs: 'hollow.drydock.dev/shutdown-time',
} as const;
