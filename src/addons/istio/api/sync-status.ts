// What each istiod pod reports about its connected proxies, as a JSON array on its monitoring port.

export const syncStatusPath = '/debug/syncz';

export interface SyncStatus {
  /** "pod.namespace" */
  proxy: string;
  type: 'sidecar' | 'router';
  /** STALE: the proxy has not acknowledged its current configuration. */
  status: 'SYNCED' | 'STALE' | 'ERROR';
  error?: string;
  /** When its configuration last changed, in milliseconds since the epoch. */
  pushedAt: number;
}
