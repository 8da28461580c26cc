// Why a container could not be started: the reason that Pod.status shows as `waiting`, and when to try again.

export class StartError extends Error {
  /** "ErrImagePull", "CrashLoopBackOff", "CreateContainerConfigError". */
  readonly reason: string;
  /** Retry delay in cluster ms, or undefined for the default. */
  readonly retryAfter: number | undefined;

  /** Marks a repeat of the previous failure, which records no Event. */
  readonly repeated: boolean;

  constructor(reason: string, message: string, retryAfter?: number, repeated = false) {
    super(message);
    this.name = 'StartError';
    this.reason = reason;
    this.retryAfter = retryAfter;
    this.repeated = repeated;
  }
}

/** Records an Event about one container. */
export type ContainerEvents = (type: 'Normal' | 'Warning', reason: string, message: string) => void;
