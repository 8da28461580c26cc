// Fault injection. It runs before the router, so the route's own timeout and retries do not see the fault.

import { sleep } from '../../../../base/env/clock.ts';
import { LocalReply } from '../../../routing/local-reply.ts';
import type { MeshFilter, ProxyContext } from '../hooks.ts';

export const faultFilter =
  ({ env, host }: ProxyContext): MeshFilter =>
  async ({ route, record, signal }, next) => {
    const { source, delay, abort } = route?.fault ?? {};
    if (delay && env.random.next() * 100 < delay.percent) {
      const message = `A delay of ${delay.duration / 1000}s was injected. The rule affects ${delay.percent}% of matching requests.`;
      record.decisions.push({ type: 'fault', source, message });
      record.flags.push('DI');
      await sleep(host.clock, delay.duration, signal);
    }
    if (abort && env.random.next() * 100 < abort.percent) {
      const message = `An abort with status ${abort.status} was injected. The rule affects ${abort.percent}% of matching requests.`;
      record.decisions.push({ type: 'fault', source, message, rejected: true });
      throw new LocalReply(abort.status, 'fault filter abort', 'fault_filter_abort', 'FI');
    }
    return next();
  };
