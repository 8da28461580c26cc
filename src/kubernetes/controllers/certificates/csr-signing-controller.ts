// Signs approved CSRs for the built-in signers, or marks them Failed. Upstream: pkg/controller/certificates/signer.

import { rfc3339 } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { CertificateSigningRequest } from '../../api/generated/types.ts';
import {
  isConflict,
  isNotFound,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { has, requests } from './requests.ts';
import { type CertificateSigner, signers } from './signer-policy.ts';

const name = 'certificatesigningrequest-signing-controller';
/** --cluster-signing-duration */
const maxDurationSeconds = 365 * 86_400;
const minDurationSeconds = 600;

function awaitsSigning(request: CertificateSigningRequest): boolean {
  if (!Object.hasOwn(signers, request.spec.signerName) || request.status?.certificate) return false;
  return has(request, 'Approved') && !has(request, 'Denied') && !has(request, 'Failed');
}

export const initCsrSigningController: InitController = ({ env, client, informers, config, controller }) => {
  // Upstream also skips this controller when it has no CA key.
  if (!config.certificateSigner) return { run: async () => {} };
  const signer: CertificateSigner = config.certificateSigner;
  const queue = new WorkQueue({ clock: env.clock });
  const informer = informers.of(requests);
  const enqueue = (request: CertificateSigningRequest) => {
    if (awaitsSigning(request)) queue.addObject(request);
  };
  informer.addHandler({ onAddOrUpdate: enqueue });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const request = informer.lister.getByKey(key);
    if (!request || !awaitsSigning(request)) return {};
    const { spec } = request;
    const usages = spec.usages ?? [];
    const text = atob(spec.request);
    const now = rfc3339(env.clock.now());
    let problem: string | undefined;
    try {
      problem = signers[spec.signerName]?.(await signer.read(text), usages);
    } catch (error) {
      problem = `unable to parse csr ${JSON.stringify(request.metadata.name)}: ${messageOf(error)}`;
    }
    await context.plan({
      subject: referenceTo(request),
      saw: { signer: spec.signerName },
      intent: problem ? { type: 'rejectCSR', message: problem } : { type: 'signCSR' },
    });
    const status = { ...request.status };
    if (problem) {
      const failed = { type: 'Failed', status: 'True', reason: 'SignerValidationFailure', message: problem };
      status.conditions = [...(status.conditions ?? []), { ...failed, lastUpdateTime: now }];
    } else {
      const seconds = Math.min(
        maxDurationSeconds,
        Math.max(minDurationSeconds, spec.expirationSeconds ?? maxDurationSeconds),
      );
      const certificate = await signer.sign(text, usages, env.clock.now(), seconds);
      status.certificate = btoa(certificate);
    }
    try {
      await client.updateStatus(requests, { ...request, status }, { trace: context.trace });
    } catch (error) {
      if (!isNotFound(error) && !isConflict(error)) throw error;
    }
    return {};
  }

  return controller(name, { queue, reconcile });
};
