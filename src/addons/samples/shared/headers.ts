// Header handling that the sample applications share.

import type { HttpHeaders, HttpResponse } from '../../../base/lib/http/message.ts';
import { statusText } from '../../../base/lib/http/status-text.ts';

const traceHeader =
  /^(x-request-id|traceparent|tracestate|b3|x-b3-\w+|x-ot-span-context|x-cloud-trace-context|x-datadog-.+|sw8)$/;

/** An application must copy these to its outgoing requests, or the mesh cannot join their spans into one trace. */
export const isTraceHeader = (name: string): boolean => traceHeader.test(name);

/** The headers as Go serializes them: sorted and capitalized. */
export function asGoHeaders(headers: HttpHeaders): Record<string, string[]> {
  const names = [...headers].map(([name]) => name);
  const capitalize = (name: string) => name.replace(/(^|-)[a-z]/g, (start) => start.toUpperCase());
  return Object.fromEntries(names.sort().map((name) => [capitalize(name), headers.getAll(name)]));
}

export function formatHead({ status, headers }: HttpResponse): string {
  let head = `HTTP/1.1 ${status} ${statusText(status)}\r\n`;
  for (const [name, value] of headers) head += `${name}: ${value}\r\n`;
  return `${head}\r\n`;
}
