// What the autoscaler of the knative-serving add-on reports about each Revision, for charts and diagnoses.
// This endpoint is Drydock's own; upstream exports similar figures as Prometheus metrics.

/** One decision. There is one every 2 s, except while a Revision is idle at zero pods: the last one then holds. */
export interface AutoscalerSample {
  /** Cluster time, in ms since the epoch. */
  time: number;
  /** Requests in flight, including queued ones, averaged over the last second. */
  inFlight: number;
  /** Averages of the scaling metric over the stable and the panic window. */
  stable: number;
  panic: number;
  /** Per pod, after applying the target utilization. */
  target: number;
  desired: number;
  ready: number;
  panicking: boolean;
}

/** Why a Revision does not have fewer pods. */
export interface ScaleDownBlocker {
  reason:
    | 'Traffic'
    | 'StableWindow'
    | 'PanicMode'
    | 'ScaleDownRate'
    | 'ScaleDownDelay'
    | 'ActivationScale'
    | 'MinScale'
    | 'InitialScale'
    | 'ScaleToZeroDisabled'
    | 'Activating'
    | 'RecentlyActivated'
    | 'GracePeriod'
    | 'RetentionPeriod'
    | 'ActivatorUnavailable'
    | 'NoMetrics'
    | 'AutoscalerRestarted';
  /** A lower-case clause: "min-scale is 2". */
  message: string;
  /** The cluster time at which it ends if no more requests arrive, where known. */
  until?: number;
}

export interface AutoscalerReport {
  namespace: string;
  revision: string;
  service?: string;
  metric: 'concurrency' | 'rps';
  /** In Proxy mode, requests pass through the activator. */
  mode: 'Proxy' | 'Serve';
  /** "34 concurrent requests / target 7 = 5 pods". Absent without metrics. */
  arithmetic?: string;
  /** The configured load per pod, and the part of it that the autoscaler aims for. */
  capacity: number;
  target: number;
  /** Why the desired pods differ from the result of `arithmetic`: "max-scale is 3". */
  adjustment?: string;
  /** Absent at zero pods. */
  blocker?: ScaleDownBlocker;
  /** The latest 300 decisions, oldest first. Lost when the autoscaler restarts. */
  history: AutoscalerSample[];
}

/**
 * The API server path that returns an `AutoscalerReport[]` for the matching Revisions of the KPA class. `since` limits
 * the history to samples after that time.
 */
export function autoscalerReportPath(filter: {
  namespace?: string;
  service?: string;
  revision?: string;
  since?: number;
}): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(filter)) if (value !== undefined) query.set(name, String(value));
  return `/api/v1/namespaces/knative-serving/services/autoscaler:8080/proxy/revisions?${query}`;
}
