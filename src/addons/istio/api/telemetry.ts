// The Telemetry kind.

import type { IstioObject, PolicyTarget } from './common.ts';

interface Selection {
  match?: { mode?: 'CLIENT_AND_SERVER' | 'CLIENT' | 'SERVER' };
  providers?: { name: string }[];
}

export type Telemetry = IstioObject<
  PolicyTarget & {
    accessLogging?: (Selection & { disabled?: boolean; filter?: { expression?: string } })[];
    tracing?: (Selection & { randomSamplingPercentage?: number; disableSpanReporting?: boolean })[];
  }
>;
