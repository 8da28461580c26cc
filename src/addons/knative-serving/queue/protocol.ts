// Ports, headers and messages shared by queue-proxy, the activator and the autoscaler.

/** queue-proxy and the activator both serve requests here, so that one Service can point at either. */
export const servingPort = 8012;
export const queueAdminPort = 8022;
export const queueMetricsPort = 9090;
export const autoscalerPort = 8080;

export const drainPath = '/wait-for-drain';
export const statsPath = '/stats';

/** With the value "queue", marks a readiness probe that queue-proxy handles itself. */
export const probeHeader = 'K-Network-Probe';
/** Marks a request that the activator has already counted. */
export const proxyHeader = 'K-Proxy-Request';

/** The load since the previous report. */
export interface Stat {
  /** The time-weighted average of requests in flight. */
  concurrency: number;
  rps: number;
}

/** What an activator posts to the autoscaler. */
export interface StatMessage extends Stat {
  pod: string;
  /** "namespace/name" */
  revision: string;
}

/** What the autoscaler scrapes from queue-proxy. */
export interface PodStats {
  direct: Stat;
  /** Requests that came through the activator, which reports them itself. */
  proxied: Stat;
}

export const isStat = (stat: Stat | null | undefined): boolean =>
  [stat?.concurrency, stat?.rps].every((value) => typeof value === 'number' && value >= 0 && value < 2 ** 31);
