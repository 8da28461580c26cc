// Annotations that give a pod on a hollow node simulated timing. Its containers then ignore their commands and images'
// programs: they start, serve and exit after these times. `whatif` sets them on its copies of pod templates.

/** Values are Go durations, such as "1.5s". */
export const timingAnnotations = {
  launchMs: 'hollow.drydock.dev/launch-time',
  startupMs: 'hollow.drydock.dev/startup-time',
  shutdownMs: 'hollow.drydock.dev/shutdown-time',
} as const;

/** The pod's containers exit with 0 after this duration. They pass their probes, but serve no requests. */
export const runTimeAnnotation = 'hollow.drydock.dev/run-time';

export const hasRunTime = ({ metadata }: { metadata: { annotations?: Record<string, string> } }): boolean =>
  metadata.annotations?.[runTimeAnnotation] !== undefined;

/** If it is "true", such a pod allows every AdmissionReview while it serves, on any port. */
export const webhookAnnotation = 'hollow.drydock.dev/admission-webhook';
