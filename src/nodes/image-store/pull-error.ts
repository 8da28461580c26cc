// Why a pull failed, in containerd's wording, followed by the registry's own message.

import { bodyOf } from '../../base/lib/encoding/bytes.ts';
import { statusText } from '../../base/lib/http/status-text.ts';

/** `missing`: the registry has no such image for this client. Otherwise the failure may be temporary. */
export class PullError extends Error {
  readonly missing: boolean;
  /** The HTTP status, if a response caused the error. */
  readonly status: number | undefined;
  /** 'not-bundled': the message ends with alternatives among the bundled images. */
  readonly reason: 'no-manifest' | 'no-platform' | 'not-bundled' | undefined;
  constructor(
    message: string,
    missing: boolean,
    { status, reason }: Partial<Pick<PullError, 'status' | 'reason'>> = {},
  ) {
    super(message);
    this.name = 'PullError';
    this.missing = missing;
    this.status = status;
    this.reason = reason;
  }
}

export const pullSecretAdvice = '; credentials go in a Secret listed in imagePullSecrets';

/** As PullError's `missing`, marks a failure that a retry does not fix. */
const permanent = true;
const maxErrorBytes = 64_000;
const maxMessageLength = 300;

/** The errors in a response body of the distribution API: "toomanyrequests: ...". Empty for any other body. */
async function serverMessage(response: Response): Promise<string> {
  try {
    const body = await bodyOf(response, (sum) => {
      if (sum > maxErrorBytes) throw new RangeError('the error response is too large');
    });
    const { errors, details = '' } = JSON.parse(new TextDecoder().decode(body)) as {
      errors?: { code?: string; message?: string }[];
      details?: string;
    };
    const messages = errors?.map(({ code, message }) => [code?.toLowerCase(), message].filter(Boolean).join(': '));
    return (messages?.join('; ') ?? details).replace(/[\s\p{Cc}]+/gu, ' ').slice(0, maxMessageLength);
  } catch {
    return '';
  }
}

/** Describes an error response, and consumes its body. */
export async function unexpectedStatus(url: string, response: Response, method = 'GET'): Promise<string> {
  const { status, headers } = response;
  const message = await serverMessage(response);
  const parts = [`unexpected status from ${method} request to ${url}: ${status} ${statusText(status)}`];
  if (message) parts.push(`Server message: ${message}`);

  const retryAfter = headers.get('retry-after');
  if (retryAfter) {
    // The header has either a number of seconds or a date.
    const unit = /^\d+$/.test(retryAfter) ? ' s' : '';
    parts.push(`Retry after ${retryAfter}${unit}`);
  }
  return parts.join(' - ');
}

/** The error for a failed request for a manifest or blob. */
export async function responseError(url: string, response: Response, method = 'GET'): Promise<PullError> {
  const { status } = response;
  if (status === 404 && ['GET', 'HEAD'].includes(method)) {
    await response.body?.cancel();
    if (/\/blobs\/[^/]+$/.test(url)) {
      return new PullError(`could not fetch content: ${url} not found`, permanent, { status });
    }
    return new PullError('not found', permanent, { status, reason: 'no-manifest' });
  }
  // A 403 gets no advice about credentials, because it may also come from a web filter or a quota.
  if (status !== 401) return new PullError(await unexpectedStatus(url, response, method), status === 403, { status });

  const message = await serverMessage(response);
  const detail = message ? `: server message: ${message}` : '';
  return new PullError(
    `pull access denied, repository does not exist or may require authorization${detail}${pullSecretAdvice}`,
    permanent,
    { status },
  );
}

/** The errors for a 401 from a registry that wants Basic authentication, and so issues no tokens. */
export const basicAuthError = (url: string, hadCredentials: boolean): PullError =>
  new PullError(
    hadCredentials
      ? `unexpected status from GET request to ${url}: 401 Unauthorized`
      : 'pull access denied, repository does not exist or may require authorization: authorization failed: no basic auth credentials',
    permanent,
    { status: 401 },
  );
