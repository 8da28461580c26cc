// Warnings about Telemetry objects.

import type { Telemetry } from '../api/index.ts';
import type { Findings } from './common.ts';

export function* checkTelemetry({ spec }: Telemetry): Findings {
  for (const { name } of spec?.accessLogging?.flatMap(({ providers = [] }) => providers) ?? [])
    if (name !== 'envoy')
      yield {
        warning: `access log provider "${name}" has no effect in Drydock unless meshConfig defines it as an envoyFileAccessLog to /dev/stdout`,
      };
}
