// Portability warnings: they mark what works in Drydock but fails on a real cluster.

/** The reason of every such Warning Event. Its message says what a real cluster does, and how to fix it. */
export const portabilityReason = 'FailsOnRealCluster';

/** Events expire after an hour, so the warning is recorded again at this interval (ms) while its cause lasts. */
export const portabilityInterval = 20 * 60_000;

/** The wording of such a warning in a terminal. */
export const portabilityHint = (message: string): string => `Works here, but fails on a real cluster. ${message}`;

/** The reason of the kubelet's Normal Event for an image that was built or loaded here, and so is in no registry. */
export const localImageReason = 'LocalImage';
