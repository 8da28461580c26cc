// JSON requests for the test harnesses, over any transport.

export interface Answer {
  code: number;
  headers: Headers;
  // biome-ignore lint/suspicious/noExplicitAny: tests read responses of every shape
  body: any;
}

/** Sends a string as it is, and any other body as JSON. A response that is not JSON is returned as text. */
export type Call = (method: string, path: string, body?: unknown, headers?: Record<string, string>) => Promise<Answer>;

export function callOver(send: (method: string, path: string, init: RequestInit) => Promise<Response>): Call {
  return async (method, path, body, headers = {}) => {
    const response = await send(method, path, {
      ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
      headers: { ...(body !== undefined && { 'content-type': 'application/json' }), ...headers },
    });
    const result = { code: response.status, headers: response.headers, body: await response.text() };
    try {
      return { ...result, body: JSON.parse(result.body) };
    } catch {
      return result;
    }
  };
}
