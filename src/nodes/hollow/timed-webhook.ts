// Stands in for the server of an admission webhook, in a pod with simulated timing. It allows every request unchanged.

import type { Clock } from '../../base/env/clock.ts';
import { readJson } from '../../base/lib/http/body.ts';
import { jsonResponse, textResponse } from '../../base/lib/http/message.ts';
import { type HttpHandler, HttpServer } from '../../base/lib/http/server.ts';
import { socketPair } from '../../base/lib/memory-socket.ts';
import type { Duplex } from '../../base/lib/socket.ts';

const maxReviewBytes = 8 * 2 ** 20;

const allow: HttpHandler = async (http) => {
  const review = await readJson<{ apiVersion?: string; request?: { uid: string } } | null>(http, maxReviewBytes);
  if (!review?.request) return textResponse(400, 'expected an AdmissionReview');
  const response = { uid: review.request.uid, allowed: true };
  return jsonResponse(200, { apiVersion: review.apiVersion, kind: 'AdmissionReview', response });
};

/** A connection that speaks plain HTTP. */
export function connectToWebhook(clock: Clock): Duplex {
  const [client, server] = socketPair();
  void new HttpServer(clock, allow).serve(server);
  return client;
}
