// Deletes outdated CSRs once an hour. Upstream: pkg/controller/certificates/cleaner.

import { pollEvery } from '../../../base/env/heartbeat.ts';
import type { CertificateSigningRequest } from '../../api/generated/types.ts';
import { parseTime } from '../../api/time.ts';
import { isNotFound, keyOf } from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { expiryOf } from './decode.ts';
import { requests } from './requests.ts';

const name = 'certificatesigningrequest-cleaner-controller';
const hour = 3_600_000;
const pollingMs = hour;
/** Retention period for issued, denied and failed CSRs. */
const decidedMs = hour;
const pendingMs = 24 * hour;

/** The reason to delete a CSR, or undefined to keep it. Throws if its certificate cannot be parsed. */
export function outdated({ metadata, status }: CertificateSigningRequest, now: number): string | undefined {
  const isOlder = (time: string | undefined, than: number) => {
    const at = parseTime(time ?? '');
    return at !== undefined && now - at > than;
  };
  const { certificate, conditions = [] } = status ?? {};
  const since = (type: string) => conditions.find((condition) => condition.type === type)?.lastUpdateTime;
  const approved = conditions.some(({ type }) => type === 'Approved');
  if (certificate && approved && now > expiryOf(atob(certificate))) return 'its certificate is expired';
  if (certificate && isOlder(since('Approved'), decidedMs)) return 'it was approved long ago';
  if (isOlder(since('Denied'), decidedMs)) return 'it was denied long ago';
  if (isOlder(since('Failed'), decidedMs)) return 'it failed long ago';
  if (conditions.length === 0 && isOlder(metadata.creationTimestamp, pendingMs))
    return 'it was never approved or denied';
  return undefined;
}

export const initCsrCleanerController: InitController = ({ env, client, onError }) => {
  const report = onError(name);

  async function clean(signal: AbortSignal): Promise<void> {
    const { items } = await client.list(requests, '', { signal });
    for (const request of items) {
      try {
        if (outdated(request, env.clock.now()) === undefined) continue;
        const preconditions = { uid: request.metadata.uid };
        await client.delete(requests, request.metadata, { preconditions }, { signal });
      } catch (error) {
        if (!signal.aborted && !isNotFound(error)) report(keyOf(request), error);
      }
    }
  }

  return {
    run(signal) {
      const attempt = () =>
        clean(signal).catch((error) => {
          if (!signal.aborted) report('list', error);
        });
      pollEvery(env.clock, pollingMs, signal, attempt);
      return attempt();
    },
  };
};
