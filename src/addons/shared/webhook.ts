// Admission webhooks of add-ons: the server, and the manifests that register it. They use plain HTTP.

import { base64OfBytes } from '../../base/lib/encoding/base64.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { readJson } from '../../base/lib/http/body.ts';
import { jsonResponse, pathOf, textResponse } from '../../base/lib/http/message.ts';
import { serveHttp } from '../../base/lib/http/server.ts';
import type { MutatingWebhook, ServicePort, UserInfo } from '../../kubernetes/api/generated/types.ts';
import { semanticEqual } from '../../kubernetes/client/equality.ts';
import type { KubernetesObject } from '../../kubernetes/client/resources.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import type { Manifest } from '../addon.ts';

export interface AdmissionRequest<T = KubernetesObject> {
  uid: string;
  operation: 'CREATE' | 'UPDATE';
  kind: { group: string; version: string; kind: string };
  namespace?: string;
  subResource?: string;
  userInfo: UserInfo;
  /** A copy, which the handler may change and return. */
  object: T;
  oldObject?: T | null;
}

const maxReviewBytes = 8 * 2 ** 20;

type Decision = { object?: object; warnings?: string[] } | undefined;

/** Denies a request by throwing. */
type Handler = (request: AdmissionRequest) => Decision | Promise<Decision>;

/** A JSON patch of the top-level fields that differ. */
const jsonPatch = (from: Record<string, unknown>, to: Record<string, unknown>) =>
  Object.keys({ ...from, ...to })
    .filter((key) => !semanticEqual(from[key], to[key]))
    .map((key) => ({
      op: to[key] === undefined ? 'remove' : 'add',
      path: `/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`,
      value: to[key],
    }));

async function decide(handler: Handler, request: AdmissionRequest): Promise<object> {
  try {
    const { object, warnings } = (await handler(structuredClone(request))) ?? {};
    const patch = object ? jsonPatch({ ...request.object }, { ...object }) : [];
    const mutation = patch.length > 0 && {
      patchType: 'JSONPatch',
      patch: base64OfBytes(toBytes(JSON.stringify(patch))),
    };
    return { allowed: true, warnings, ...mutation };
  } catch (error) {
    return {
      allowed: false,
      status: { status: 'Failure', code: 400, reason: 'BadRequest', message: messageOf(error) },
    };
  }
}

/** @param handlers by URL path */
export const serveWebhooks = (host: ContainerHost, port: number, handlers: Readonly<Record<`/${string}`, Handler>>) =>
  serveHttp(host, port, async (http) => {
    const handler = new Map(Object.entries(handlers)).get(pathOf(http));
    if (!handler) return textResponse(404, '404 page not found');
    const request = (await readJson<{ request?: AdmissionRequest } | null>(http, maxReviewBytes))?.request;
    if (!request) return textResponse(400, 'expected an AdmissionReview');
    const response = { uid: request.uid, ...(await decide(handler, request)) };
    return jsonResponse(200, { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response });
  });

/** The port of a webhook's Service. `appProtocol` tells the API server not to use TLS. */
export const webhookServicePort = (targetPort: number): ServicePort => ({
  name: 'http-webhook',
  port: 443,
  targetPort,
  appProtocol: 'http',
});

type WebhookType = 'Mutating' | 'Validating';
type Webhook = Partial<MutatingWebhook> & { name: string; service: { namespace: string; name: string; path: string } };

export function webhookConfiguration(type: WebhookType, name: string, webhooks: readonly Webhook[]): Manifest {
  const configuration = {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: `${type}WebhookConfiguration`,
    metadata: { name },
    webhooks: webhooks.map(({ service, ...webhook }) => ({
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      clientConfig: { service },
      ...webhook,
    })),
  };
  return configuration;
}

/** A configuration that is named after its only webhook. */
export const webhookManifest = (type: WebhookType, webhook: Webhook): Manifest =>
  webhookConfiguration(type, webhook.name, [webhook]);
