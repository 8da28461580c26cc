// The chart's series and axes.

import type { AutoscalerReport } from '../../../addons/knative-serving/api/autoscaler-report.ts';

export interface Series {
  field: 'inFlight' | 'stable' | 'panic' | 'desired' | 'ready';
  label: string;
  filled?: boolean;
}

/** Later series are drawn on top. */
export function panelsFor(metric: AutoscalerReport['metric']): { title: string; series: Series[] }[] {
  const average = metric === 'rps' ? 'RPS' : 'average';
  return [
    {
      title: 'Requests',
      series: [
        { field: 'inFlight', label: 'requests in flight', filled: true },
        { field: 'panic', label: `panic window ${average}` },
        { field: 'stable', label: `stable window ${average}` },
      ],
    },
    {
      title: 'Pods',
      series: [
        { field: 'ready', label: 'ready pods', filled: true },
        { field: 'desired', label: 'desired pods' },
      ],
    },
  ];
}

/** Round integers from 0 to at least `max`, in at most `intervals` steps. */
export function axisTicks(max: number, intervals: number): number[] {
  const smallest = Math.max(1, max / intervals);
  const magnitude = 10 ** Math.floor(Math.log10(smallest));
  const factor = [1, 2, 3, 5].find((each) => each * magnitude >= smallest) ?? 10;
  const step = factor * magnitude;
  const stepCount = Math.max(1, Math.ceil(max / step));
  return Array.from({ length: stepCount + 1 }, (_, i) => i * step);
}

/** A small load still keeps a pod, so it is never shown as 0. */
export function formatValue(value: number): string {
  if (value > 0 && value < 0.1) return '<0.1';
  const decimals = value < 100 ? 1 : 0;
  return String(Number(value.toFixed(decimals)));
}
