// Sends an AdmissionReview to a webhook and validates the response (apiserver/pkg/admission/plugin/webhook/request,
// pkg/util/webhook).
//
// Invariants: the timeout runs on the server's clock. A response in the wrong version is a call error, not a decision.

import { randomUuid } from '../../../../base/env/random.ts';
import { textOfBase64 } from '../../../../base/lib/encoding/base64.ts';
import { exchangeHttp } from '../../../../base/lib/http/fetch-client.ts';
import type { Status } from '../../../api/generated/types.ts';
import type { Core } from '../../server/core.ts';
import { dialFrom, secured } from '../../streams/dial.ts';
import { pickEndpoint } from '../../subresources/proxy.ts';
import type { AdmissionAttributes } from '../admission.ts';
import { admissionRequest } from '../expressions.ts';
import type { Matched } from '../matching.ts';
import type { WebhookClient } from '../webhook-client-validation.ts';

type Dependencies = Pick<Core, 'env' | 'config' | 'store' | 'catalog'>;

/** The webhook was unreachable or returned an invalid response. */
export class CallError extends Error {}

export interface Answer {
  allowed: boolean;
  status: Status | undefined;
  /** JSON patch as text, for mutating webhooks. */
  patch: string | undefined;
  warnings: string[];
  annotations: Record<string, string>;
}

export interface Callee {
  name: string;
  clientConfig: WebhookClient;
  admissionReviewVersions: readonly string[];
  timeoutSeconds?: number;
}

/** Sends JSON to a URL or a Service and reads JSON back. Rejects with a CallError. */
export async function postJson(
  core: Dependencies,
  context: AdmissionAttributes['context'],
  { url, service, caBundle }: WebhookClient,
  body: unknown,
  timeoutSeconds: number,
): Promise<unknown> {
  const { env, config } = core;
  const abort = new AbortController();
  const ca = caBundle ? textOfBase64(caBundle) : undefined;
  const displayUrl =
    url ?? `https://${service?.name}.${service?.namespace}.svc:${service?.port ?? 443}${service?.path ?? '/'}`;
  const failure = (why: string) => new CallError(`Post "${displayUrl}?timeout=${timeoutSeconds}s": ${why}`);
  const headers = { 'content-type': 'application/json', accept: 'application/json' };
  const text = JSON.stringify(body);
  let cancel = () => {};
  const expired = new Promise<never>((_resolve, reject) => {
    cancel = env.clock.after(timeoutSeconds * 1000, () => {
      abort.abort();
      reject(failure('context deadline exceeded'));
    });
  });
  const send = async (): Promise<unknown> => {
    let response: Response;
    try {
      if (service) {
        const { namespace, name, port = 443, path = '/' } = service;
        const host = `${name}.${namespace}.svc`;
        const endpoint = await pickEndpoint(core, context, namespace, name, String(port));
        const tcp = await dialFrom(core, context, endpoint.node, endpoint.address, endpoint.port, abort.signal);
        // Without the system's roots, no certificate could be verified.
        const isPlainHttp = ca === undefined && (endpoint.appProtocol === 'http' || !core.config.secure);
        const connection = isPlainHttp ? tcp : await secured(core, tcp, { serverName: host, ca });
        const absolutePath = path.startsWith('/') ? path : `/${path}`;
        response = await exchangeHttp(connection, {
          method: 'POST',
          path: `${absolutePath}?timeout=${timeoutSeconds}s`,
          headers: new Headers({ ...headers, host }),
          body: new TextEncoder().encode(text),
        });
      } else {
        const target = new URL(url as string);
        target.searchParams.set('timeout', `${timeoutSeconds}s`);
        const init = { method: 'POST', headers, body: text, signal: abort.signal };
        const { fetch } = config;
        response = await (fetch ? fetch(target.href, init, ca) : env.network.fetch(target.href, init));
      }
    } catch (error) {
      // Rewords the errors of pickEndpoint, which are those of the Service proxy, for a webhook call.
      const why = reasonOf(error as Error).replace(/^services /, 'service ');
      throw failure(why.replace(/^no service port "(\d+)"/, 'no service port $1'));
    }
    const reply = await response.text();
    if (!response.ok)
      throw new CallError(
        `the server responded with the status code ${response.status} but did not return more information`,
      );
    try {
      return JSON.parse(reply);
    } catch (error) {
      throw new CallError((error as Error).message);
    }
  };
  try {
    return await Promise.race([send(), expired]);
  } finally {
    cancel();
  }
}

/** Words a connection error as Go does, because fetch's own message omits the cause. */
function reasonOf(error: Error): string {
  const { code, address, port, hostname } = (error.cause ?? {}) as Record<string, string | undefined>;
  const at = `dial tcp ${address?.includes(':') ? `[${address}]` : address}:${port}`;
  switch (code) {
    case 'ECONNREFUSED':
      return `${at}: connect: connection refused`;
    case 'EHOSTUNREACH':
      return `${at}: connect: no route to host`;
    case 'ETIMEDOUT':
      return `${at}: i/o timeout`;
    case 'ENOTFOUND':
      return `dial tcp: lookup ${hostname}: no such host`;
    case 'ECONNRESET':
    case 'UND_ERR_SOCKET':
      return 'EOF';
    default:
      return error.message;
  }
}

interface AdmissionResponse {
  uid?: string;
  allowed?: boolean;
  status?: Status;
  patch?: string;
  patchType?: string;
  warnings?: string[];
  auditAnnotations?: Record<string, string>;
}

/** Rejects with a CallError. */
export async function callWebhook(
  core: Dependencies,
  { clientConfig, admissionReviewVersions, timeoutSeconds = 10 }: Callee,
  attributes: AdmissionAttributes,
  matched: Matched,
  mutating: boolean,
): Promise<Answer> {
  const version = admissionReviewVersions.find((each) => each === 'v1' || each === 'v1beta1');
  if (!version) throw new CallError('could not create admission objects: no accepted review versions');
  const apiVersion = `admission.k8s.io/${version}`;
  const uid = randomUuid(core.env.random);
  const review = {
    kind: 'AdmissionReview',
    apiVersion,
    request: {
      uid,
      ...admissionRequest(attributes, matched),
      object: matched.object ?? null,
      oldObject: matched.old ?? null,
    },
  };
  const reply = await postJson(core, attributes.context, clientConfig, review, timeoutSeconds).catch((error) => {
    throw error instanceof CallError ? new CallError(`failed to call webhook: ${error.message}`) : error;
  });
  return verify(reply as Partial<AdmissionReview>, uid, version, mutating);
}

interface AdmissionReview {
  kind: string;
  apiVersion: string;
  response: AdmissionResponse;
}

function verify(reply: Partial<AdmissionReview>, uid: string, version: string, mutating: boolean): Answer {
  const invalidResponse = (why: string) => new CallError(`received invalid webhook response: ${why}`);
  const { response } = reply ?? {};
  if (!response) throw invalidResponse('webhook response was absent');
  const warnings: unknown = response.warnings ?? [];
  if (!Array.isArray(warnings) || !warnings.every((each) => typeof each === 'string'))
    throw new CallError(
      'failed to call webhook: json: cannot unmarshal response.warnings into Go value of type []string',
    );
  if (version === 'v1') {
    if (response.uid !== uid)
      throw invalidResponse(`expected response.uid=${JSON.stringify(uid)}, got ${JSON.stringify(response.uid ?? '')}`);
    if (reply.kind !== 'AdmissionReview' || reply.apiVersion !== 'admission.k8s.io/v1')
      throw invalidResponse(
        `expected webhook response of admission.k8s.io/v1, Kind=AdmissionReview, got ${reply.apiVersion ?? ''}, Kind=${reply.kind ?? ''}`,
      );
    if (!mutating && response.patch) throw invalidResponse('validating webhook may not return response.patch');
    if (!mutating && response.patchType) throw invalidResponse('validating webhook may not return response.patchType');
    if (response.patch && !response.patchType)
      throw invalidResponse('webhook returned response.patch but not response.patchType');
    if (!response.patch && response.patchType)
      throw invalidResponse('webhook returned response.patchType but not response.patch');
    if (response.patchType && response.patchType !== 'JSONPatch')
      throw new CallError(`unsupported patch type ${JSON.stringify(response.patchType)}`);
  }
  let patch: string | undefined;
  if (mutating && response.patch) {
    try {
      patch = textOfBase64(response.patch);
      if (!Array.isArray(JSON.parse(patch))) throw new Error('not a list of operations');
    } catch (error) {
      throw new CallError(`received undecodable patch in webhook response: ${(error as Error).message}`);
    }
  }
  return {
    allowed: response.allowed === true,
    status: response.status,
    patch,
    warnings,
    annotations: response.auditAnnotations ?? {},
  };
}
