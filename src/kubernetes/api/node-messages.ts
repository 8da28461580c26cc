// Drydock's own wording in the messages of a node's Events and statuses, where no other field can carry it. The nodes
// write it and the diagnoses recognize it through this module. Saved sandboxes hold such messages, so a recognizer
// must go on accepting what earlier releases wrote.

import { formatMegabytes } from '../../base/lib/encoding/bytes.ts';

export const imageSizeLimit = (bytes: number): string => `the image size limit is ${formatMegabytes(bytes)}`;
export const exceedsSizeLimit = (message: string): boolean =>
  /a page takes at most|the image size limit is/.test(message);

export const notJson = 'the response is not JSON';
/** A page cannot tell these two apart. */
export const browserOffline = "the browser is offline or cannot reach Drydock's server";
export const subPathEscapes = 'it leads out of the volume';
export const podCidrPending = 'the pod CIDR is not set up yet';

/** The reason of the Event of a pull that waits for the user to approve a host. */
export const waitingForApproval = 'WaitingForApproval';

/** What a Linux node suggests for an image that it does not bundle. */
export type ImageAdvice =
  { kind: 'renamed' | 'typo'; image: string } | { kind: 'list'; images: string } | { kind: 'specific'; text: string };

function describeAdvice(advice: ImageAdvice): string {
  switch (advice.kind) {
    case 'renamed':
      return `this cluster has it as ${advice.image}`;
    case 'typo':
      return `did you mean ${advice.image}?`;
    case 'list':
      return `available images: ${advice.images}`;
    case 'specific':
      return advice.text;
  }
}

/** Ends the error of a pull. `noEgress` is why the page cannot reach the image's registry. */
export function formatImageAdvice(advice: ImageAdvice, noEgress?: string): string {
  const text = describeAdvice(advice);
  if (noEgress === undefined) return `(${text})`;
  const continuation = text.endsWith('?') ? ' This' : '; this';
  return `(${text}${continuation} page cannot reach its registry: ${noEgress})`;
}

const noEgressClause = /(?:;|(?<=\?)) this page cannot (?:ask|reach) its registry: /i;
/** The final parentheses, which may contain one more level of parentheses. */
const advicePattern = /failed to resolve reference .*? \((?<advice>[^()]*(?:\([^()]*\)[^()]*)*)\)$/;
const suggestionPattern = /^(?:(?<typo>did you mean)|this cluster has it as) (?<image>[^?]*)/;
const imageListPattern = /^(?:available images|images that can be had):? ?(?<images>.*)/s;

export const lacksEgress = (message: string): boolean => noEgressClause.test(message);

export function parseImageAdvice(message: string): ImageAdvice | undefined {
  const advice = advicePattern.exec(message)?.groups?.advice;
  const text = advice?.split(noEgressClause)[0];
  if (!text) return undefined;
  const { typo, image } = suggestionPattern.exec(text)?.groups ?? {};
  if (image) return { kind: typo ? 'typo' : 'renamed', image };
  const images = imageListPattern.exec(text)?.groups?.images;
  return images === undefined ? { kind: 'specific', text } : { kind: 'list', images };
}

/** Whether a pull failed only for lack of a connection. A misspelt name or an unknown tag fails online too. */
export function failedOffline(message: string): boolean {
  const advice = parseImageAdvice(message);
  return message.includes(browserOffline) && (!advice || advice.kind === 'list');
}
