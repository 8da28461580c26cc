// An object's summary in the cluster view. Add-ons provide these for their own kinds.

export interface Chip {
  /** "Deployment default/web". */
  key: string;
  kind: string;
  /** The kind, as kubectl abbreviates it: "deploy". */
  short: string;
  namespace: string | undefined;
  name: string;
  /** A short status, such as "2/2" or "10.96.0.7:80". */
  note: string;
  /** 'short': below the desired state. 'failed': will not recover by itself. */
  tone: 'plain' | 'good' | 'short' | 'failed';
  /** Keys of the pods that it owns or selects, or that use it. */
  pods: readonly string[];
}
